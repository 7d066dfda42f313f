package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.api.View;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.execution.UserMachine.ApplyFailedException;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the failures of a machine and of its disk do to a group with a keyed store. */
class KeyedStoreMachineTest {
    private static final Bytes TEXT = Bytes.utf8("text");
    private static final Bytes LARGE = Bytes.wrap(new byte[100_000]);
    private static final KeyRange BY_TEXT = KeyRange.prefix("1").limit(0);

    private final TestClient client = TestGroup.client("a");
    private final FaultyKeyedStore store = new FaultyKeyedStore();
    private LogEntry last = LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS);
    private DurableStore returned = store;
    private GroupMachine group;

    /** Appends each command to a text in the store, and then does what the command says. */
    private final class Appender implements StateMachine {
        private final SortedStateMap<Long, String> constructed = map();
        private SortedStateMap<Long, String> opened;
        private KeyedState heap;

        private SortedStateMap<Long, String> map() {
            return StateMap.sorted(store.state().scoped(TEXT), "m", KeyCodec.LONG, Codec.UTF8);
        }

        @Override
        public DurableStore durableStore() {
            return returned;
        }

        @Override
        public void open(KeyedState state) {
            heap = state;
            opened = map();
        }

        private Bytes text() {
            return Objects.requireNonNullElse(store.state().get(TEXT), Bytes.EMPTY);
        }

        @Override
        public Bytes apply(Command command) {
            store.state().put(TEXT, Bytes.concat(text(), command.bytes()));
            return act(command.bytes());
        }

        @Override
        public Bytes query(Query query) {
            return act(query.bytes());
        }

        private Bytes act(Bytes request) {
            switch (request.toUtf8()) {
                case "throw" -> throw new UncheckedIOException(new IOException("not from the disk"));
                case "heap" -> heap.put(request, LARGE);
                case "store" -> store.state().put(request, LARGE);
                case "damaged" -> store.state().get(FaultyKeyedStore.DAMAGED);
                case "freeze" -> {
                    return onAnotherThread(() -> store.state().freeze().get(TEXT));
                }
                case "helped" -> {
                    return onAnotherThread(() -> act(Bytes.utf8("store")));
                }
                case "constructed" -> constructed.entries(BY_TEXT);
                case "early", "late" -> opened.put(0L, request.toUtf8());
                case "opened" -> opened.entries(BY_TEXT);
                case "created" -> map().entries(BY_TEXT);
                case "caught" -> {
                    try {
                        return store.state().get(FaultyKeyedStore.DAMAGED);
                    } catch (RuntimeException e) {
                        return Bytes.utf8("absent");
                    }
                }
                default -> {}
            }
            return text();
        }

        @Override
        public long nextDeadline() {
            if (text().toUtf8().contains("timer")) {
                throw new IllegalStateException("a broken timer");
            }
            return Long.MAX_VALUE;
        }
    }

    private static Bytes onAnotherThread(Supplier<Bytes> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start())
                .join();
    }

    private void start(int revision) {
        EpochStart settings = EpochStart.PLAIN
                .withRevision(revision)
                .withSettings(Settings.of(Map.of("limits.state-bytes", "64KiB")));
        StoreCheckpoints checkpoints = new StoreCheckpoints(TestGroup.CONTEXT.cluster(), 3, 1);
        group = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, settings),
                new MachineSource(Appender::new, new MachineCalls("test"), false, checkpoints));
        group.apply(last);
        apply(client.open(1_000_000_000L));
    }

    private String run(Bundle bundle) {
        return TestGroup.describe(apply(bundle));
    }

    private BundleResult apply(Bundle bundle) {
        last = LogChain.append(last.hash(), 1, Batch.of(last.index() + 1, 0, 0, List.of(bundle)), TestGroup.CONTEXT);
        return group.apply(last).results().get(0);
    }

    @Test
    void aReaderOpensATypedMapOnItsView() {
        start(8);
        run(client.commands(1, "early"));
        try (View view = store.state().freeze();
                View ofLiveState = KeyedState.readOnly(store.state()).freeze()) {
            assertThat(run(client.commands(2, "late"))).isEqualTo("earlylate");
            for (View frozen : List.of(view, ofLiveState)) {
                KeyedState state = KeyedState.readOnly(frozen).scoped(TEXT);
                SortedStateMap<Long, String> map = StateMap.sorted(state, "m", KeyCodec.LONG, Codec.UTF8);
                state.freeze().close();

                assertThat(map.get(0L)).isEqualTo("early");
                assertThatThrownBy(() -> map.put(1L, "x")).hasMessageContaining("read-only");
                assertThatThrownBy(() -> map.remove(0L)).hasMessageContaining("read-only");
            }
        }
    }

    @Test
    void anExceptionFailsOnlyItsCommand() {
        start(7);
        assertThat(run(client.commands(1, "a", "throw", "b"))).isEqualTo("a FAILED ab");
    }

    @Test
    void aBatchThatIsRepeatedForABrokenTimerWritesOnce() {
        start(7);
        run(client.commands(1, "a"));
        assertThat(run(client.commands(2, "b", "timer", "c"))).isEqualTo("ab FAILED abc");
    }

    @Test
    void theStateLimitCountsTheHeapAlone() {
        start(7);
        assertThat(run(client.commands(1, "store", "heap", "a"))).isEqualTo("store STATE_FULL storea");
    }

    @ParameterizedTest
    @CsvSource({"7, afreeze", "8, a", "9, afreeze"})
    void aThreadThatACommandWaitsForFreezesItsWritesExceptInRevisionEight(int revision, String seen) {
        start(revision);
        run(client.commands(1, "a"));
        assertThat(run(client.commands(2, "freeze"))).isEqualTo(seen);
    }

    @Test
    void aBatchThatAPoolWritesIsSeenByEachOfItsThreads() {
        start(8);
        run(client.commands(1, "a"));
        assertThat(run(client.commands(2, "helped", "freeze"))).isEqualTo("ahelped ahelpedfreeze");
        assertThat(run(client.commands(4, "freeze"))).isEqualTo("ahelpedfreeze");
    }

    /** A restarted member creates in {@code open} the maps that the others have created in commands. */
    @Test
    void aTextBoundFailsWhereverItsMapWasCreated() {
        start(8);
        assertThat(run(client.commands(1, "constructed", "opened", "created"))).isEqualTo("FAILED FAILED FAILED");
    }

    @Test
    void aTextBoundOnAStoreFailsNoCommandAfterRevisionEight() {
        start(9);
        assertThat(run(client.commands(1, "constructed", "opened"))).isEqualTo("constructed constructedopened");
    }

    @Test
    void revisionSixUndoesNothing() {
        start(6);
        assertThat(run(client.commands(1, "heap"))).isEqualTo("heap");
        assertThatThrownBy(() -> run(client.commands(2, "throw"))).isInstanceOf(ApplyFailedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"damaged", "caught"})
    void aFailureOfTheDiskStopsTheReplica(String command) {
        start(7);
        assertThatThrownBy(() -> run(client.commands(1, command)))
                .isInstanceOf(IOError.class)
                .hasMessageContaining("the durable store of group test has failed")
                .hasMessageContaining("bad sector");
    }

    @Test
    void aQueryThatCatchesAFailureOfTheDiskHasNoAnswerAndTheIdleReplicaStops() {
        start(7);
        assertThatThrownBy(() -> group.query(Bytes.utf8("caught"))).hasMessageContaining("bad sector");
        assertThatThrownBy(group::metrics).isInstanceOf(IOError.class);
    }

    @Test
    void writesOutsideACommandAreRefused() {
        start(7);
        assertThatThrownBy(() -> group.query(Bytes.utf8("store"))).hasMessageContaining("outside a command, in query");
        assertThatThrownBy(() -> store.state().put(TEXT, TEXT)).hasMessageContaining("outside a command, on thread");
        assertThat(run(client.commands(1, "a"))).isEqualTo("a");
    }

    private DurableStore wrapper(Class<? extends DurableStore> type, KeyedState state) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        method.getName().equals("state") ? state : method.invoke(store, arguments)));
    }

    @Test
    void aWrapperMustPassOnTheStateItself() {
        returned = wrapper(KeyedStore.class, store.state().scoped(TEXT));
        assertThatThrownBy(() -> start(7)).hasMessageContaining("KeyedStore.state() must return");

        returned = wrapper(KeyedStore.class, store.state());
        start(7);
        assertThat(run(client.commands(1, "a", "throw", "b"))).isEqualTo("a FAILED ab");
    }

    @Test
    void aWriteBehindAWrapperThatHidesTheStateStopsTheReplicaEvenIfItsRefusalIsCaught() {
        returned = wrapper(DurableStore.class, store.state());
        start(7);
        assertThatThrownBy(() -> store.state().put(TEXT, TEXT)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> apply(TestGroup.client("b").open(1_000_000_000L)))
                .hasStackTraceContaining("must implement KeyedStore");
    }
}
