package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Condition;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A cluster under load, with stores of 17 MiB whose transfer takes 4 s. Only the test makes changes and faults. */
final class ChangingStores {
    private static final int STORE_BYTES = 17 << 20;

    final ScriptedChanges script;

    /** The size of the next commands. */
    int commandBytes = 1;

    private final List<PaddedStore> stores = new ArrayList<>();

    ChangingStores(String protocol) {
        this(protocol, Revisions.NEWEST, plan -> {});
    }

    /** It is still in epoch 0, and has taken snapshots. */
    ChangingStores(String protocol, int revision, Consumer<SimulationPlan> adjust) {
        Map<String, String> settings = Map.of(
                "snapshot.every-commands", "10",
                "snapshot.trailing-log", "256MiB",
                "snapshot.transfer-rate", "4MiB",
                "pbft.checkpoint-interval", "8");
        SimulationPlan plan = ScriptedChanges.plan(protocol, protocol.equals("raft") ? 3 : 4, settings)
                .with(each -> {
                    each.clients = 1;
                    each.workload = new Workload(
                            () -> new PaddedStore(STORE_BYTES).machine(),
                            random -> Bytes.wrap(new byte[commandBytes]),
                            random -> Bytes.utf8("query"),
                            () -> Workload.Model.NONE);
                    each.perMember = () -> {
                        PaddedStore store = new PaddedStore(STORE_BYTES);
                        stores.add(store);
                        return store::machine;
                    };
                    adjust.accept(each);
                });
        script = ScriptedChanges.withGroups(plan, 1, revision);
        write(30);
        script.pass(1_100);
    }

    /** The client rests at other times, which keeps the tests short. */
    void write(int commands) {
        long wanted = commands() + commands;
        script.run.clients.forEach(client -> client.rest(false));
        script.until("commands are executed", () -> commands() >= wanted);
        script.run.clients.forEach(client -> client.rest(true));
    }

    private long commands() {
        return stores.stream().mapToLong(store -> store.count).max().orElse(0);
    }

    /** Each new epoch gets so many snapshots that the log would usually lose the epochs before. */
    void change(int times) {
        for (int i = 0; i < times; i++) {
            script.renew();
            write(30);
        }
    }

    SimulatedNode follower() {
        return script.cluster.node(script.leader().number == 3 ? 2 : 3);
    }

    /** Kills a follower in epoch 1, after the others have heard of its position. */
    SimulatedNode leave() {
        change(1);
        script.pass(1_100);
        SimulatedNode away = follower();
        away.crash();
        return away;
    }

    /** Returns the new member once its transfer runs. */
    SimulatedNode join() {
        int number = script.addLearner();
        script.until("a transfer begins", () -> transfers() > 0);
        return script.cluster.node(number);
    }

    PaddedStore storeOf(SimulatedNode node) {
        return stores.stream()
                .filter(store -> store.checkpoints().stream().anyMatch(name -> name.endsWith("-" + node.number + "-0")))
                .findFirst()
                .orElseThrow();
    }

    List<SimulatedNode> others(SimulatedNode node) {
        return script.cluster.nodes.stream().filter(each -> !each.equals(node)).toList();
    }

    void restart(List<SimulatedNode> nodes) {
        for (SimulatedNode node : nodes) {
            node.crash();
            node.start();
        }
        nodes.forEach(this::awaitRunning);
    }

    void awaitRunning(SimulatedNode node) {
        script.until("node " + node.number + " runs", () -> node.runsIn(script.epoch()));
    }

    /** Changes the cluster far more often than a transfer could end. */
    void changeUntilItRuns(SimulatedNode node) {
        for (int changes = 0; !node.runsIn(script.epoch()); changes++) {
            assertThat(changes).as("changes, while %s", joining(node)).isLessThan(40);
            change(1);
            script.pass(1_200);
        }
    }

    void awaitRemark(SimulatedNode node, String text) {
        script.until(text, () -> joining(node).contains(text));
    }

    /** What the node tells operators about catching up. */
    static String joining(SimulatedNode node) {
        return node.host().stream()
                .flatMap(host -> host.conditions().stream())
                .filter(each -> each.code().equals(Condition.JOINING))
                .map(Condition::message)
                .reduce("", String::concat);
    }

    /** The number of transfers that have begun. */
    int transfers() {
        return stores.stream().mapToInt(store -> store.streams).sum();
    }

    void endsAfterTransfers(SimulatedNode node, int expected) {
        awaitRunning(node);
        script.run.clients.forEach(client -> client.rest(false));
        script.heals();
        assertThat(transfers()).as("transfers").isEqualTo(expected);
    }
}
