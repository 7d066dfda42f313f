package io.concordat.simulation.internal.faults;

import io.concordat.change.Roster;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.SimulationResult.InjectedFault;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.monitor.ReplicaMonitor;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.FaultCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** What every fault needs: the cluster, a random source, the budget, the tally, and an end for what it begins. */
final class FaultContext {
    static final long MILLI = 1_000_000;

    final SimulatedCluster cluster;
    final FaultRandom random;
    final FaultCounts tally;
    private final List<InjectedFault> list = new ArrayList<>();
    private int faults;
    /** The number of the fault that runs now, else 0. */
    private int number;

    private boolean over;

    /** Random numbers that begin anew with each fault. */
    static final class FaultRandom implements RandomSource {
        private RandomSource current;

        FaultRandom(RandomSource first) {
            current = first;
        }

        @Override
        public long nextLong() {
            return current.nextLong();
        }

        @Override
        public RandomSource split() {
            return current.split();
        }
    }

    FaultContext(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.tally = cluster.tally;
        this.random = new FaultRandom(cluster.random.split());
    }

    /** Runs the next fault, unless it is left out of this run. */
    void next(RandomSource own, Runnable inject) {
        faults++;
        Set<Integer> only = cluster.plan.onlyFaults;
        if (only == null || only.contains(faults)) {
            runAs(faults, own, inject);
        }
    }

    /** A later step of the current fault. It keeps its number and its random numbers, whatever happens in between. */
    Runnable step(Runnable later) {
        Consumer<Runnable> steps = steps();
        return () -> steps.accept(later);
    }

    /** Runs any number of later steps of the current fault, as {@link #step}. */
    Consumer<Runnable> steps() {
        int own = number;
        RandomSource draws = random.current;
        return later -> runAs(own, draws, later);
    }

    private void runAs(int fault, RandomSource draws, Runnable step) {
        int outer = number;
        RandomSource outerDraws = random.current;
        number = fault;
        random.current = draws;
        try {
            step.run();
        } finally {
            number = outer;
            random.current = outerDraws;
        }
    }

    /** Lists the current fault if it has not been counted: a replay needs it, because its first steps have effects. */
    void begun(FaultKind kind) {
        if (list.isEmpty() || list.get(list.size() - 1).number() != number) {
            list.add(new InjectedFault(number, "preparation of " + kind.word(), cluster.time.now()));
        }
    }

    /** Lists the current fault, which asks for a change. It is counted when it has ended an epoch. */
    void asks(ChangeKind kind) {
        list.add(new InjectedFault(number, "request to " + kind.word(), cluster.time.now()));
        cluster.tracer.line(0, "fault", kind.word());
    }

    List<InjectedFault> list() {
        return List.copyOf(list);
    }

    void end() {
        over = true;
    }

    boolean over() {
        return over;
    }

    /** Chooses a node. Leaders and rare roles are chosen more often than their share, so that faults meet them. */
    SimulatedNode chooseNode() {
        double draw = random.below(100) / 100.0;
        Optional<SimulatedNode> chosen = Optional.empty();
        if (draw < 0.4) {
            chosen = first(node -> node.monitor.leads());
        } else if (draw < 0.6) {
            chosen = first(node -> !node.follows() && !node.monitor.leads());
        }
        return chosen.orElseGet(() -> cluster.nodes.get(random.below(cluster.nodes.size())));
    }

    private Optional<SimulatedNode> first(Predicate<SimulatedNode> wanted) {
        return cluster.nodes.stream()
                .filter(node -> node.up() && wanted.test(node))
                .findFirst();
    }

    /** Counts a fault of {@code node}. Call it before the fault, while the role is still known. */
    void count(FaultKind kind, SimulatedNode node) {
        count(kind.word(), node);
    }

    void count(String fault, SimulatedNode node) {
        count(fault, node.role(), node.number);
    }

    void count(String fault) {
        count(fault, "world", 0);
    }

    /** Counts a fault that belongs to no single node. */
    void count(FaultKind kind) {
        count(kind.word());
    }

    private void count(String fault, String role, int process) {
        tally.count(fault, role);
        String what = fault + (process == 0 ? "" : " of node " + process + ", a " + role);
        list.add(new InjectedFault(number, what, cluster.time.now()));
        if (cluster.tracer.on()) {
            cluster.tracer.line(process, "fault", fault + " role=" + role);
        }
    }

    /** Runs {@code next} after a random time between the two, unless the faults have ended by then. */
    void later(long soonestMillis, long latestMillis, Runnable next) {
        cluster.time.after(random.between(soonestMillis, latestMillis) * MILLI, null, Activity.FAULT, step(() -> {
            if (!over) {
                next.run();
            }
        }));
    }

    /** Whether it was possible. The node returns soon or after seconds. */
    boolean crash(FaultKind kind, SimulatedNode node, boolean power) {
        if (!node.up()) {
            return false;
        }
        count(kind, node);
        if (power) {
            node.cutPower();
        } else {
            node.crash();
        }
        if (random.chance(0.5)) {
            restart(node, 5, 300);
        } else {
            restart(node, 300, 5_000);
        }
        return true;
    }

    void restart(SimulatedNode node, long soonestMillis, long latestMillis) {
        long delay = random.between(soonestMillis * MILLI, latestMillis * MILLI);
        node.restartLater(delay, delay);
    }

    /**
     * The budget of faults, within which the cluster must stay safe and must recover afterwards. Crashes, network
     * faults and slow disks are free. A replica may only lose state while all others run with all their state, in the
     * newest epoch, and are a quorum without it. Byzantine replicas may always lose theirs, and use up the budget of
     * the others.
     */
    boolean mayLoseState(SimulatedNode node) {
        if (cluster.byzantine.contains(node.number)) {
            return true;
        }
        if (cluster.byzantine.any()) {
            return false;
        }
        long settled = cluster.time.now() - ReplicaMonitor.SETTLING_NANOS;
        Roster roster = cluster.epochs.newest().roster();
        return roster.voters().size() > 2
                && !cluster.epochs.mayShrinkToTwo()
                && roster.members().stream()
                        .allMatch(member -> member.node() == node.number
                                || cluster.find(member.node())
                                        .filter(other -> whole(other, settled))
                                        .isPresent());
    }

    /** Whether {@code node} runs with all its state, on a disk that has not hung after {@code since}. */
    static boolean whole(SimulatedNode node, long since) {
        return node.up()
                && !node.incarnation().crashArmed()
                && !node.stopping()
                && node.intact()
                && !node.differs()
                && !node.learnerWithLoss()
                && node.disk.faults().unstalledSince(since)
                && node.recoveryIsDurable()
                && !node.disk.isCorrupt();
    }
}
