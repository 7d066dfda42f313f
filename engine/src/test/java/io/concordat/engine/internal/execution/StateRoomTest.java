package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Right;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.legacy.OldEpochRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** How much a client key can store, under each revision and protocol. */
class StateRoomTest {
    private static final int SHARE = 32 << 10;
    private static final int SMALL = 10;
    private static final int LARGE = 500;

    private final TestGroup log = new TestGroup();
    private final TestClient program = TestGroup.client("p");
    private final TestClient guest = TestGroup.client("g");
    private final Map<TestClient, Long> numbers = new HashMap<>();
    private final MachineSource machines = new MachineSource(Values::new, new MachineCalls("ledger"), false);
    private final Configuration raft = Configuration.first(
                    new Roster("raft", List.of(new ClusterMember(1, Bytes.wrap(new byte[32]), true, "", 0, 0, "a"))),
                    List.of(
                            new EnrolledClient("member-a", program.key(), false),
                            new EnrolledClient("shop", guest.key(), false)),
                    List.of(ledger(List.of())),
                    Settings.of(Map.of(GroupLimits.STATE, "64KiB", GroupLimits.PER_CLIENT, "32KiB")),
                    6)
            .next();
    private final Configuration shared = raft.withSetting(GroupLimits.STATE, "1MiB");
    private GroupMachine machine;
    private String reply;

    /** A command is a key and the length of its value; 0 removes the key. */
    private static final class Values implements StateMachine {
        private KeyedState state;

        @Override
        public void open(KeyedState own) {
            state = own;
        }

        @Override
        public Bytes apply(Command command) {
            String[] words = command.bytes().toUtf8().split(" ", -1);
            int length = Integer.parseInt(words[1]);
            if (length == 0) {
                state.remove(Bytes.utf8(words[0]));
            } else {
                state.put(Bytes.utf8(words[0]), Bytes.wrap(new byte[length]));
            }
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    private static GroupDefinition ledger(List<String> services) {
        return new GroupDefinition(TestGroup.CONTEXT.group(), "ledger", services, List.of("1"), 0);
    }

    private void start(Configuration first) {
        machine = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.of(first)), machines);
        machine.apply(LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS));
        machine.apply(log.entry(1, program.open(1_000_000), guest.open(1_000_000)));
    }

    private GroupMachine continued(Configuration next) {
        return GroupMachine.continuing(
                machine.freeze(),
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.of(next)),
                machines);
    }

    /** With its scope, the key has 6 bytes. */
    private boolean put(TestClient client, int key, int length) {
        long number = numbers.merge(client, 1L, Long::sum);
        LogEntry entry =
                log.entry(2, client.commands(number, number - 1, client.name() + (1_000 + key) + " " + length));
        reply = machine.apply(entry).results().get(0).commands().get(0).bytes().toUtf8();
        return reply.isEmpty();
    }

    /** Returns how many entries the client has then. */
    private int fill(TestClient client, int length) {
        int entries = 0;
        while (put(client, entries, length)) {
            entries++;
        }
        assertThat(reply).startsWith("STATE_FULL");
        return entries;
    }

    private void delete(TestClient client, int entries) {
        for (int key = 0; key < entries; key++) {
            assertThat(put(client, key, 0)).isTrue();
        }
    }

    @Test
    void anUpgradeGivesAFullStateTheRoomOfANewOne() {
        start(shared.withRevision(5));
        assertThat(fill(guest, SMALL)).isEqualTo(SHARE / (6 + SMALL + 160));
        assertThat(reply)
                .isEqualTo("STATE_FULL the state has reached limits.state-bytes or limits.state-bytes-per-client");

        machine = continued(shared);
        int room = SHARE / (6 + SMALL + 65);
        assertThat(fill(guest, SMALL)).isEqualTo(room);
        machine = continued(shared);
        delete(guest, room);
        assertThat(machine.useOfFullestClients().get(0).bytes()).isZero();
        assertThat(fill(guest, SMALL)).isEqualTo(room);
    }

    @Test
    void aReplicaThatRestartsAroundTheUpgradeHasTheStateOfTheOthers() {
        start(shared.withRevision(5));
        fill(guest, SMALL);
        GroupMachine steady = continued(shared);
        for (int batch = 0; batch < 3; batch++) {
            assertThat(steady.freeze().root()).isEqualTo(machine.freeze().root());
            machine = continued(shared);
            LogEntry entry = log.entry(3);
            machine.apply(entry);
            steady.apply(entry);
        }
    }

    @Test
    void afterAnUpgradeEachKeyCanStillStoreWhatAnyKeyCouldBefore() {
        start(shared.withRevision(5));
        int small = fill(guest, SMALL);
        int large = fill(program, LARGE);

        machine = continued(shared);
        delete(guest, small);
        assertThat(fill(guest, LARGE)).isEqualTo(large);
        delete(program, large);
        assertThat(fill(program, LARGE)).isEqualTo(large);
    }

    @Test
    void underRaftAMembersProgramFillsItsGroupAndAGuestItsShare() {
        start(raft);
        int share = fill(guest, LARGE);
        assertThat(reply)
                .as("a refusal is part of the replicated state")
                .isEqualTo("STATE_FULL a client key in group ledger has reached its limit of 32KiB"
                        + " (limits.state-bytes-per-client). Delete data, or raise that setting with"
                        + " `concordat config set`.");
        assertThat(machine.useOfFullestClients().get(0).percent()).isEqualTo(99);
        assertThat(machine.useOfGroup().percent()).isLessThan(GroupUse.WARNING_PERCENT);
        delete(guest, share);

        assertThat(fill(program, LARGE)).isGreaterThan(2 * share - 5);
        assertThat(reply).contains("the state of group ledger", "64KiB (limits.state-bytes)", "config set");
        assertThat(machine.useOfFullestClients().get(0).percent()).isLessThan(GroupUse.WARNING_PERCENT);
        assertThat(machine.useOfGroup().percent()).isGreaterThan(GroupUse.WARNING_PERCENT);
    }

    @Test
    void otherwiseTheShareBindsAMembersProgramToo() {
        start(raft.withRevision(5));
        for (Configuration next : List.of(
                raft.withRevision(5),
                raft.withProtocol("pbft"),
                shared,
                raft.withGroup(ledger(List.of("counter"))),
                raft.withRights(program.key(), List.of(Right.write("ledger", ""))))) {
            machine = continued(next);
            assertThat(fill(program, LARGE)).isEqualTo(SHARE / (6 + LARGE + 160));
        }
    }
}
