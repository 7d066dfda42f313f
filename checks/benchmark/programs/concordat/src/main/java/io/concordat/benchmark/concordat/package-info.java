/** The client process of Concordat. */
@NullMarked
package io.concordat.benchmark.concordat;

import org.jspecify.annotations.NullMarked;
