/** Deprecated names of the first release. Their successors are in {@code io.concordat.jepsen.run}. */
@NullMarked
package io.concordat.jepsen.junit;

import org.jspecify.annotations.NullMarked;
