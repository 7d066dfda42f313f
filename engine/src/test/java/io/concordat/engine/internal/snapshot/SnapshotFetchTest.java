package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.concordat.api.DurableStore.Summary;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.StoreRecord;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.engine.internal.snapshot.SnapshotFetch.Context;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.protocol.Event;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member fetches a snapshot from the others and accepts only the right content. */
@Tag("slow")
class SnapshotFetchTest {
    private static final long SECOND = 1_000_000_000L;

    private static final FrozenState CONTENT =
            States.withGroupFacts(50, States.of(1, 30_000, 400)).freeze();

    private final MerkleState state = new MerkleState(CONTENT);
    private final InMemoryFolder mine = new InMemoryFolder();
    private final Map<Integer, Source> sources = new TreeMap<>();
    private Manifest wanted = source(2);
    private final MemoryStore myStore = new MemoryStore();

    /** A member with the snapshot, and how it behaves. */
    private static final class Source {
        private final SnapshotStore store;
        private boolean wrongContent;
        private boolean wrongChunks;
        private boolean silent;
        private long withholdsUntil;
        private long storeDelay;
        private boolean forgedStore;
        private int asked;
        /** The bandwidth of its link; 0 for no limit. */
        private long bytesPerSecond;

        private long busyUntil;
        /** It keeps a frame in transit that never ends. */
        private boolean trickles;
        /** How late its answers are, on a link that is idle meanwhile. */
        private long delay;

        private long bytesSent;

        private Source(SnapshotStore store) {
            this.store = store;
        }
    }

