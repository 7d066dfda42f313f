package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.api.StateTimers;
import io.concordat.api.TypedStateMachine;
import io.concordat.engine.internal.execution.diagnosis.EarlierCommands;
import io.concordat.raft.RaftFactory;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** What a user reads when the mistake is in the state machine. */
@Tag("slow")
class MachineMistakesTest {
    private static final Codec.Pair<String, String> CODEC = new Codec.Pair<>(Codec.UTF8, Codec.UTF8);

    /** Holds a seat for 100 ms. A reply has the time and whether the seat was held. */
    @SuppressWarnings("NullAway.Init")
    private static final class Seat extends TypedStateMachine<String, String> {
        private final BiConsumer<String, StateMap<String>> mistake;
        private StateMap<String> notes;

        Seat(BiConsumer<String, StateMap<String>> mistake) {
            super(CODEC);
            this.mistake = mistake;
        }

        @Override
        public void open(KeyedState state) {
            notes = new StateMap<>(state, "notes", Codec.UTF8);
            mistake.accept("open", notes);
        }

        @Override
        protected String execute(String command, Command context) {
            mistake.accept("apply", notes);
            boolean held = notes.get("until") != null;
            if (!held) {
                notes.put("until", Long.toString(context.clusterNanos() + 100_000_000));
            }
            return context.clusterNanos() + " " + held;
        }

        @Override
        protected String answer(String query, Query context) {
            mistake.accept("query", notes);
            return Long.toString(context.clusterNanos());
        }

        @Override
        public long nextDeadline() {
            String until = notes.get("until");
            if (until == null) {
                return Long.MAX_VALUE;
            }
            mistake.accept("nextDeadline", notes);
            return Long.parseLong(until);
        }

        @Override
        public void expire(Expiry due) {
            mistake.accept("expire", notes);
            notes.remove("until");
        }
    }

    private static Simulation simulation(Supplier<StateMachine> machine, Workload.Check<String, String> check) {
        return Simulation.of(new RaftFactory())
                .faults("none")
                .clients(1)
                .time(Duration.ofSeconds(2))
                .workload(Workload.typed(machine, CODEC, random -> "hold A1", random -> "who has A1", () -> check));
    }

    private static String report(String method, Consumer<StateMap<String>> mistake) {
        Supplier<StateMachine> machine = () -> new Seat((called, notes) -> {
            if (called.equals(method)) {
                mistake.accept(notes);
            }
        });
        return simulation(machine, (command, reply) -> {})
                .run(1)
                .violations()
                .get(0)
                .message();
    }

    @Test
    void anExceptionIsNamedWithItsRequestAndItsPlace() {
        Map.of(
                        "open",
                        "member",
                        "apply",
                        "hold A1",
                        "query",
                        "who has A1",
                        "expire",
                        "member",
                        "nextDeadline",
                        "hold A1")
                .forEach((method, request) -> assertThat(report(method, notes -> {
                            throw new IllegalStateException("no such seat");
                        }))
                        .startsWith(method + "()")
                        .contains(request, "IllegalStateException: no such seat", "MachineMistakesTest.java"));
    }

    @Test
    void theFirstDifferingKeyIsNamedWithItsValues() {
        Map.of("open", "open()", "apply", "hold A1", "expire", "expire()").forEach((method, call) -> {
            AtomicLong clock = new AtomicLong();
            assertThat(report(method, notes -> notes.put("sold-at", "t" + clock.incrementAndGet())))
                    .contains(call)
                    .containsPattern("key 'sold-at' of map 'notes' is 't1' on member \\d, but 't\\d+' on member \\d");
        });
    }

    @Test
    void aFailedCheckShowsTheReplyItsLineAndTheCommandsBeforeIt() {
        Simulation simulation = simulation(() -> new Seat((method, notes) -> {}), (command, reply) -> assertThat(reply)
                .endsWith("false"));
        assertThatThrownBy(() -> simulation.seeds(1, 1).run().orThrow())
                .message()
                .containsPattern("hold A1 -> \\d+ true at index")
                .containsPattern("commands before it.*\n.*hold A1 -> \\d+ false")
                .containsOnlyOnce("commands before it")
                .contains("MachineMistakesTest.java")
                .doesNotContain("its last messages");
    }

    @Test
    @ResourceLock(Resources.SYSTEM_ERR)
    void theFirstQueryThatThrowsIsPrintedAndFailsTheSeedOnlyOnRequest() {
        Supplier<StateMachine> machine = () -> new Seat((method, notes) -> {
            if (method.equals("query") && notes.get("until") != null) {
                throw new IllegalStateException("the holder is secret");
            }
        });
        Simulation simulation = simulation(machine, (command, reply) -> {});
        assertThat(warningsOf(simulation.seeds(1, 2)))
                .containsOnlyOnce("the holder is secret")
                .contains("seed 1", "who has A1", "MachineMistakesTest.java", "failIfQueryThrows(true)");
        assertThat(simulation.failIfQueryThrows(true).run(1).violations().get(0).message())
                .startsWith("query()")
                .contains("who has A1", "the holder is secret", "hold A1 ->");
    }

