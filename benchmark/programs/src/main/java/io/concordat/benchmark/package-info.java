/** The programs of the comparison with jgroups-raft: its members, its load, and the report of a run. */
@NullMarked
package io.concordat.benchmark;

import org.jspecify.annotations.NullMarked;
