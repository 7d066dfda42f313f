/** Deprecated names of the first release. Their successors are in {@code io.concordat.error}. */
@NullMarked
package io.concordat.replica;

import org.jspecify.annotations.NullMarked;
