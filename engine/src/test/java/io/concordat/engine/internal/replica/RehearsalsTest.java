package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.KeyRange;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.FaultyKeyedStore;
import io.concordat.engine.internal.state.store.StoreState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** When commands are rehearsed, what that loads, and that nothing else comes of it. */
@NullMarked
class RehearsalsTest {
    private final ReadingGroup group = new ReadingGroup(true);

    private static String[] commands(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i + "=1").toArray(String[]::new);
    }

    private void slowDown() {
        group.store.nanosPerRead = 500_000;
        group.run(commands("first", 40));
    }

    private List<String> rehearsed(String... batch) {
        group.onReaders.clear();
        group.store.readFromViews.clear();
        group.run(batch);
        group.runReaders();
        return group.onReaders;
    }

    @Test
    void commandsAreRehearsedOnlyWhileReadsAreSlow() {
        group.store.nanosPerRead = 50_000;
        group.run(commands("warm", 100));
        assertThat(rehearsed("a=1", "b=1")).isEmpty();

        slowDown();
        assertThat(rehearsed("a=2", "b=2", "secret=2", "c=2")).containsExactly("open", "b=2", "c=2");
        assertThat(group.store.readFromViews).extracting(Bytes::toUtf8).containsExactly("b", "c");

        group.store.nanosPerRead = 50_000;
        group.run(commands("again", 300));
        group.run(commands("still", 300));
        assertThat(rehearsed("a=3", "b=3")).isEmpty();
        assertThat(group.store.openViews).isZero();
    }

    @Test
    void oneBatchOfCachedReadsDoesNotEndTheRehearsals() {
        slowDown();
        group.store.nanosPerRead = 50_000;
        group.run(commands("cached", 300));

        assertThat(rehearsed("a=1", "b=1")).contains("b=1");
    }

    @Test
    void aRehearsalSeesItsOwnWritesAndNobodyElseDoes() {
        Bytes key = Bytes.utf8("k");
        List<Boolean> seen = new ArrayList<>();
        group.inReader = (request, state) -> {
            if (request.contains("=")) {
                seen.add(state.get(key) != null);
                state.put(key, key);
                seen.add(state.get(key) != null);
            }
        };
        slowDown();
        rehearsed("a=1", "b=1", "c=1");
        group.ask(1, "k");
        group.runReaders();

        assertThat(seen).containsExactly(false, true, false, true);
        assertThat(group.answers()).containsExactly("none");
        assertThat(group.callsOf("apply")).isEqualTo(43);
    }

    @Test
    void anErrorAnEndlessCommandAndABadSectorOnlyDiscardTheReader() {
        group.inReader = (request, state) -> {
            switch (request) {
                case "error=1" -> throw new OutOfMemoryError("planned");
                case "reads=1" -> IntStream.range(0, 100_000).forEach(i -> state.get(Bytes.utf8("r" + i)));
                case "writes=1" -> state.put(Bytes.EMPTY, Bytes.wrap(new byte[2 << 20]));
                case "sector=1" -> state.get(FaultyKeyedStore.DAMAGED);
                default -> {}
            }
        };
        slowDown();

        assertThat(rehearsed("a=1", "error=1", "reads=1", "writes=1", "sector=1"))
                .containsExactly("open", "error=1", "open", "reads=1", "open", "writes=1", "open", "sector=1");
        assertThat(group.store.readFromViews).hasSizeLessThan(2_000);
        assertThat(((StoreState) group.store.state()).failure()).isNull();
        assertThat(group.parts.health.counters.failures.failedCalls()).isZero();
        assertThat(rehearsed("a=2", "b=2")).containsExactly("open", "b=2");
    }

    @Test
    void rehearsalsThatGetNoThreadHoldUpNothingAndPinOneView() {
        slowDown();
        long before = group.applier.applied();
        IntStream.range(0, 20).forEach(i -> group.run("a=" + i, "b=" + i));

        assertThat(group.applier.applied()).isEqualTo(before + 20);
        assertThat(group.store.openViews).isEqualTo(1);
    }

    @Test
    void expiredIdsAreLoadedOnceAndBeforeTheirBatch() {
        group.run(commands("#old", 120));
        List<Bytes> ids = new ArrayList<>();
        group.store.state().scan(KeyRange.prefix(Bytes.fromHex("8072")), (key, value) -> ids.add(key));
        slowDown();
        rehearsed(commands("#early", 3));
        assertThat(group.store.readFromViews).doesNotContainAnyElementsOf(ids);

        group.clusterNanos += ReadingGroup.RETENTION.toNanos();
        rehearsed(commands("#new", 5));

        assertThat(ids).hasSize(120).anyMatch(key -> group.store.state().get(key) != null);
        assertThat(group.store.readFromViews).containsOnlyOnceElementsOf(ids);

        rehearsed(commands("#next", 2));
        assertThat(group.store.readFromViews).doesNotContainAnyElementsOf(ids);
        group.stage.advance(Duration.ofSeconds(1));
        rehearsed(commands("#late", 2));
        assertThat(group.store.readFromViews).as("after a pause").containsAnyElementsOf(ids);
    }
}
