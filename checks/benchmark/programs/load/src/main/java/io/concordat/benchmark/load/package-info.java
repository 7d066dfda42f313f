/** What the client processes of all systems share: the closed loop, and the orders that start it. */
@NullMarked
package io.concordat.benchmark.load;

import org.jspecify.annotations.NullMarked;
