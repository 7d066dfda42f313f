package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.clients.SimulatedAdministrator;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** A simulated cluster with its clients and all invariants, in which only the test makes changes and faults. */
final class ScriptedChanges {
    static final long MILLI = 1_000_000;
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    final SimulationRun run;
    final SimulatedCluster cluster;
    final SimulatedAdministrator administrator;

    /** With the first seed whose cluster is {@code wanted}. It has a leader when this returns. */
    ScriptedChanges(SimulationPlan plan, Predicate<SimulatedCluster> wanted) {
        this(plan, wanted, cluster -> {});
    }

    /** {@code prepare} runs before the nodes start. */
    ScriptedChanges(SimulationPlan plan, Predicate<SimulatedCluster> wanted, Consumer<SimulatedCluster> prepare) {
        long seed = LongStream.rangeClosed(1, 1_000)
                .filter(each -> wanted.test(new SimulatedCluster(plan, each)))
                .findFirst()
                .orElseThrow();
        run = new SimulationRun(plan, seed, () -> ClientBehaviour.CORRECT);
        cluster = run.cluster;
        administrator = new SimulatedAdministrator(cluster, 0);
        prepare.accept(cluster);
        run.start();
        until("a command is executed", () -> cluster.invariants.execution.clusterTime() > 0);
    }

    /** In the newest revision, so that what a test shows does not depend on the one that a seed happens to choose. */
    static ScriptedChanges withGroups(SimulationPlan plan, int groups) {
        return withGroups(plan, groups, Revisions.NEWEST);
    }

    static ScriptedChanges withGroups(SimulationPlan plan, int groups, int revision) {
        return new ScriptedChanges(
                plan, cluster -> cluster.changes.groups() == groups && cluster.changes.revision() == revision);
    }

    static SimulationPlan plan(String protocol, int nodes, Map<String, String> settings) {
        return plan(protocol.equals("raft") ? new RaftFactory() : new PbftFactory(), nodes, settings);
    }

    static SimulationPlan plan(ProtocolFactory protocol, int nodes, Map<String, String> settings) {
        return new SimulationPlan(protocol).with(p -> {
            p.nodes = nodes;
            p.clients = 2;
            p.faults = Set.of();
            p.changes = EnumSet.allOf(ChangeKind.class);
            p.changesInEverySeed = true;
            p.onlyFaults = Set.of();
            p.settings = Settings.of(settings);
        });
    }

    /** The fewest nodes of which one may fail. */
    static SimulationPlan plan(String protocol) {
        return plan(protocol, protocol.equals("raft") ? 3 : 4, Map.of());
    }

    long epoch() {
        return cluster.epochs.newest().epoch();
    }

    SimulatedNode leader() {
        until("a node leads", () -> cluster.nodes.stream().anyMatch(node -> node.monitor.leads()));
        return cluster.nodes.stream()
                .filter(node -> node.monitor.leads())
                .findFirst()
                .orElseThrow();
    }

    void pass(long millis) {
        cluster.time.runUntil(cluster.time.now() + millis * MILLI);
    }

    void until(String what, BooleanSupplier done) {
        long deadline = cluster.time.now() + 2 * TIMEOUT.toNanos();
        while (!done.getAsBoolean() && cluster.time.now() < deadline && !cluster.invariants.checks.broken()) {
            pass(1);
        }
        assertThat(cluster.invariants.checks.violations()).isEmpty();
        assertThat(done.getAsBoolean()).as(what).isTrue();
    }

    <T> T await(CompletableFuture<T> future) {
        until("the request ends", future::isDone);
        return future.join();
    }

    Configuration change(UnaryOperator<Configuration> edit) {
        return await(administrator.change(edit, TIMEOUT));
    }

    Configuration renew() {
        return await(administrator.renew(TIMEOUT));
    }

    /** Returns its number. */
    int addLearner() {
        int node = cluster.epochs.newest().lastNode() + 1;
        change(next ->
                next.withMember(new ClusterMember(node, cluster.plan.signatures.keyOf(node), false, "", 0, 0, "")));
        return node;
    }

    void replace(int node) {
        int learner = addLearner();
        change(next -> next.withoutMember(node)
                .withMember(next.roster().member(learner).orElseThrow().asVoter(true)));
    }

    /** Runs {@code action} once, inside the first node that reaches {@code step}. */
    void atFirst(HandoverStep step, Consumer<SimulatedNode> action) {
        cluster.onHandoverStep((node, reached) -> {
            if (reached == step) {
                cluster.onHandoverStep((any, later) -> {});
                action.accept(node);
            }
        });
    }

    /** Its links to the other nodes, not to clients. */
    void isolate(SimulatedNode node, boolean cut) {
        for (SimulatedNode other : cluster.nodes) {
            cluster.network.link(node.number, other.number).faults().cut = cut;
            cluster.network.link(other.number, node.number).faults().cut = cut;
        }
    }

    /** Ends all faults. The cluster must serve its clients, change once more, and have equal states. */
    SimulationResult heals() {
        administrator.kill();
        SimulationResult result = run.finish();
        assertThat(result.violations()).isEmpty();
        return result;
    }
}
