package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.GroupMachine.Applied;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.text.internal.Thrown;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mistake in any method of a state machine neither stops its replica nor makes it differ from the others. */
class FaultyMachineTest {
    private static final long TTL = 3_600_000_000_000L;
    private static final List<String> METHODS = List.of(
            "supplier", "open", "apply", "query", "expire", "nextDeadline", "sessionEnded", "isFast", "metrics");

    private final TestGroup log = new TestGroup();
    private final TestClient client = TestGroup.client("a");
    private final Map<String, Consumer<Notes>> mistakes = new TreeMap<>();
    private final SortedMap<String, Long> figures = new TreeMap<>(Comparator.nullsFirst(Comparator.naturalOrder()));
    private final MachineCalls calls = new MachineCalls("notes");
    private GroupMachine replica;
    private Notes newest;
    private long next = 1;

    /** "k=v" stores a value, "k" removes it, "boom" throws. The value of "due" is the deadline. */
    private final class Notes implements StateMachine {
        private final TreeSet<String> derived = new TreeSet<>();
        private StateMap<String> map;
        private Command kept;

        private void in(String method) {
            mistakes.getOrDefault(method, notes -> {}).accept(this);
        }

        @Override
        public void open(KeyedState state) {
            map = new StateMap<>(state, "m", Codec.UTF8);
            in("open");
            map.forEach("", (key, value) -> derived.add(key));
        }

        @Override
        public Bytes apply(Command command) {
            kept = command;
            String[] words = command.bytes().toUtf8().split("=", -1);
            if (words[0].equals("boom")) {
                throw new IllegalStateException("planned");
            } else if (words.length == 1) {
                map.remove(words[0]);
            } else {
                map.put(words[0], words[1]);
            }
            command.emit(command.session(), command.bytes());
            in("apply");
            return words[0].equals("big") ? Bytes.wrap(new byte[(1 << 20) + 1]) : Bytes.utf8("ok");
        }

        @Override
        public Bytes query(Query query) {
            in("query");
            String value = map.get(query.bytes().toUtf8());
            return value == null ? null : Bytes.utf8(value);
        }

        @Override
        public long nextDeadline() {
            in("nextDeadline");
            return Long.parseLong(map.getOrDefault("due", Long.toString(Long.MAX_VALUE)));
        }

        @Override
        public void expire(Expiry due) {
            map.remove("due");
            in("expire");
        }

        @Override
        public void sessionEnded(Bytes session, Expiry at) {
            in("sessionEnded");
        }

        @Override
        public boolean isFast(Bytes request) {
            in("isFast");
            return true;
        }

        @Override
        public SortedMap<String, Long> metrics() {
            in("metrics");
            return figures;
        }

        @Override
        public Frozen freeze() {
            in("freeze");
            return mistakes.containsKey("writeTo") ? out -> in("writeTo") : null;
        }
    }