    private Manifest source(int node) {
        try {
            SnapshotStore store = SnapshotStore.open(new InMemoryFolder());
            sources.put(node, new Source(store));
            return States.write(store, 50, state);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** One attempt, in virtual time. */
    private final class Attempt implements Loop, Clock {
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private final PriorityQueue<Alarm> alarms = new PriorityQueue<>((a, b) -> Long.compare(a.at, b.at));
        private final Map<Integer, SnapshotServer> servers = new TreeMap<>();
        private final Function<Context, SnapshotFetch> start;
        private @Nullable SnapshotFetch fetch;
        private SnapshotStore store;
        private long now;
        private long rate = 1L << 40;
        private int pieces;
        private int mostAlarms;
        private int dieAfter = Integer.MAX_VALUE;
        private @Nullable SnapshotMark complete;
        private @Nullable String failure;
        private boolean disproved;

        private record Alarm(long at, Runnable task) {}

        Attempt(SnapshotId id, Integer... from) {
            this(mine, id, from);
        }

        Attempt(SnapshotFolder disk, SnapshotId id, Integer... from) {
            start = context -> {
                store = withStore(disk, myStore, 1);
                return new SnapshotFetch(context, store, id, List.of(from), this::ended);
            };
        }

        Attempt run() {
            fetch = start.apply(
                    new Context("main", this, Runnable::run, this, this::execute, this::ask, rate, this::inTransit));
            fetch.start();
            while (complete == null && failure == null && pieces < dieAfter && now < 1_000 * SECOND) {
                Runnable next = tasks.poll();
                if (next == null) {
                    Alarm alarm = alarms.remove();
                    now = Math.max(now, alarm.at);
                    next = alarm.task;
                }
                next.run();
            }
            return this;
        }

        @Override
        public long monotonicNanos() {
            return now;
        }

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            Alarm alarm = new Alarm(now + delayNanos, task);
            alarms.add(alarm);
            mostAlarms = Math.max(mostAlarms, alarms.size());
            return () -> alarms.remove(alarm);
        }

        private void ask(int node, SnapshotMessage message) {
            Source source = sources.get(node);
            if (source == null || source.silent) {
                return;
            }
            source.asked++;
            if (now < source.withholdsUntil) {
                carry(node, source, new SnapshotMessage.Absent(message.index(), message.manifest(), message.number()));
                return;
            }
            servers.computeIfAbsent(
                            node,
                            n -> new SnapshotServer(
                                    source.store,
                                    Runnable::run,
                                    this,
                                    (to, answer) -> carry(node, source, answer),
                                    queues(rate)))
                    .asked(1, (SnapshotMessage.Ask) message);
        }

        private IntFunction<TransferQueue> queues(long bytesPerSecond) {
            Map<Integer, TransferQueue> byMember = new TreeMap<>();
            return member -> byMember.computeIfAbsent(member, same -> new TransferQueue(this, this, bytesPerSecond));
        }

        private boolean inTransit(int node) {
            Source source = sources.get(node);
            return source != null && (source.trickles || source.busyUntil > now);
        }

        private void carry(int from, Source source, SnapshotMessage answer) {
            long bytes = answer.payload().stream().mapToLong(Bytes::length).sum();
            source.bytesSent += bytes;
            if (source.bytesPerSecond > 0) {
                source.busyUntil = Math.max(now, source.busyUntil) + bytes * SECOND / source.bytesPerSecond;
                schedule(source.busyUntil - now, () -> deliver(from, source, answer));
            } else if (source.delay > 0) {
                schedule(source.delay, () -> deliver(from, source, answer));
            } else {
                tasks.add(() -> deliver(from, source, answer));
            }
        }

        private void deliver(int from, Source source, SnapshotMessage answer) {
            pieces++;
            SnapshotMessage received = answer;
            if (answer instanceof SnapshotMessage.Piece piece
                    && (source.wrongContent || (source.wrongChunks && piece.number() >= 0))) {
                received = new SnapshotMessage.Piece(
                        piece.index(), piece.manifest(), piece.number(), changed(piece.content()));
            }
            if (answer instanceof SnapshotMessage.Piece piece
                    && piece.number() >= wanted.chunks().size()) {
                Bytes content = source.forgedStore ? changed(piece.content()) : piece.content();
                SnapshotMessage ofStore =
                        new SnapshotMessage.Piece(piece.index(), piece.manifest(), piece.number(), content);
                // In the opposite order of the requests, as far as the window allows.
                schedule(source.storeDelay + 1_000 - piece.number(), () -> fetch.received(from, ofStore));
            } else {
                fetch.received(from, received);
            }
        }

        private void ended(Event event) {
            assertThat(store.hasDrafts()).as("a draft is open after %s", event).isFalse();
            if (event instanceof Event.SnapshotReady ready) {
                complete = ready.mark();
            } else if (event instanceof Event.SnapshotFailed failed) {
                disproved = failed.disproved();
                failure = failed.reason();
            }
        }
    }

    private static Bytes changed(Bytes content) {
        byte[] bytes = content.toArray();
        bytes[bytes.length / 2] ^= 1;
        return Bytes.wrap(bytes);
    }

    private static SnapshotStore open(SnapshotFolder folder) {
        try {
            return SnapshotStore.open(folder);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static SnapshotStore withStore(SnapshotFolder folder, MemoryStore store, int node) {
        StoreCheckpoints checkpoints = new StoreCheckpoints(Bytes.wrap(new byte[16]), 0, node);
        checkpoints.findWith(() -> store);
        try {
            return SnapshotStore.open(folder, checkpoints);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Replaces the sources by {@code nodes}, whose snapshot has a durable store. Returns its content. */
    private Bytes durableSources(int bytes, int... nodes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(1).nextBytes(content);
        for (int node : nodes) {
            MemoryStore durable = new MemoryStore();
            SnapshotStore store = withStore(new InMemoryFolder(), durable, node);
            store.checkpoints().open(durable, 0, null);
            durable.value = Bytes.wrap(content);
            state.put(Bytes.wrap(new byte[] {0, 'd'}), StoreRecord.encode(durable.summary()));
            store.checkpoints().save(50, durable.summary());
            sources.put(node, new Source(store));
            wanted = States.write(store, 50, state);
        }
        return Bytes.wrap(content);
    }

    private void mustHaveStore(Attempt attempt, Bytes content) {
        mustHaveIt(attempt);
        assertThat(myStore.saved).hasSize(2);
        assertThat(myStore.saved.lastEntry().getValue().equals(content)).isTrue();
        assertThat(mine.list()).noneMatch(file -> file.startsWith("incoming"));
    }

    @Test
    void aSnapshotThatIsHereAlreadyEndsItsTransferAtOnce() {
        new Attempt(wanted.id(), 2).run();

        Attempt again = new Attempt(wanted.id(), 2).run();

        assertThat(again.complete).isEqualTo(wanted.mark());
        assertThat(again.pieces).isZero();
    }

    @Test
    void aPinEndsWhenItsMemberHasCaughtUpButNotDuringARepair() {
        SnapshotServer server = new SnapshotServer(
                sources.get(2).store, Runnable::run, new Attempt(wanted.id()), (to, answer) -> {}, node -> null);
        server.reported(3, 70, 50);
        server.reported(4, 70, 50);
        server.disconnected(4);
        for (int member : List.of(1, 3, 4)) {
            server.piece(member, 50, wanted.id().manifest(), 0);
        }

        assertThat(server.reported(1, 55, 60))
                .as("it needs the log before the newest snapshot")
                .isFalse();
        assertThat(server.reported(1, 60, 60)).isTrue();
        assertThat(server.reported(4, 60, 60)).isTrue();
        assertThat(server.reported(3, 80, 60)).isFalse();
        assertThat(server.pinned()).containsExactly(wanted.id());
    }

    @Test
    void aDurableStoreFollowsTheChunks() throws IOException {
        Bytes content = durableSources((9 << 20) + 1, 2);
        mustHaveStore(new Attempt(wanted.id(), 2).run(), content);
    }

    @Test
    void aTransferIntoTheStoreOfAnotherMemberIsNotRepeatedAtOnce() throws IOException {
        durableSources(100, 2);
        myStore.save("of-another-member-0");

        for (int i = 0; i < 2; i++) {
            Attempt attempt = new Attempt(wanted.id(), 2).run();

            assertThat(attempt.failure).contains("the durable store belongs to");
            assertThat(attempt.now).isGreaterThanOrEqualTo(3 * SECOND);
        }
    }

    @Test
    void aForgedStoreIsDeletedAndAnotherMemberIsAsked() throws IOException {
        Bytes content = durableSources(2 << 20, 2, 3);
        sources.get(2).forgedStore = true;
        assertThat(new Attempt(wanted.id(), 2).run().failure).contains("from node 2", "members have agreed on");
        assertThat(myStore.saved).hasSize(1);
        assertThat(open(mine).manifests()).isEmpty();

        mustHaveStore(new Attempt(wanted.id(), 2, 3).run(), content);
        assertThat(myStore.received).isEqualTo(3);
    }

    @Test
    void aCheckpointThatACrashLeftUncheckedIsFetchedAgain() throws IOException {
        Bytes content = durableSources(100, 2);
        String name = withStore(mine, myStore, 1).checkpoints().name(50, wanted.store());
        myStore.save(name.substring(0, name.indexOf("-00000")) + "-0");
        myStore.saved.put(name, Bytes.utf8("forged"));
        mustHaveStore(new Attempt(wanted.id(), 2).run(), content);
    }

    @Test
    void aLateRequestDoesNotReadACheckpointThatIsBeingDeleted() throws IOException {
        StoreCheckpoints checkpoints = withStore(mine, myStore, 1).checkpoints();
        checkpoints.open(myStore, 0, null);
        myStore.value = Bytes.utf8("content");
        Summary state = myStore.summary();
        checkpoints.save(50, state);
        checkpoints.save(60, state);
        myStore.whileDeleting = () -> assertThat(catchThrowable(() -> checkpoints.piece(2, 50, state, 0)))
                .isInstanceOf(IOException.class);

        checkpoints.keepOnly(Set.of());

        assertThat(myStore.saved).doesNotContainKey(checkpoints.name(50, state));
        assertThat(myStore.streams).isZero();
    }

    @Test
    void aMemberThatSendsItsStoreJustInTimeIsLeftForAnother() throws IOException {
        Bytes content = durableSources(9 << 20, 2, 3);
        sources.get(2).storeDelay = 14 * SECOND;
        sources.get(3).silent = true;
        Attempt attempt = new Attempt(wanted.id(), 2, 3);
        attempt.schedule(10 * SECOND, () -> sources.get(3).silent = false);
        mustHaveStore(attempt.run(), content);
        assertThat(attempt.now).as("before its second window arrives").isLessThan(28 * SECOND);
    }

    @Test
    void aManifestThatNamesAnotherStoreThanItsStateIsDisproved() throws IOException {
        durableSources(100, 2);
        Manifest m = wanted;
        Summary other = new Summary(Hash.ZERO, 100);
        wanted = new Manifest(50, m.term(), m.hash(), m.membership(), 0, m.pace(), m.keyed(), null, m.chunks(), other);
        sources.get(2).store.draft().publish(wanted);

        assertThat(new Attempt(wanted.id(), 2).run().disproved).isTrue();
        assertThat(myStore.received).isZero();
    }

    @Test
    void aRestoreLeavesTheStoreForTheFirstStart() throws IOException {
        Bytes content = durableSources((2 << 20) + 1, 2);
        SnapshotServer server = new SnapshotServer(
                sources.get(2).store,
                Runnable::run,
                new Attempt(wanted.id()),
                (to, message) -> {},
                member -> fail("a backup does not wait"));
        ForeignSnapshot.Chunks backup =
                number -> server.piece(-1, 50, wanted.id().manifest(), number);
        FrozenGroup saved = assertDoesNotThrow(() -> new ForeignSnapshot(wanted.id(), wanted.encode(), backup).load());
        assertThat(States.write(open(mine), 50, state, saved.own())).isEqualTo(wanted);

        for (int start = 0; start < 2; start++) {
            LoadedSnapshot.load(withStore(mine, myStore, 1), wanted);
        }

        assertThat(myStore.received).isEqualTo(1);
        assertThat(myStore.saved.lastEntry().getValue().equals(content)).isTrue();
        assertThat(mine.list()).noneMatch(file -> file.startsWith("restored"));
    }

    @Test
    void aBackupContinuesWhileLaterOnesReadTheSameStore() throws IOException {
        int pieces = 8;
        Bytes content = durableSources(pieces << 20, 2);
        SnapshotId id = wanted.id();
        SnapshotServer server = new SnapshotServer(
                sources.get(2).store,
                Runnable::run,
                new Attempt(id),
                (to, message) -> {},
                member -> fail("a backup does not wait"));

        for (int step = 0; step < pieces + 6; step++) {
            for (int began : new int[] {0, 6, 6}) {
                int piece = step - began;
                if (piece >= 0 && piece < pieces) {
                    Bytes read = server.pieceOfBackup(id, id.chunks() + piece);
                    assertThat(content.slice(piece << 20, 1 << 20).equals(read))
                            .as("piece %d of the backup that began at step %d", piece, began)
                            .isTrue();
                }
            }
        }
    }

    private void mustHaveIt(Attempt attempt) {
        assertThat(attempt.failure).isNull();
        assertThat(attempt.complete).isNotNull();
        try {
            SnapshotStore store = open(mine);
            Manifest manifest = store.manifest(attempt.complete.id());
            assertThat(LoadedSnapshot.load(store, manifest).state().root()).isEqualTo(state.root());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void itComesFromOneSource() {
        mustHaveIt(new Attempt(wanted.id(), 2).run());
    }

    @Test
    void severalSourcesShareTheWork() {
        source(3);
        source(4);
        mustHaveIt(new Attempt(wanted.id(), 2, 3, 4).run());
        assertThat(sources.values()).allMatch(s -> s.asked >= 2);
    }

    @Test
    void R66_aMemberThatSentWrongContentIsNotAskedAgain() {
        source(3);
        sources.get(2).wrongContent = true;
        mustHaveIt(new Attempt(wanted.id(), 2, 3).run());
        assertThat(sources.get(2).asked).isLessThanOrEqualTo(2);
    }

    @Test
    void R66_aChunkOfAnotherHashIsFetchedFromAnotherMember() {
        source(3);
        sources.get(2).wrongChunks = true;
        mustHaveIt(new Attempt(wanted.id(), 2, 3).run());
    }

    @Test
    void aSilentSourceIsReplaced() {
        source(3);
        sources.get(2).silent = true;
        Attempt attempt = new Attempt(wanted.id(), 2, 3).run();
        mustHaveIt(attempt);
        assertThat(attempt.now).isLessThan(20 * SECOND);
    }

    @Test
    void overThinLinksEachChunkIsSentOnce() {
        source(3);
        sources.values().forEach(source -> source.bytesPerSecond = 40_000);

        mustHaveIt(new Attempt(wanted.id(), 2, 3).run());

        assertThat(sources.get(2).asked + sources.get(3).asked)
                .isEqualTo(wanted.chunks().size() + 1);
    }

    @Test
    void overAThinLinkADurableStoreIsSentOnce() throws IOException {
        Bytes content = durableSources(8 << 20, 2, 3);
        sources.values().forEach(source -> source.bytesPerSecond = 125_000);

        mustHaveStore(new Attempt(wanted.id(), 2, 3).run(), content);

        assertThat(sources.get(2).bytesSent + sources.get(3).bytesSent)
                .isLessThan(wanted.chunks().stream()
                                .mapToLong(Manifest.Chunk::length)
                                .sum()
                        + (9 << 20));
    }

    @Test
    void aChunkIsKeptAlthoughAnotherMemberWasAskedForItSince() {
        source(3);
        sources.get(2).delay = 4 * SECOND;
        sources.get(3).silent = true;

        Attempt attempt = new Attempt(wanted.id(), 2, 3).run();

        mustHaveIt(attempt);
        assertThat(attempt.pieces).isLessThan(2 * wanted.chunks().size());
    }

    @Test
    void aMemberThatTricklesBytesIsReplacedAfterSixteenTimeouts() {
        source(3);
        sources.get(2).silent = true;
        sources.get(2).trickles = true;

        Attempt attempt = new Attempt(wanted.id(), 2, 3).run();

        mustHaveIt(attempt);
        assertThat(attempt.now).isBetween(40 * SECOND, 50 * SECOND);
    }

    @Test
    void whoDoesNotHaveItSaysSo() {
        sources.put(3, new Source(open(new InMemoryFolder())));
        mustHaveIt(new Attempt(wanted.id(), 3, 2).run());
    }

    @Test
    void aMemberThatWithheldTheSnapshotIsAskedAgainWhileTheOtherIsDown() {
        sources.get(2).withholdsUntil = 5 * SECOND;

        Attempt attempt = new Attempt(wanted.id(), 2, 3).run();

        mustHaveIt(attempt);
        assertThat(attempt.now).isLessThan(8 * SECOND);
        assertThat(sources.get(2).asked).isLessThan(wanted.chunks().size() + 7);
    }

    @Test
    void aTransferFailsWhenNoMemberHasTheSnapshot() {
        sources.put(3, new Source(open(new InMemoryFolder())));
        assertThat(new Attempt(wanted.id(), 3).run().failure).isEqualTo("no member has it");
    }

    @Test
    void silenceEverywhereEndsInAFailureNotInWaiting() {
        sources.get(2).silent = true;
        assertThat(new Attempt(wanted.id(), 2).run().failure).contains("no progress");
    }

    @Test
    void aTransferContinuesAfterAPowerCut() {
        int chunks = wanted.chunks().size();
        assertThat(chunks).isGreaterThan(6);
        Attempt first = new Attempt(wanted.id(), 2);
        first.dieAfter = 5;
        first.run();
        assertThat(first.complete).isNull();
        mine.cut(new SeededRandom(3));
        sources.get(2).asked = 0;

        mustHaveIt(new Attempt(wanted.id(), 2).run());

        assertThat(sources.get(2).asked).isLessThan(chunks);
    }

    @Test
    void F22_aTransferWaitsForRoomOnTheDisk() {
        CutFolder disk = new CutFolder(mine, Long.MAX_VALUE);
        disk.room(3 << 20);
        Attempt attempt = new Attempt(disk, wanted.id(), 2);
        attempt.schedule(10 * SECOND, () -> disk.room(Long.MAX_VALUE));
        mustHaveIt(attempt.run());
        assertThat(attempt.now).isGreaterThan(10 * SECOND);
        assertThat(sources.get(2).asked).isLessThan(4 * wanted.chunks().size());
    }

    @Test
    void whatIsHereAlreadyIsNotFetched() {
        new Attempt(wanted.id(), 2).run();
        sources.get(2).asked = 0;
        mustHaveIt(new Attempt(wanted.id(), 2).run());
        assertThat(sources.get(2).asked).isZero();
    }

    @Test
    void itKeepsToItsRate() {
        Attempt attempt = new Attempt(wanted.id(), 2);
        attempt.rate = 1 << 20;
        mustHaveIt(attempt.run());
        assertThat(attempt.now).isGreaterThan(wanted.bytes() / (1 << 20) * SECOND * 8 / 10);
        assertThat(sources.get(2).asked).as("no request was dropped").isEqualTo(attempt.pieces);
    }

    @Test
    void aMemberThatAsksTooFastGetsNoMoreThanTheRate() {
        Attempt clock = new Attempt(wanted.id(), 2);
        long[] sent = new long[4];
        SnapshotServer server = new SnapshotServer(
                sources.get(2).store,
                Runnable::run,
                clock,
                (to, answer) ->
                        sent[to] += ((SnapshotMessage.Piece) answer).content().length(),
                clock.queues(1 << 20));
        SnapshotMessage.Ask ask = new SnapshotMessage.Ask(50, wanted.id().manifest(), 0);
        for (; clock.now < 4 * SECOND; clock.now += SECOND / 100) {
            server.asked(1, ask);
        }
        server.asked(3, ask);
        assertThat(sent[1]).as("a burst of 8 MiB, then 1 MiB a second").isBetween(11L << 20, 13L << 20);
        assertThat(sent[3]).isPositive();
    }

    @Test
    void aSlowTransferWaitsWithOneTimerAndIsNotGivenUp() {
        Attempt attempt = new Attempt(wanted.id(), 2);
        attempt.rate = 20 << 10;
        mustHaveIt(attempt.run());
        assertThat(attempt.mostAlarms).isLessThan(5);
    }

    @Test
    void anAnnouncementThatContradictsItsManifestIsRefused() {
        SnapshotId id = wanted.id();
        SnapshotId other =
                new SnapshotId(id.index(), id.term() + 1, id.hash(), id.root(), id.manifest(), id.bytes(), id.chunks());
        assertThat(new Attempt(other, 2).run().failure).contains("contradicts");
    }

    @Test
    void P51_whatAManifestSaysBesideItsStateIsWhatTheStateSays() throws IOException {
        SnapshotStore faulty = open(new InMemoryFolder());
        sources.put(5, new Source(faulty));
        Manifest wrong = States.write(faulty, 51, state);
        Attempt attempt = new Attempt(wrong.id(), 5).run();
        assertThat(attempt.failure).contains("claimed to be at 51");
        assertThat(attempt.disproved).isTrue();
        assertThat(new Attempt(wanted.id(), 3).run().disproved).isFalse();
    }

    @Test
    void theSizeOfAStateIsThatOfItsSnapshot() {
        assertThat(state.freeze().bytes()).isEqualTo(wanted.bytes());
    }
}
