/** The client of PostgreSQL in the suite with payments. */
@NullMarked
package io.concordat.benchmark.postgres;

import org.jspecify.annotations.NullMarked;
