/** A counter on Apache Ratis. */
@NullMarked
package io.concordat.benchmark.ratis;

import org.jspecify.annotations.NullMarked;
