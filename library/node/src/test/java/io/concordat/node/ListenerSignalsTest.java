package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.concordat.Concordat;
import io.concordat.api.Changes;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedChanges;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.node.internal.member.HostedNode;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A listener gets each change, or a signal that it has missed one. */
@Tag("slow")
class ListenerSignalsTest {
    private static final Codec.Pair<String, String> TEXT = new Codec.Pair<>(Codec.UTF8, Codec.UTF8);

    private final List<String> seen = new CopyOnWriteArrayList<>();

    /** Holds a seat until the next batch. */
    private static final class Seat extends TypedStateMachine<String, String> {
        private StateMap<String> map;
        private long expired;

        Seat() {
            super(TEXT);
        }

        @Override
        public void open(KeyedState state) {
            map = new StateMap<>(state, "m", Codec.UTF8);
        }

        @Override
        protected String execute(String command, Command context) {
            map.put("seat", command);
            return "held";
        }

        @Override
        protected String answer(String query, Query context) {
            return query;
        }

        @Override
        public long nextDeadline() {
            return map.get("seat") == null ? Long.MAX_VALUE : 0;
        }

        @Override
        public void expire(Expiry due) {
            if ("published".equals(map.get("seat"))) {
                publishChange(due, "release", "free");
            }
            map.remove("seat");
            expired++;
        }

        @Override
        public SortedMap<String, Long> metrics() {
            return new TreeMap<>(Map.of("expired", expired));
        }
    }

    private final class Replies implements Changes.Listener {
        @Override
        public void applied(Changes changes) {
            try {
                seen.add(
                        changes.changes().isEmpty()
                                ? "nothing"
                                : TypedGroup.reply(changes.changes().get(0), TEXT));
            } catch (MalformedException e) {
                seen.add(e.toString());
            }
        }

        @Override
        public void changedWithoutCommand(long index) {
            seen.add("without command");
        }

        @Override
        public void gap(long index) {
            seen.add("gap " + index);
        }
    }

    private static Changes batch(long index, int bytes) {
        return new Changes(
                index, 0, List.of(new Changes.Change(Bytes.wrap(new byte[bytes]), Bytes.utf8("\0" + index))));
    }

    private void sees(String... calls) {
        eventually("calls of the listener", () -> seen.size() >= calls.length);
        assertThat(seen).containsExactly(calls);
        seen.clear();
    }

    @Test
    void whatATimerChangesReachesListenersAndFiguresOfAnIdleGroup() throws Exception {
        try (Node node = Concordat.inMemory().host("seat", Seat::new).start()) {
            AutoCloseable unused = node.listen("seat", 0, new Replies());
            TypedGroup<String, String> seat = new TypedGroup<>(node.group("seat"), TEXT);
            seat.submit("silent").join();
            sees("held", "without command", "nothing");
            seat.submit("published").join();
            sees("held", "free");
            eventually(
                    "the figure",
                    () -> ((HostedNode) node).metrics().get("seat").getMachineOrDefault("expired", 0) == 2);
        }
    }

    @Test
    void aCacheThatKnowsOnlyGapsReloadsAfterATimerThatHasPublishedNothing() throws Exception {
        try (Node node = Concordat.inMemory().host("seat", Seat::new).start()) {
            TypedGroup<String, String> seat = new TypedGroup<>(node.group("seat"), TEXT);
            AutoCloseable unused = seat.listen(0, new TypedChanges.Listener<>() {
                @Override
                public void applied(TypedChanges<String, String> batch) {
                    batch.changes().forEach(change -> seen.add(change.reply()));
                }

                @Override
                public void gap(long index) {
                    seen.add("reloaded");
                }
            });
            seat.submit("silent").join();
            sees("held", "reloaded");
        }
    }

    @Test
    void aListenerThatThrowsAnErrorAndSetsTheInterruptFlagGetsAGapAndTheNextChanges() {
        ChangeFeed feed = new ChangeFeed(10_000);
        feed.applied(batch(1, 1));
        feed.applied(batch(2, 1));
        AutoCloseable unused = feed.listen(0, new Changes.Listener() {
            @Override
            public void applied(Changes changes) {
                seen.add(changes.index() + " " + Thread.currentThread().isInterrupted());
                Thread.currentThread().interrupt();
                throw new NoClassDefFoundError("planned");
            }

            @Override
            public void gap(long index) {
                seen.add("gap " + index + " " + Thread.currentThread().isInterrupted());
            }
        });
        sees("1 false", "gap 1 false", "2 false", "gap 2 false");
    }

