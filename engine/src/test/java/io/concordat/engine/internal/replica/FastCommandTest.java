package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.Handover;
import io.concordat.config.Limits;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.apply.ApplyListener;
import io.concordat.engine.internal.health.GroupCounters;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.order.intake.Backpressure;
import io.concordat.engine.internal.order.intake.PendingReads;
import io.concordat.engine.internal.order.intake.QueryCaller;
import io.concordat.engine.internal.order.intake.RequestDeadlines;
import io.concordat.engine.internal.order.intake.Routes;
import io.concordat.error.StartRefused;
import io.concordat.pacing.internal.Budget;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Role;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where commands are executed: on the committing thread when that is quick, else on a loop of their own. */
class FastCommandTest {
    private final List<WeakReference<StateMachine>> machines = new ArrayList<>();
    private final IdleLoop loop = new IdleLoop();
    private long now;
    private long nanosPerCommand;
    private final Applier applier = applier();
    private Hash last = Hash.ZERO;
    private long index;

    private Applier applier() {
        StepStage stage = new StepStage();
        InMemoryDisk disk = new InMemoryDisk();
        HostSetup.HostedGroup group = new HostSetup.HostedGroup(0, "main", this::machine);
        HostSetup setup = new HostSetup(
                1,
                ContractNode.CLUSTER,
                ContractNode.GENESIS,
                false,
                EpochStart.PLAIN,
                Limits.DEFAULTS,
                new ScriptedProtocol.Factory(""),
                List.of(group),
                disk,
                null,
                withApplyLoop(stage),
                null,
                null,
                new PlainFacts());
        try {
            OpenedParts opened = new OpenedParts(setup);
            machines.clear();
            return opened.applier(new Routes(Limits.DEFAULTS), new Unheard());
        } catch (StartRefused e) {
            throw new AssertionError(e);
        }
    }

    private HostRuntime withApplyLoop(StepStage stage) {
        return new HostRuntime() {
            @Override
            public Clock clock() {
                return new Clock() {
                    @Override
                    public long monotonicNanos() {
                        return now;
                    }

                    @Override
                    public long wallMillis() {
                        return 0;
                    }
                };
            }

            @Override
            public HostRuntime.RandomSource random() {
                return stage.random();
            }

            @Override
            public Loop newLoop(String name) {
                return name.equals("apply-main") ? loop : stage.newLoop(name);
            }

            @Override
            public Executor pool() {
                return stage.pool();
            }

            @Override
            public void close() {}
        };
    }

    @Test
    void aFewFastCommandsAreExecutedAtOnce() {
        opened();
        commit(ContractNode.commands(ContractNode.CLIENT, 1, "fast", "fast"));
        assertThat(applier.applied()).isEqualTo(index);
        assertThat(loop.waiting).isEmpty();
    }

    @Test
    void oneCommandThatMayTakeLongIsExecutedOnTheLoopAndWhatFollowsBehindIt() {
        opened();
        long before = index;
        commit(ContractNode.commands(ContractNode.CLIENT, 1, "fast", "long"));
        commit(ContractNode.commands(ContractNode.CLIENT, 3, "fast"));
        assertThat(applier.applied()).isEqualTo(before);
        loop.runAll();
        assertThat(applier.applied()).isEqualTo(index);
    }

    @Test
    void N32_howManyFastCommandsAreExecutedAtOnceFollowsFromTheTimeThatEarlierOnesTook() {
        opened();
        nanosPerCommand = 2_000;
        commitFast(1, 100);
        commitFast(101, 100);
        assertThat(applier.applied()).isEqualTo(index);

        nanosPerCommand = 50_000;
        commitFast(201, 100);
        commitFast(301, 100);
        assertThat(applier.applied()).isEqualTo(index - 1);
    }

    @Test
    void aThreadThatGetsNoRestHandsEvenSingleFastCommandsToTheLoop() {
        opened();
        nanosPerCommand = 100_000;
        for (int number = 1; number <= 200; number++) {
            commitFast(number, 1);
        }

        assertThat(now).isEqualTo(10_000_000);
        loop.runAll();
        assertThat(applier.applied()).isEqualTo(index);
    }

    @Test
    void theMetricsFollowALoopThatIsTooBusyForItsTimers() {
        opened();
        nanosPerCommand = 600_000_000;
        for (int number = 1; number < 10; number += 2) {
            commit(ContractNode.commands(ContractNode.CLIENT, number, "long"));
            commit(ContractNode.commands(ContractNode.CLIENT, number + 1, "long"));
            loop.runAll();
            assertThat(applier.gauges.metrics()).containsEntry("now", (number + 1) * nanosPerCommand);
        }
    }

