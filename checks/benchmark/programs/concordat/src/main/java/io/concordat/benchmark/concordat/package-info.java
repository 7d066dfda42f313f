/** The client process of Concordat. It uses only what release 0.3 has, so that it runs with that release too. */
@NullMarked
package io.concordat.benchmark.concordat;

import org.jspecify.annotations.NullMarked;
