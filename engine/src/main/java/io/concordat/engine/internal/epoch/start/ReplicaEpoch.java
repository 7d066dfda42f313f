package io.concordat.engine.internal.epoch.start;

import io.concordat.batch.GroupContext;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.config.Limits;
import io.concordat.config.Membership.Member;
import io.concordat.config.internal.FaultModel;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.clocks.ClusterClock;
import io.concordat.engine.internal.clocks.GroupClock;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.order.intake.ClientFrames;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Transport.Lane;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;

/**
 * The facts of the epoch in which a replica runs.
 *
 * @param setup the members, settings, protocol and keys of this epoch
 * @param history ends with this epoch
 * @param opened the log as it was when the replica started
 * @param changes whether this node can leave epoch 0
 */
public record ReplicaEpoch(
        HostSetup setup,
        HostedGroup group,
        EpochHistory history,
        OpenedLog opened,
        ClientFrames frames,
        boolean changes) {
    public ReplicaEpoch(ReplicaStart start, EpochHost epochs) {
        this(
                start.setup(),
                start.group(),
                start.history(),
                start.log(),
                new ClientFrames(start.group().id(), start.history().epoch(), epochs::newestConfiguration),
                epochs.changes());
    }

    public GroupContext groupContext() {
        return ReplicaStart.context(setup, group.id());
    }

    /** The last entry of the epoch before; {@link LogTail#EMPTY} in the first epoch of the group. */
    public LogTail boundary() {
        return history.boundary(history.epoch());
    }

    public boolean votes() {
        return setup.genesis().contains(self());
    }

    /** See {@link io.concordat.protocol.Protocol#inTransit}. A learner gets its entries on the lane of snapshots. */
    public Set<Integer> votersInTransit() {
        Lane lane = votes() ? Lane.REPLICATION : Lane.BULK;
        Set<Integer> found = Set.of();
        for (Member voter : setup.genesis().members()) {
            if (voter.node() != self() && setup.transport().inTransit(voter.node(), lane)) {
                found = found.isEmpty() ? new TreeSet<>() : found;
                found.add(voter.node());
            }
        }
        return found;
    }

    /** Whether too few other voters are connected for a quorum without the {@link #votersInTransit}. */
    public boolean quorumNeeds(Set<Integer> inTransit, PeerIncarnations incarnations) {
        if (inTransit.isEmpty()) {
            return false;
        }
        List<Member> voters = setup.genesis().members();
        long fast = voters.stream()
                .map(Member::node)
                .filter(node -> node == self() || (!inTransit.contains(node) && incarnations.connection(node) != null))
                .count();
        return fast < FaultModel.of(everyMember()).quorum(voters.size());
    }

    /** Whether the entry at {@code index} shows that a quorum of this epoch works. The first one needs no quorum. */
    public boolean settles(long index) {
        return history.epoch() == 0 || index > boundary().index() + 1;
    }

    public Limits limits() {
        return setup.limits();
    }

    /** How large the results in one frame may be. Beside them it holds a header. */
    public int mostReplyBytes() {
        return CommandLimits.mostReplyBytes(limits());
    }

    public long now() {
        return clock().monotonicNanos();
    }

    public Clock clock() {
        return setup.runtime().clock();
    }

    public GroupClock newClock(ClusterClock cluster) {
        return GroupClock.of(cluster, setup, opened.lastDate());
    }

    public Executor pool() {
        return setup.runtime().pool();
    }

    public int self() {
        return setup.self();
    }

    public int groupId() {
        return group.id();
    }

    /** Whether clients ask every member, and not the leader alone. */
    public boolean everyMember() {
        return setup.protocol().replies().everyMember();
    }

    /** The type of the group's machine, or the group's name if it has no type. */
    public String machineName() {
        Configuration configuration = history.configuration();
        return configuration == null
                ? group.name()
                : configuration
                        .group(group.name())
                        .flatMap(configuration::typeOf)
                        .orElse(group.name());
    }
}
