/** What the modules need to fit their surroundings: threads, class loaders, versions of libraries and saved text. */
@NullMarked
package io.concordat.runtime.internal;

import org.jspecify.annotations.NullMarked;
