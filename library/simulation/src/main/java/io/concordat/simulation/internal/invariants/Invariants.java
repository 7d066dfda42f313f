package io.concordat.simulation.internal.invariants;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.client.internal.StatePoint;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.PromiseRules;
import io.concordat.simulation.Workload;
import java.util.Collection;
import java.util.Collections;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** The invariants of one group. All groups of a simulation share one list of violations. */
public final class Invariants {
    public final Checks checks;
    public final ExecutionInvariants execution;
    public final ClientInvariants clients;
    public final DateInvariants dates;
    public final FeedInvariants feed;
    public final PositionInvariants positions;
    public final LearnerInvariants learners = new LearnerInvariants();
    public final LockHolders locks;
    public final RateAdmissions rates;
    public final StateInvariants states;
    public final MachineInvariants machine;
    public final ProgressInvariants progress;
    public final LeaderTaskInvariants leaderTasks;
    /** Indexes continue over epochs, so all epochs share the state roots. */
    private final TreeMap<Long, Bytes> roots = new TreeMap<>();

    private final TreeMap<Long, ReplicationInvariants> epochs = new TreeMap<>();

    public Invariants(Checks checks, LongSupplier now, Workload.Model model) {
        this.checks = checks;
        execution = new ExecutionInvariants(checks, now, model);
        clients = new ClientInvariants(checks, model);
        machine = new MachineInvariants(checks, model, clients.history);
        dates = new DateInvariants(checks);
        feed = new FeedInvariants(checks);
        positions = new PositionInvariants(checks);
        locks = new LockHolders(checks);
        rates = new RateAdmissions(checks, now);
        states = new StateInvariants(checks);
        progress = new ProgressInvariants(checks);
        leaderTasks = new LeaderTaskInvariants(checks, clients);
    }

    /** Leaders, quorums and promises count per epoch. Its log begins after {@code boundary}. */
    public ReplicationInvariants replication(long epoch, Roster roster, PromiseRules promises, LogTail boundary) {
        return epochs.computeIfAbsent(epoch, e -> new ReplicationInvariants(
                        checks,
                        roster.voters().stream().map(ClusterMember::node).collect(Collectors.toSet()),
                        promises,
                        boundary,
                        roots)
                .excusingRoots(states::mayDiffer));
    }

    /** As {@link ReplicationInvariants#root}, for a state that a member reports to a client. */
    public void root(int node, StatePoint point, Bytes root) {
        ReplicationInvariants epoch = epochs.get(point.epoch());
        if (epoch == null) {
            checks.violated("equal-roots", "node " + node + " reports " + point + ", but has not begun that epoch");
        } else {
            epoch.reportedRoot(node, point.index(), root);
        }
    }

    /** The replication invariants of all epochs that a replica has begun, the oldest first. */
    public Collection<ReplicationInvariants> replications() {
        return Collections.unmodifiableCollection(epochs.values());
    }
}
