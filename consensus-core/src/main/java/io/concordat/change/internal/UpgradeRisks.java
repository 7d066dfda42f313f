package io.concordat.change.internal;

import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.Revisions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What an operator must know when a cluster's data moves to newer code. These warnings never refuse a change. */
public final class UpgradeRisks {
    /** The risk of {@link Revisions#HELPER_VIEWS}, and its cure. */
    public static final String OF_FREEZING = "From engine revision 9 on, another thread that calls"
            + " store.state().freeze() during a command may see its unfinished writes, so members can diverge and"
            + " readers can see half a command. Before that revision runs, let such threads call"
            + " store.freezeLastBatch(), or hand them the command's own view: see docs/use/low-level.md.";

    private UpgradeRisks() {}

    public static List<String> between(Configuration present, Configuration next) {
        return Stream.concat(
                        VersionOrder.ofChange(present, next).stream(), ofRevision(present, next.revision()).stream())
                .toList();
    }

    /** A configuration does not show which machines have a store, so every group of a program counts. */
    public static Optional<String> ofRevision(Configuration present, int next) {
        boolean concerned = present.revision() < Revisions.HELPER_VIEWS
                && next >= Revisions.HELPER_VIEWS
                && present.groups().stream().anyMatch(group -> group.services().isEmpty());
        return concerned
                ? Optional.of("If a state machine has a RocksDbStore, check its code. " + OF_FREEZING)
                : Optional.empty();
    }
}
