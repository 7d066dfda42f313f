/** The suite {@code features}: three members, their clients and the load, in one process for each release. */
@NullMarked
package io.concordat.benchmark.features;

import org.jspecify.annotations.NullMarked;
