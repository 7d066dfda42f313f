/** A counter and a ledger on jgroups-raft. */
@NullMarked
package io.concordat.benchmark.jgroups;

import org.jspecify.annotations.NullMarked;
