package io.concordat.engine.internal.context;

import io.concordat.batch.GroupContext;
import io.concordat.change.Configuration;
import io.concordat.change.internal.CommandLimits;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Limits;
import io.concordat.config.Membership.Member;
import io.concordat.config.internal.FaultModel;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.execution.readers.ReaderPool;
import io.concordat.engine.internal.execution.usage.GroupUsage;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.order.clocks.GroupClock;
import io.concordat.engine.internal.state.snapshot.SnapshotStore;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.transport.Transport.Lane;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;

/**
 * What a replica gets for its epoch.
 *
 * @param setup the members, settings, protocol and keys of this epoch
 * @param history ends with this epoch
 * @param opened the log as it was when the replica started
 */
public record ReplicaContext(
        GroupParts parts,
        HostSetup setup,
        HostedGroup group,
        EpochHistory history,
        OpenedLog opened,
        ClientFrames frames) {
    public ReplicaContext(GroupParts parts, ReplicaStart start) {
        this(
                parts,
                start.setup(),
                start.group(),
                start.history(),
                start.log(),
                new ClientFrames(parts.id, start.history().epoch(), parts.node::newestConfiguration));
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
    public boolean quorumNeeds(Set<Integer> inTransit) {
        if (inTransit.isEmpty()) {
            return false;
        }
        List<Member> voters = setup.genesis().members();
        long fast = voters.stream()
                .map(Member::node)
                .filter(node -> node == self()
                        || (!inTransit.contains(node) && incarnations().connection(node) != null))
                .count();
        return fast < FaultModel.of(everyMember()).quorum(voters.size());
    }

    /** Whether {@code peer} executes this epoch under the same rules. Those of later epochs are agreed. */
    public boolean sharesRules(int peer) {
        return history.epoch() > 0 || parts.firstPeers.sharesRules(peer);
    }

    /** Whether the entry at {@code index} shows that a quorum of this epoch works. The first one needs no quorum. */
    public boolean settles(long index) {
        return history.epoch() == 0 || index > boundary().index() + 1;
    }

    public SnapshotStore store() {
        return parts.snapshots.store;
    }

    public LogWriter writer() {
        return parts.node.writer();
    }

    public Loop readLoop() {
        return parts.node.readLoop();
    }

    public PeerIncarnations incarnations() {
        return parts.node.incarnations();
    }

    public CryptoCounters counters() {
        return parts.node.counters();
    }

    public GroupUsage usage() {
        String name = group().name();
        Configuration epoch = history().configuration();
        String machine =
                epoch == null ? name : epoch.group(name).flatMap(epoch::typeOf).orElse(name);
        return parts.node.shared().usage.ofGroup(groupId(), name, machine);
    }

    public Conditions conditions() {
        return parts.conditions;
    }

    public NodeShares shares() {
        return parts.node.shared().shares();
    }

    public Limits limits() {
        return setup.limits();
    }

    /** How large the results in one frame may be. Beside them it holds a header. */
    public int mostReplyBytes() {
        return CommandLimits.mostReplyBytes(limits());
    }

    public Verifier verifier() {
        return parts.node.verifier();
    }

    /** For signatures that arrive several times: within certificates, or shared by the messages of many groups. */
    public Verifier cachingVerifier() {
        return parts.node.shared().cachingVerifier;
    }

    /** Whether this node can leave epoch 0. */
    public boolean changes() {
        return parts.node.changes();
    }

    public long now() {
        return parts.node.now();
    }

    public Clock clock() {
        return setup.runtime().clock();
    }

    public GroupClock newGroupClock() {
        return GroupClock.of(parts.node.shared().clock, setup, opened.lastDate());
    }

    public ReaderPool readerPool() {
        return parts.node.shared().readers;
    }

    public Executor pool() {
        return setup.runtime().pool();
    }

    public int self() {
        return setup.self();
    }

    public int groupId() {
        return parts.id;
    }

    /** Whether clients ask every member, and not the leader alone. */
    public boolean everyMember() {
        return setup.protocol().replies().everyMember();
    }

    /** Stops the whole node. Any thread, any number of times. */
    public void fail(String reason) {
        parts.fail(reason);
    }
}