    private static final class Unprintable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new Unprintable();
        }
    }

    private StateMachine supply() {
        newest = new Notes();
        newest.in("supplier");
        return newest;
    }

    private void start() {
        MachineSource source = new MachineSource(this::supply, calls, false);
        replica = GroupMachine.empty(OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN), source);
        replica.apply(LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS));
        batch(client.open(TTL));
    }

    private GroupMachine restored(boolean newRules) throws MalformedException {
        MerkleState copy = new MerkleState();
        replica.freeze().view().scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            copy.put(key, value);
            return true;
        });
        MachineSource source = new MachineSource(this::supply, calls, newRules);
        return new GroupMachine(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN), source, copy);
    }

    private Applied batch(Bundle... bundles) {
        return replica.apply(log.entry(10, bundles));
    }

    private Bundle commands(String... commands) {
        next += commands.length;
        return client.commands(next - commands.length, commands);
    }

    private static String results(Applied applied) {
        return applied.results().stream().map(TestGroup::describe).collect(Collectors.joining(" "));
    }

    private String run(String... commands) {
        return results(batch(commands(commands)));
    }

    private String read(String key) {
        BundleResult result = batch(client.query(key)).results().get(0);
        return result.error() == null
                ? result.results().toUtf8()
                : result.error().name();
    }

    @SuppressWarnings("unchecked") // throws a checked exception undeclared, as Kotlin and Lombok do
    private static <T extends Throwable> void sneak(Throwable thrown) throws T {
        throw (T) thrown;
    }

    static Stream<Named<Throwable>> thrown() {
        return Stream.of(
                        new IllegalStateException("x".repeat(1 << 20)),
                        new AssertionError(),
                        new IOException(),
                        new InterruptedException(),
                        new CancellationException(),
                        new Error("not implemented"),
                        new Throwable(),
                        new Unprintable(),
                        new RuntimeException("wrapped", new Unprintable()))
                .map(e -> Named.of(e.getClass().getSimpleName(), e));
    }

    @ParameterizedTest
    @MethodSource("thrown")
    void whateverAMethodThrowsTheGroupContinues(Throwable thrown) {
        start();
        for (String method : METHODS) {
            assertThat(run("k=before", "due=1")).isEqualTo("ok ok");
            mistakes.put(method, notes -> {
                Thread.currentThread().interrupt();
                sneak(thrown);
            });
            boolean inApply = method.equals("apply");
            assertThat(run("boom", "k=after")).as(method).isEqualTo(inApply ? "FAILED FAILED" : "FAILED ok");
            assertThat(read("k")).isEqualTo(method.equals("query") ? "INTERNAL" : inApply ? "before" : "after");
            TestClient other = TestGroup.client(method);
            assertThat(results(batch(other.open(TTL), other.close()))).isBlank();
            assertThat(replica.isFast(Bytes.EMPTY)).isEqualTo(!method.equals("isFast"));
            assertThat(replica.metrics()).isEmpty();
            assertThat(Thread.interrupted()).isFalse();
            mistakes.clear();
        }
        assertThat(Thrown.printable(thrown)).hasNoCause().asString().hasSizeLessThan(2_000);
    }

    @Test
    void anErrorOfThisJvmStopsTheReplicaOnlyWhereItCouldChangeTheState() {
        start();
        for (Error error : List.of(new NoClassDefFoundError("Missing"), new OutOfMemoryError("planned"))) {
            List.of("query", "isFast", "metrics", "writeTo").forEach(m -> mistakes.put(m, notes -> sneak(error)));
            assertThat(run("k=v")).isEqualTo("ok");
            assertThat(read("k")).isEqualTo("INTERNAL");
            assertThat(replica.isFast(Bytes.EMPTY)).isFalse();
            assertThat(replica.metrics()).isEmpty();
            assertThatThrownBy(replica.freeze().guardedBy(calls)::root).isInstanceOf(UncheckedIOException.class);
        }
        mistakes.clear();
        mistakes.put("apply", notes -> sneak(new NoClassDefFoundError("Missing")));
        assertThatThrownBy(() -> run("k=w")).isInstanceOf(NoClassDefFoundError.class);
    }

    @Test
    void aQueryThatReturnsNullIsAnErrorOfItsCaller() {
        start();
        assertThat(read("absent")).isEqualTo("INTERNAL");
        assertThatThrownBy(() -> replica.query(Bytes.utf8("absent"))).hasMessageContaining("not return null");
        assertThat(run("k=v")).isEqualTo("ok");
    }

    @Test
    void aCommandThatLeavesTheDeadlineThrowingFailsAloneAndIsUndone() throws MalformedException {
        start();
        Applied applied = batch(commands("due=50", "due=tomorrow", "k=v"));
        assertThat(results(applied)).isEqualTo("ok FAILED ok");
        assertThat(applied.events().get(0).events()).containsExactly(Bytes.utf8("due=50"), Bytes.utf8("k=v"));
        assertThat(replica.nextTimer()).isEqualTo(50);
        assertThat(restored(false).fingerprint()).isEqualTo(replica.fingerprint());
    }

    @Test
    void aDeadlineThatItsBatchRepairsKeepsTheResultsOfStoredLogs() {
        start();
        assertThat(run("due=tomorrow", "due=50")).isEqualTo("ok ok");
    }

    @Test
    void resultsThatHaveLeftAreNeitherChangedNorRepeatedWhenTheirBatchRunsAgain() {
        start();
        TestClient other = TestGroup.client("b");
        batch(other.open(TTL));
        Bundle early = other.commands(1, "due=soon", "due=50", "big=1");
        assertThat(results(batch(early, commands("due=never", "k=v")))).isEqualTo("ok ok big FAILED ok");
        assertThat(results(batch(early))).isEqualTo("ok ok big");
    }

    @Test
    void aMachineThatCannotBeRolledBackHasNoTimerWhileItsDeadlineThrows() {
        mistakes.put("writeTo", notes -> {});
        start();
        assertThat(run("due=tomorrow")).isEqualTo("ok");
        assertThat(replica.nextTimer()).isEqualTo(Long.MAX_VALUE);
        assertThat(run("due=50")).isEqualTo("ok");
        assertThat(replica.nextTimer()).isEqualTo(50);
    }

    @ParameterizedTest
    @ValueSource(strings = {"if absent", "always", "and read back", "until it is there"})
    void firstValuesOfOpenAreStoredInANewGroupButNotAgainOnASnapshot(String how) throws MalformedException {
        mistakes.put("open", notes -> {
            do {
                if (how.equals("always") || notes.map.get("coupon") == null) {
                    notes.map.put("coupon", "unused");
                }
            } while (how.startsWith("until") && notes.map.get("coupon") == null);
            if (how.equals("and read back")) {
                assertThat(notes.map.get("coupon")).isNotNull();
            }
        });
        start();
        assertThat(read("coupon")).isEqualTo("unused");
        run("coupon");
        assertThat(restored(false).freeze().root()).isEqualTo(replica.freeze().root());
        if (how.equals("if absent") || how.equals("always")) {
            assertThat(newest.derived).isEmpty();
        }
    }

    @Test
    void writesOfOpenAreKeptWhereAllReplicasMakeThem() throws MalformedException {
        start();
        mistakes.put("open", notes -> notes.map.put("added", "yes"));
        assertThat(restored(true).query(Bytes.utf8("added"))).isEqualTo(Bytes.utf8("yes"));
        run("boom");
        assertThat(read("added")).isEqualTo("yes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"query", "metrics", "isFast", "freeze", "writeTo"})
    void aCallOnOneReplicaCanNeitherWriteNorEmit(String method) {
        start();
        run("k=v");
        TreeSet<String> refused = new TreeSet<>();
        mistakes.put(method, notes -> {
            assertThatThrownBy(() -> notes.map.put("k", "w")).hasMessageContaining(method);
            assertThatThrownBy(() -> notes.kept.emit(client.session(), Bytes.EMPTY))
                    .hasMessageContaining(method);
            refused.add(method);
        });
        replica.metrics();
        replica.isFast(Bytes.EMPTY);
        replica.freeze().guardedBy(calls).root();
        assertThat(read("k")).isEqualTo("v");
        assertThat(refused).containsExactly(method);
        assertThat(batch(commands("x=y")).events().get(0).events()).containsExactly(Bytes.utf8("x=y"));
    }

    @Test
    void askingForTheDeadlineBetweenBatchesChangesNothing() throws MalformedException {
        mistakes.put("nextDeadline", notes -> notes.map.put("asked", notes.map.getOrDefault("asked", "") + "x"));
        start();
        run("due=50");
        GroupMachine other = restored(false);
        assertThat(other.nextTimer()).isEqualTo(50);
        assertThat(other.freeze().root()).isEqualTo(replica.freeze().root());
    }

    private static CompletableFuture<Void> onAnotherThread(Runnable task) {
        return CompletableFuture.runAsync(task, work -> new Thread(work, "background").start());
    }

    @Test
    void anotherThreadWritesOnlyWhileACommandWaitsForIt() {
        start();
        assertThatThrownBy(onAnotherThread(() -> newest.map.put("k", "v"))::join)
                .hasMessageContaining("on thread background");
        mistakes.put("apply", notes -> onAnotherThread(() -> notes.map.put("k", "awaited"))
                .join());
        assertThat(run("x=y")).isEqualTo("ok");
        assertThat(read("k")).isEqualTo("awaited");
    }

    @Test
    void aCallThatTheClosingNodeInterruptsGetsNoResult() {
        start();
        mistakes.put("apply", notes -> {
            calls.cancel();
            sneak(new InterruptedException());
        });
        assertThatThrownBy(() -> run("k=v")).isInstanceOf(CancellationException.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void figuresAreCopiedWithoutNullsAndWithinBounds() {
        start();
        figures.put(null, 1L);
        figures.put("a", null);
        figures.put("b".repeat(1 << 20), 1L);
        figures.put("c", 3L);
        SortedMap<String, Long> copy = replica.metrics();
        for (long i = 0; i < 2_000; i++) {
            figures.put("d" + i, i);
        }
        assertThat(copy).isEqualTo(Map.of("c", 3L));
        assertThat(replica.metrics()).hasSize(1_000);
    }
}
