package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Changes;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.api.Subscription;
import io.concordat.api.TypedGroup;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A listener that cannot learn of a change ends, and its subscription says why. */
@Tag("slow")
class ListenerEndsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final List<String> seen = new CopyOnWriteArrayList<>();

    /** Stores each command as a key. A timer removes "brief", and publishes nothing. */
    private static class Keys implements StateMachine {
        private final String failing;
        private StateMap<String> keys;

        Keys(String failing) {
            this.failing = failing;
        }

        @Override
        public void open(KeyedState state) {
            keys = new StateMap<>(state, "keys", Codec.UTF8);
        }

        @Override
        public Bytes apply(Command command) {
            String key = command.bytes().toUtf8();
            if (key.equals(failing)) {
                throw new IllegalStateException("planned");
            }
            keys.put(key, "");
            return Bytes.wrap(new byte[1]);
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        @Override
        public long nextDeadline() {
            return keys.get("brief") == null ? Long.MAX_VALUE : 0;
        }

        @Override
        public void expire(Expiry due) {
            keys.remove("brief");
        }
    }

    /** The engine can neither undo nor see the changes of such a machine. */
    private static final class OwnStructure extends Keys {
        OwnStructure() {
            super("fatal");
        }

        @Override
        public Frozen freeze() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    private void note(Changes batch) {
        batch.changes().forEach(change -> seen.add(change.command().toUtf8()));
    }

    private static void assertEnds(Subscription subscription, String reason) {
        assertThatThrownBy(() -> subscription.ended().get(1, TimeUnit.MINUTES))
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(reason);
    }

    private static void submit(Group group, String key) {
        group.within(LONG).submit(Bytes.utf8(key)).join();
    }

    @Test
    void aLambdaEndsAtAChangeWithoutACommandInAMemberAndInAClient() throws Exception {
        try (Node node = Concordat.inMemory().host("g", () -> new Keys("")).start()) {
            Changes.Listener lambda = batch -> {};
            List<Subscription> all = List.of(
                    node.listen("g", 0, lambda),
                    node.group("g").listen(0, lambda),
                    new TypedGroup<>(node.group("g"), new Codec.Pair<>(Codec.UTF8, Codec.UTF8)).listen(0, batch -> {}),
                    node.listen("g", 0, new Changes.Listener() {
                        @Override
                        public void applied(Changes batch) {
                            lambda.applied(batch);
                        }

                        @Override
                        public void gap(long index) {
                            lambda.gap(index);
                        }
                    }));

            submit(node.group("g"), "brief");

            all.forEach(each -> assertEnds(each, "without a command"));
        }
    }

    @Test
    void aListenerThatNeedsOnlyTheCommandsGoesOnUntilItsNodeCloses() throws Exception {
        Subscription subscription;
        try (Node node = Concordat.inMemory().host("g", () -> new Keys("")).start()) {
            subscription = node.listen("g", 0, new Changes.Listener() {
                @Override
                public void applied(Changes batch) {
                    note(batch);
                }

                @Override
                public void changedWithoutCommand(long index) {
                    seen.add("timer");
                }
            });
            submit(node.group("g"), "brief");
            eventually("the timer", () -> seen.contains("timer"));
            submit(node.group("g"), "next");
            eventually("the next command", () -> seen.contains("next"));
            assertThat(subscription.ended()).isNotDone();
        }
        subscription.ended().get(1, TimeUnit.MINUTES);
    }

    @Test
    void aLambdaThatThrowsEndsWithItsException() throws Exception {
        try (Node node = Concordat.inMemory().host("g", () -> new Keys("bad")).start()) {
            RuntimeException thrown = new IllegalArgumentException("planned");
            Subscription subscription = node.listen("g", 0, batch -> {
                throw thrown;
            });
            submit(node.group("g"), "bad");
            submit(node.group("g"), "good");

            assertEnds(subscription, "has caused an exception");
            assertThatThrownBy(subscription.ended()::join).rootCause().isSameAs(thrown);
        }
    }

    @Test
    void aLambdaOutlivesSessionsThatItsMachineIgnoresButNotItsNode() throws Exception {
        try (TestCluster cluster = TestCluster.raft(1)
                .host("g", OwnStructure::new)
                .allowDifferingStates()
                .start()) {
            Subscription subscription = cluster.node(1).listen("g", 0, this::note);
            submit(cluster.group("g"), "first");
            cluster.advanceTime(Duration.ofHours(1));
            submit(cluster.node(1).group("g"), "second");
            eventually(
                    "both commands",
                    () -> seen.size() == 2 || subscription.ended().isDone());
            assertThat(seen).containsExactly("first", "second");

            var unused = cluster.node(1).group("g").submit(Bytes.utf8("fatal"));

            assertEnds(subscription, "the node has failed");
        }
    }

    @Test
    void aCommandThatFailsAtOneMemberAloneIsAGapBeforeAnyLaterChange() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3)
                .hostPerMember("g", member -> () -> new Keys(member == 3 ? "odd" : "bad"))
                .allowDifferingStates()
                .start()) {
            Subscription odd = cluster.node(3).listen("g", 0, this::note);
            submit(cluster.group("g"), "first");
            eventually("the first command", () -> seen.contains("first"));

            submit(cluster.group("g"), "odd");
            submit(cluster.group("g"), "later");

            assertEnds(odd, "may have been wrong");
            assertThat(seen).containsExactly("first");
        }
    }

    @Test
    void aListenerPassesACommandThatFailsEverywhereAndEndsWithTheRemovalOfItsMember() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(3).host("g", () -> new Keys("bad")).start()) {
            Subscription subscription = cluster.node(3).listen("g", 0, this::note);
            submit(cluster.group("g"), "bad");
            submit(cluster.group("g"), "later");
            eventually("the later command", () -> seen.contains("later"));

            cluster.removeMember(3);

            assertEnds(subscription, "was removed");
        }
    }

    @Test
    void aListenerWaitsOnlyBeforeTheFailuresThatNoQuorumHasConfirmed() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        ChangeFeed feed = new ChangeFeed(10_000, tasks::add);
        Subscription unused = feed.listen(0, batch -> seen.add("" + batch.index()));
        for (long index = 1; index <= 5; index++) {
            if (index % 2 == 0) {
                feed.callFailed(index);
            }
            feed.applied(new Changes(index, 0, List.of(new Changes.Change(Bytes.EMPTY, Bytes.EMPTY))));
        }
        for (int[] confirmedAndSeen : new int[][] {{1, 1}, {3, 3}, {4, 5}}) {
            feed.confirmed(confirmedAndSeen[0]);
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
            assertThat(seen).hasSize(confirmedAndSeen[1]);
        }
    }
}
