/** What the modules need of their surroundings: threads, files, class loaders, versions of libraries and saved text. */
@NullMarked
package io.concordat.runtime.internal;

import org.jspecify.annotations.NullMarked;
