package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Index;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.world.Configurations;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The data on which a new version begins is the data that was checked, although clients write all the time. */
@Tag("slow")
class HeldUpgradeTest {
    /** The numbers of writes that version 2 has found in {@code open}, before the change was decided. */
    private final Set<Long> checked = new TreeSet<>();

    private final Set<Long> begun = new TreeSet<>();
    private long writesOfVersionOne;
    private long mostEntries;
    private int groups = 2;
    private ScriptedChanges script;
    private long epochBefore = Long.MAX_VALUE;

    /** Logs its commands by their numbers. Version 2 has an index, and compares it with the map. */
    private final class Journal implements StateMachine {
        private final String version;
        private KeyedState state;
        private SortedStateMap<Long, String> entries;
        private Index<Long, String> byLength;

        Journal(String version) {
            this.version = version;
        }

        @Override
        public String version() {
            return version;
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
            entries = StateMap.sorted(state, "entries", KeyCodec.LONG, Codec.UTF8);
            if (version.equals("2")) {
                byLength = entries.index("byLength", KeyCodec.LONG, text -> (long) text.length());
                if (script != null && script.epoch() == epochBefore) {
                    checked.add(entries.rows().count());
                }
            }
        }

        @Override
        public Bytes apply(Command command) {
            long count = entries.rows().count();
            mostEntries = Math.max(mostEntries, count);
            if (byLength == null) {
                writesOfVersionOne++;
            } else if (byLength.count() != count) {
                throw new IllegalStateException("the index differs from its map");
            } else if (state.get(Bytes.utf8("begun")) == null) {
                state.put(Bytes.utf8("begun"), Bytes.EMPTY);
                begun.add(count);
            }
            entries.put(count, command.bytes().toUtf8());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    private void start(String protocol, int revision) {
        SimulationPlan plan = ScriptedChanges.plan(protocol).with(each -> {
            each.workload = Workload.of(
                    () -> new Journal("1"),
                    random -> Bytes.utf8("x".repeat(1 + random.below(9))),
                    random -> Bytes.EMPTY);
            each.upgrades = List.of(() -> new Journal("2"));
        });
        script = new ScriptedChanges(
                plan,
                cluster -> cluster.changes.groups() == groups
                        && cluster.changes.revision() == revision
                        && !cluster.changes.idleGroups());
        script.pass(300);
        epochBefore = script.epoch();
    }

    private CompletableFuture<Configuration> upgrade(int group) {
        List<String> build = List.of(Integer.toString(Configurations.BUILDS));
        return script.administrator.change(
                next -> next.withRevision(Revisions.NEWEST)
                        .withGroup(next.groups().get(group).with(List.of(), build)),
                ScriptedChanges.TIMEOUT);
    }

    @ParameterizedTest
    @CsvSource({"raft,0,11", "raft,1,10", "pbft,0,10", "pbft,1,11"})
    void noCommandComesBetweenTheLastCheckAndTheSwitch(String protocol, int group, int revision) {
        start(protocol, revision);
        // With a nearby administrator, the switch follows the last check before any client has sent a command.
        int administrator = script.cluster.machines.administrator(0);
        for (SimulatedNode node : script.cluster.nodes) {
            script.cluster.network.link(administrator, node.number).faults().delayNanos = 50 * ScriptedChanges.MILLI;
        }

        script.await(upgrade(group));
        script.until("version 2 runs", () -> !begun.isEmpty());

        assertThat(script.cluster.decisions.holds()).isPositive();
        assertThat(begun).hasSize(1).isSubsetOf(checked);
    }

    @Test
    void aVoterThatLagsChecksNoOlderDataThanTheCallerHasSeen() {
        groups = 1;
        start("raft", Revisions.NEWEST);
        int leader = script.leader().number;
        int lagging = leader % script.cluster.nodes.size() + 1;
        script.cluster.network.link(leader, lagging).faults().delayNanos = 150 * ScriptedChanges.MILLI;
        script.pass(1_000);
        long before = mostEntries;
        script.until("a command is executed", () -> mostEntries > before);
        long seen = mostEntries;

        script.await(upgrade(0));

        assertThat(checked).isNotEmpty().allMatch(entries -> entries > seen);
    }

    /** A preparation for which nobody asks ends, so the others would lose their work during a long replay. */
    @Test
    void aVoterThatLagsKeepsNoOtherFromPreparing() {
        groups = 1;
        start("raft", Revisions.NEWEST);
        int leader = script.leader().number;
        script.cluster
                .network
                .link(leader, leader % script.cluster.nodes.size() + 1)
                .faults()
                .cut = true;
        long before = mostEntries;
        script.until("a command is executed", () -> mostEntries > before);

        CompletableFuture<Configuration> upgrade = upgrade(0);
        script.pass(3_000);

        assertThat(upgrade).isNotDone();
        assertThat(checked).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"raft", "pbft"})
    void theGroupsGoOnWhenTheAdministratorAndTheLeaderDieDuringTheHold(String protocol) {
        start(protocol, Revisions.NEWEST);
        List<String> build = List.of(Integer.toString(Configurations.BUILDS));
        CompletableFuture<?> unused = script.administrator.change(
                next -> next.withGroup(next.groups().get(0).with(List.of(), build))
                        .withGroup(next.groups().get(1).with(List.of(), build)),
                ScriptedChanges.TIMEOUT);
        script.until("the hold begins", () -> script.cluster.decisions.holds() > 0);
        script.administrator.kill();
        script.pass(700);
        long before = writesOfVersionOne;
        script.pass(500);
        assertThat(writesOfVersionOne).as("no group executes commands").isEqualTo(before);

        SimulatedNode leader = script.leader();
        leader.crash();
        leader.start();
        script.until("version 1 goes on", () -> writesOfVersionOne > before);
        assertThat(script.epoch()).isEqualTo(epochBefore);
        script.heals();
    }
}
