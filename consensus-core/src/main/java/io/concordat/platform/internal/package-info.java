/** Files, descriptors, native libraries and providers, whose handling differs between systems and class loaders. */
@NullMarked
package io.concordat.platform.internal;

import org.jspecify.annotations.NullMarked;
