package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.machine.internal.MachineOnDisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A dated group, driven batch by batch, whose machine and commands a test writes as lambdas. */
final class ScriptedGroup {
    static final Instant FIRST_DATE = Instant.parse("2030-01-01T00:00:00Z");

    GroupMachine machine;
    Duration now = Duration.ZERO;
    boolean dated = true;
    /** Whether the machine has a structure of its own, so that its calls cannot be undone. */
    boolean freezes;

    EpochStart epoch;
    MachineCalls calls;
    final FaultyKeyedStore store;
    private final StoreCheckpoints checkpoints = new StoreCheckpoints(TestGroup.CONTEXT.cluster(), 3, 1);
    private final TestClient client = TestGroup.client("a");
    private LogEntry last = LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS);
    private Function<Command, Object> next = command -> "";
    private long commands;

    enum Home {
        HEAP,
        DISK
    }

    ScriptedGroup(Home home, Consumer<KeyedState> open) {
        this(home, Settings.NONE, open);
    }

    ScriptedGroup(Home home, Settings settings, Consumer<KeyedState> open) {
        this(home, EpochStart.PLAIN.withRevision(Revisions.NEWEST).withSettings(settings), open);
    }

    ScriptedGroup(Home home, EpochStart epoch, Consumer<KeyedState> open) {
        this.epoch = epoch;
        store = home == Home.DISK ? new FaultyKeyedStore() : null;
        machine = GroupMachine.empty(terms(), source("1", open, false));
        machine.apply(last);
        apply(List.of(client.open(Duration.ofHours(1).toNanos())));
    }

    static GroupMachine afterFirstBatch(String version, Consumer<KeyedState> open) {
        ScriptedGroup any = new ScriptedGroup(Home.HEAP, state -> {});
        GroupMachine machine = GroupMachine.empty(any.terms(), any.source(version, open, false));
        machine.apply(LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS));
        return machine;
    }

    private ExecutionTerms terms() {
        return OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, epoch);
    }

    private MachineSource source(String version, Consumer<KeyedState> open, boolean newRules) {
        Supplier<StateMachine> plain = () -> new StateMachine() {
            @Override
            public String version() {
                return version;
            }

            @Override
            public void open(KeyedState state) {
                open.accept(state);
            }

            @Override
            public Bytes apply(Command command) {
                return Bytes.utf8(String.valueOf(next.apply(command)));
            }

            @Override
            public Frozen freeze() {
                return freezes ? out -> out.write(1) : null;
            }

            @Override
            public Bytes query(Query query) {
                return Bytes.EMPTY;
            }
        };
        calls = new MachineCalls("test");
        return new MachineSource(
                store == null ? plain : () -> new MachineOnDisk("test", plain.get(), () -> store),
                calls,
                newRules,
                checkpoints);
    }

    void activate(String version, Consumer<KeyedState> open) {
        machine = GroupMachine.continuing(machine.freeze(), terms(), source(version, open, true));
    }

    void restart(String version, Consumer<KeyedState> open) {
        machine = GroupMachine.continuing(machine.freeze(), terms(), source(version, open, false));
    }

    /** Executes one batch with one command, and returns its reply or its refusal. */
    String ask(Function<Command, Object> command) {
        next = command;
        commands++;
        Bundle bundle = client.commands(commands, commands - 1, "c");
        return apply(List.of(bundle)).get(0).commands().get(0).bytes().toUtf8();
    }

    void run(Consumer<Command> command) {
        assertThat(ask(context -> {
                    command.accept(context);
                    return "done";
                }))
                .isEqualTo("done");
    }

    /** One batch without a command. */
    void pass(Duration time) {
        now = now.plus(time);
        apply(List.of());
    }

    /** Executes batches as long as the group asks for one at once, and returns their number. */
    int settle() {
        int batches = 0;
        for (; machine.nextDeadline() <= now.toNanos() + 1; batches++) {
            assertThat(batches).isLessThan(1_000);
            pass(Duration.ofMillis(1));
        }
        return batches;
    }

    Map<String, String> warnings() {
        machine.metrics();
        return machine.warnings();
    }

    private List<BundleResult> apply(List<Bundle> bundles) {
        Batch batch = Batch.of(
                last.index() + 1, now.toNanos(), dated ? FIRST_DATE.plus(now).toEpochMilli() : 0, bundles);
        last = LogChain.append(last.hash(), 1, batch, TestGroup.CONTEXT);
        return machine.apply(last).results();
    }
}