    private static String warningsOf(Simulation passing) {
        PrintStream original = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream() {
            private final Thread test = Thread.currentThread();

            /** Other tests run at the same time. */
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (Thread.currentThread().equals(test)) {
                    super.write(bytes, offset, length);
                }
            }
        };
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            passing.run().orThrow();
        } finally {
            System.setErr(original);
        }
        // The first test of a JVM also gets the notice that there is no logging backend.
        return printed.toString(StandardCharsets.UTF_8).replaceAll("(?m)^SLF4J.*\\R", "");
    }

    /** Sets two kinds of timers. Version 2 forgets to ask one of them. */
    @SuppressWarnings("NullAway.Init")
    private static final class Reminders extends TypedStateMachine<String, String> {
        private final String version;
        private KeyedState state;
        private StateTimers lapses;

        Reminders(String version) {
            super(CODEC);
            this.version = version;
        }

        @Override
        public String version() {
            return version;
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
            lapses = new StateTimers(state, "lapses");
        }

        @Override
        protected String execute(String command, Command context) {
            new StateTimers(state, "mails").set(command, Long.MAX_VALUE);
            lapses.set(command, Long.MAX_VALUE);
            return "";
        }

        @Override
        protected String answer(String query, Query context) {
            return "";
        }

        @Override
        public long nextDeadline() {
            long mail = new StateTimers(state, "mails").nextDeadline();
            return version.equals("2") ? mail : Math.min(mail, new StateTimers(state, "lapses").nextDeadline());
        }
    }

    @Test
    @ResourceLock(Resources.SYSTEM_ERR)
    void aVersionWithTimersThatNothingAsksFailsTheSimulation() {
        Simulation right = simulation(() -> new Reminders("1"), (command, reply) -> {})
                .time(Duration.ofSeconds(5))
                .seeds(1, 1);
        assertThat(warningsOf(right.faults("all").failIfQueryThrows(true))).isEmpty();
        assertThat(right.faults("none")
                        .upgradeTo(Simulation.onDisk(() -> new Reminders("2")))
                        .run(1)
                        .violations())
                .anyMatch(each -> each.message().contains("does not ask the timers 'lapses'"));
        assertThat(simulation(() -> new Reminders("2"), (command, reply) -> {})
                        .faults("none")
                        .run(1)
                        .violations())
                .anyMatch(each -> each.message().contains("does not ask the timers 'lapses'"));
    }

    @Test
    void reportsShowTheTimersAmongTheCommands() {
        String timerAfterCommand = "hold A1 -> .*\n  expire\\(\\) at cluster time \\d+$";
        AtomicLong grants = new AtomicLong();
        Simulation unawareOfTimers = simulation(() -> new Seat((method, notes) -> {}), (command, reply) -> assertThat(
                        grants.addAndGet(reply.endsWith("false") ? 1 : 0))
                .isOne());
        assertThat(unawareOfTimers.run(1).violations().get(0).message()).containsPattern(timerAfterCommand);

        assertThat(report("apply", notes -> {
                    if (notes.get("until") == null) {
                        notes.put("grant", notes.get("grant") == null ? "first" : "n" + grants.incrementAndGet());
                    }
                }))
                .startsWith("The states first differ")
                .containsPattern(timerAfterCommand);
    }

    @Test
    void manyTimersInARowTakeOneLine() {
        List<Integer> calls = IntStream.range(0, 100).boxed().toList();
        assertThat(EarlierCommands.list(calls, call -> call > 1 && call < 99, call -> "call " + call))
                .endsWith("call 0\n  call 1\n  call 98, the last of 97 calls\n  call 99");
    }

    @Test
    void aDifferenceShowsTheCommandsBeforeIt() {
        AtomicLong clock = new AtomicLong();
        assertThat(report("expire", notes -> notes.put("freed-at", "t" + clock.incrementAndGet())))
                .containsPattern("commands before it.*\n.*hold A1 -> '\\d+ false'");
    }

    private static final class SeatCheck implements Workload.Check<String, String> {
        private long heldUntil;
        private int expiries;
        private int answers;

        @Override
        public void reply(String command, String reply) {
            throw new AssertionError("replyAt takes its place");
        }

        @Override
        public void replyAt(String command, String reply, long clusterNanos) {
            assertThat(reply).isEqualTo(clusterNanos + " " + (heldUntil != 0));
            heldUntil = heldUntil == 0 ? clusterNanos + 100_000_000 : heldUntil;
        }

        @Override
        public void answerAt(String query, String answer, long clusterNanos) {
            assertThat(answer).isEqualTo(Long.toString(clusterNanos));
            answers++;
        }

        @Override
        public void timerRan(long clusterNanos) {
            assertThat(heldUntil).isBetween(1L, clusterNanos);
            heldUntil = 0;
            expiries++;
        }
    }

    @Test
    void aCheckSeesTheTimeAndEachExpiryOnceAlthoughReplicasRestart() {
        SeatCheck check = new SeatCheck();
        SimulationResult result = simulation(() -> new Seat((method, notes) -> {}), check)
                .faults("crash")
                .time(Duration.ofSeconds(8))
                .run(1);
        assertThat(result.violations()).isEmpty();
        assertThat(check.expiries).isGreaterThan(5);
        assertThat(check.answers).isPositive();
    }
}