    private void commitFast(long first, int count) {
        commit(ContractNode.commands(
                ContractNode.CLIENT, first, Collections.nCopies(count, "fast").toArray(String[]::new)));
    }

    @ParameterizedTest
    @CsvSource({"fast, 8, 8", "fast, 40, 0", "long, 1, 0"})
    void queriesThatWaitForAFastCommandAreAnsweredAtOnceOnlyIfTheyAreFewAndFast(String query, int count, int atOnce) {
        opened();
        nanosPerCommand = 20_000;
        commitFast(1, 20);
        FakeClient client = new FakeClient(ContractNode.CLIENT);
        Backpressure.ClientShare share =
                new Backpressure(Limits.DEFAULTS, new Budget(1_000), new GroupCounters()).enter(client.clientKey());
        for (int id = 1; id <= count; id++) {
            applier.read(
                    index + 1,
                    List.of(new PendingReads.Read(
                            new QueryCaller(client, share),
                            id,
                            Bytes.EMPTY,
                            Bytes.utf8(query),
                            RequestDeadlines.NEVER,
                            Long.MAX_VALUE)));
        }
        loop.runAll();

        commitFast(21, 1);
        assertThat(client.answers()).hasSize(atOnce);
        loop.runAll();
        assertThat(client.answers()).hasSize(count);
    }

    @Test
    void whatOpensASessionOrLetsOneExpireIsExecutedOnTheLoop() {
        commit(ContractNode.open(ContractNode.CLIENT));
        assertThat(applier.applied()).isZero();
        loop.runAll();
        Batch late = Batch.of(index + 1, Long.MAX_VALUE / 2, 0, List.of());
        applier.apply(List.of(LogChain.append(last, 1, late, ContractNode.MAIN)));
        assertThat(applier.applied()).isEqualTo(index);
    }

    /** A state of more than half the heap could not be replaced otherwise. */
    @Test
    void F23_theOldStateIsReleasedBeforeTheNewOneIsLoaded() {
        opened();
        List<Boolean> released = new ArrayList<>();
        applier.swap(
                () -> {
                    machines.forEach(machine -> released.add(Released.is(machine)));
                    throw new IllegalStateException("there is no snapshot");
                },
                () -> {});
        assertThatThrownBy(loop::runAll).hasMessageContaining("there is no snapshot");
        assertThat(released).containsExactly(true);
    }

    private StateMachine machine() {
        StateMachine fresh = new HalfFast();
        machines.add(new WeakReference<>(fresh));
        return fresh;
    }

    private void opened() {
        commit(ContractNode.open(ContractNode.CLIENT));
        loop.runAll();
    }

    private void commit(Bundle bundle) {
        index++;
        LogEntry entry = LogChain.append(last, 1, Batch.of(index, index, 0, List.of(bundle)), ContractNode.MAIN);
        last = entry.hash();
        applier.apply(List.of(entry));
    }

    /** A loop whose thread never wakes by itself. */
    private static final class IdleLoop implements Loop {
        private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            waiting.add(task);
        }

        @Override
        public void executeHereWhenIdle(Runnable task) {
            if (waiting.isEmpty()) {
                task.run();
            } else {
                waiting.add(task);
            }
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            return () -> {};
        }

        private void runAll() {
            while (!waiting.isEmpty()) {
                waiting.remove().run();
            }
        }
    }

    private final class HalfFast implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            now += nanosPerCommand;
            return command.bytes();
        }

        @Override
        public Bytes query(Query query) {
            return query.bytes();
        }

        @Override
        public SortedMap<String, Long> metrics() {
            return new TreeMap<>(Map.of("now", now));
        }

        @Override
        public boolean isFast(Bytes request) {
            return request.equals(Bytes.utf8("fast"));
        }
    }

    static final class Unheard implements ApplyListener {
        @Override
        public void ended(Handover handover, Configuration next) {}

        @Override
        public Effect.RoleChanged role() {
            return new Effect.RoleChanged(Role.FOLLOWER, 1, 0);
        }

        @Override
        public void applied(long upTo, long nextDeadline, List<LogEntry> entries) {}

        @Override
        public void snapshotEnded(Event event) {}

        @Override
        public void failed(Throwable cause) {
            throw new AssertionError(cause);
        }
    }
}