    @Test
    void aListenerThatThrowsAfterItWasClosedGetsNoGap() throws Exception {
        ChangeFeed feed = new ChangeFeed(10_000);
        CompletableFuture<AutoCloseable> handle = new CompletableFuture<>();
        handle.complete(feed.listen(0, new Changes.Listener() {
            @Override
            public void applied(Changes changes) {
                assertThatCode(handle.join()::close).doesNotThrowAnyException();
                seen.add("closed");
                throw new IllegalStateException("interrupted");
            }

            @Override
            public void gap(long index) {
                seen.add("gap");
            }
        }));
        WeakReference<AutoCloseable> subscription = new WeakReference<>(handle.join());
        feed.applied(batch(1, 1));
        eventually("the call", () -> !seen.isEmpty());
        handle.obtrudeValue(null);
        eventually("its thread has let go of it", () -> {
            System.gc();
            return subscription.get() == null;
        });
        sees("closed");
    }

    @Test
    void aReloadThatFailsIsRepeatedBeforeLaterChanges() {
        ChangeFeed feed = new ChangeFeed(10_000);
        feed.restarted(5);
        feed.applied(batch(6, 1));
        AutoCloseable unused = feed.listen(0, new Changes.Listener() {
            @Override
            public void applied(Changes changes) {
                seen.add("applied " + changes.index());
            }

            @Override
            public void gap(long index) {
                seen.add("gap " + index);
                if (seen.size() == 1) {
                    throw new IllegalStateException("no quorum yet");
                }
            }
        });
        sees("gap 5", "gap 5", "applied 6");
        feed.applied(batch(7, 1));
        sees("applied 7");
    }

    @Test
    void aListenerThatCannotTakeAGapEndsThere() {
        ChangeFeed feed = new ChangeFeed(10_000);
        feed.restarted(5);
        feed.applied(batch(6, 1));
        WeakReference<AutoCloseable> subscription = new WeakReference<>(feed.listen(0, changes -> seen.add("called")));
        eventually("the feed has let go of it", () -> {
            System.gc();
            return subscription.get() == null;
        });
        AutoCloseable unused = feed.listen(0, new Replies());
        sees("gap 5", "6");
    }

    @Test
    void groupsShareOneBoundAndTheLargestDropsFirst() {
        ChangeFeed quiet = new ChangeFeed(10_000);
        ChangeFeed earlier = quiet.sibling();
        ChangeFeed later = quiet.sibling();
        quiet.applied(batch(1, 10));
        for (ChangeFeed busy : List.of(earlier, later)) {
            for (int index = 1; index <= 100; index++) {
                busy.applied(batch(index, 2_000));
            }
        }
        for (ChangeFeed busy : List.of(earlier, later)) {
            AutoCloseable unused = busy.listen(0, new Replies());
            sees("gap 98", "99", "100");
        }
        AutoCloseable unused = quiet.listen(0, new Replies());
        sees("1");
    }

    @Test
    void aListenerThatWasAwayDuringARepairGetsAGap() throws Exception {
        ChangeFeed feed = new ChangeFeed(10_000);
        feed.wasRepairedAt(7);
        feed.restarted(5);
        List.of(6, 7, 8, 9).forEach(index -> feed.applied(batch(index, 1)));
        try (AutoCloseable unused = feed.listen(7, new Replies())) {
            sees("gap 7", "8", "9");
        }
        try (AutoCloseable unused = feed.listen(8, new Replies())) {
            sees("9");
        }
    }

    @Test
    void aRepairBehindAListenerGivesAGapAndRepeatsNoBatch() {
        ChangeFeed feed = new ChangeFeed(10_000);
        feed.suspend();
        AutoCloseable unused = feed.listen(7, new Replies());
        feed.resume(5);
        List.of(6, 7, 8).forEach(index -> feed.applied(batch(index, 1)));
        sees("gap 7", "8");
    }
}
