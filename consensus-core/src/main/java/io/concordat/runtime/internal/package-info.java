/** Threads, loops and futures. */
@NullMarked
package io.concordat.runtime.internal;

import org.jspecify.annotations.NullMarked;
