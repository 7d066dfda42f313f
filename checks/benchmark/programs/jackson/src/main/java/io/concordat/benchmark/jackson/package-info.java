/** The shop of the peers. It is a module of its own, so that Concordat gets only the Jackson that its users get. */
@NullMarked
package io.concordat.benchmark.jackson;

import org.jspecify.annotations.NullMarked;
