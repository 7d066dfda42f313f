/** What the modules need to share a JVM with a program: threads, class loaders and versions of libraries. */
@NullMarked
package io.concordat.runtime.internal;

import org.jspecify.annotations.NullMarked;
