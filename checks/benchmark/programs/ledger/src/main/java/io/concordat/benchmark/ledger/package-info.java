/** A program that embeds Concordat. It is compiled against the library, not against the command line. */
@NullMarked
package io.concordat.benchmark.ledger;

import org.jspecify.annotations.NullMarked;
