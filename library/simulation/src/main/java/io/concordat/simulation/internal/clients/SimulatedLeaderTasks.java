package io.concordat.simulation.internal.clients;

import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.invariants.LeaderTaskInvariants;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The program of each correct member has a task for each group, which runs while the member leads it. */
public final class SimulatedLeaderTasks {
    /** A random source of its own, so that the tasks change no other choice of a seed. */
    private static final long OWN_SEED = 0x6C656164L;

    private static final long ROUND_NANOS = 100_000_000;

    /** In each round. A task that fails claims a new tenure, perhaps of a leader that has been replaced already. */
    private static final double FAILURE = 0.05;

    private final SimulatedCluster cluster;
    private final RandomSource random;
    private final List<Task> tasks = new ArrayList<>();
    private boolean failures = true;
    private int interrupts;

    public SimulatedLeaderTasks(SimulatedCluster cluster, long seed) {
        this.cluster = cluster;
        this.random = new SeededRandom(seed ^ OWN_SEED);
    }

    public void start() {
        if (cluster.plan.leaderTasks) {
            round();
        }
    }

    /** No task fails any more, so that the groups can become idle. */
    public void quiesce() {
        failures = false;
    }

    /** How often a running task was told to end. */
    public int interrupts() {
        return interrupts;
    }

    /** Whether the task of each correct member that leads {@code group} runs. */
    public boolean runAtLeaders(int group) {
        return tasks.stream()
                .filter(task -> task.group == group && task.node.monitor(group).leads())
                .allMatch(task -> task.fence != 0);
    }

    private void round() {
        tasks.removeIf(task -> !task.incarnation.alive() || !task.host.groups().containsKey(task.group));
        for (SimulatedNode node : cluster.correctNodes()) {
            node.host().ifPresent(host -> host.groups().keySet().stream()
                    .filter(group -> tasks.stream().noneMatch(task -> task.node.equals(node) && task.group == group))
                    .forEach(group -> tasks.add(new Task(node, host, group))));
        }
        cluster.time.after(ROUND_NANOS, null, Activity.CONTROL, this::round);
    }

    private final class Task {
        final SimulatedNode node;
        final Incarnation incarnation;
        final ReplicaHost host;
        final int group;
        final LeaderTaskInvariants invariants;

        /** 0 while the task does not run. */
        long fence;

        private @Nullable AutoCloseable claim;
        private int claims;
        private long executedLastRound;

        Task(SimulatedNode node, ReplicaHost host, int group) {
            this.node = node;
            this.incarnation = node.incarnation();
            this.host = host;
            this.group = group;
            this.invariants = cluster.invariantsOf(group).leaderTasks;
            cluster.time.after(0, incarnation, Activity.WORKLOAD, this::work);
        }

        private void work() {
            if (!host.groups().containsKey(group)) {
                return;
            }
            if (claim == null || (fence != 0 && failures && random.chance(FAILURE))) {
                claimAnew();
            } else if (fence != 0 && cluster.plan.costs == null) {
                // Where work takes time, the group's loop may be more than a round behind the state machine.
                invariants.runs(node.number, fence, executedLastRound);
            }
            executedLastRound = executed();
            cluster.time.after(ROUND_NANOS, incarnation, Activity.WORKLOAD, this::work);
        }

        private long executed() {
            return host.status(group).appliedIndex();
        }

        private void claimAnew() {
            release();
            int number = ++claims;
            long acknowledged = invariants.acknowledged();
            claim = host.claimLeadership(group, given -> began(given, acknowledged), () -> {
                if (number == claims) {
                    interrupts++;
                    cluster.tracer.line(node.number, "task-ends", "group=" + group + " fence=" + fence);
                    release();
                }
            });
        }

        private void began(long given, long acknowledged) {
            fence = given;
            cluster.tracer.line(node.number, "task-begins", "group=" + group + " fence=" + fence);
            invariants.began(node.number, fence, executed(), acknowledged);
        }

        private void release() {
            try (AutoCloseable unused = claim) {
                claim = null;
                fence = 0;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
