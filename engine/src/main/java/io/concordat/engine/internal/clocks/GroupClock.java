package io.concordat.engine.internal.clocks;

import io.concordat.batch.internal.BatchDate;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Membership.Member;
import io.concordat.config.internal.FaultModel;
import io.concordat.engine.HostSetup;
import io.concordat.protocol.Dates;
import io.concordat.runtime.HostRuntime.Clock;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The date for one group in one epoch. Thread-safe. */
@FunctionalInterface
public interface GroupClock {
    /** The leader proposes, but its batches have no date. */
    Dates UNDATED = Dates.exactly(BatchDate.NONE);

    /** Null while there is none, so that nothing may be proposed or judged. */
    @Nullable
    Dates now();

    /** {@code lastDate}: see {@link ClusterClock#logged}. */
    static GroupClock of(ClusterClock cluster, HostSetup epoch, long lastDate) {
        Clock own = epoch.runtime().clock();
        if (epoch.epoch().revision() < Revisions.CLUSTER_CLOCK) {
            return () -> Dates.exactly(own.wallMillis());
        }
        cluster.logged(lastDate);
        List<Integer> voters =
                epoch.genesis().members().stream().map(Member::node).toList();
        FaultModel faults = FaultModel.of(epoch.protocol().replies().everyMember());
        // A Byzantine primary could refuse commands with an undated batch.
        boolean mayLack = epoch.epoch().revision() >= Revisions.DATE_OR_REFUSAL && faults == FaultModel.CRASH;
        GroupClock agreed =
                mayLack ? () -> cluster.datesOrNone(voters, faults) : () -> cluster.datesOrGuess(voters, faults);
        if (epoch.protocol().commitsOnlyWithMajority()) {
            return agreed;
        }
        // A program's own protocol may commit without a majority.
        return () -> Objects.requireNonNullElse(agreed.now(), mayLack ? UNDATED : Dates.exactly(own.wallMillis()));
    }
}
