/** A counter and a ledger on SOFAJRaft. */
@NullMarked
package io.concordat.benchmark.jraft;

import org.jspecify.annotations.NullMarked;
