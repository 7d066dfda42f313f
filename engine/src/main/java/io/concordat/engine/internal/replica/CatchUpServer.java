package io.concordat.engine.internal.replica;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.handover.EntrySnapshot;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.order.peers.NodePeers;
import io.concordat.engine.internal.order.peers.PeerOutput;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.TransferQueue;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKey;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark;
import io.concordat.text.internal.Logs;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Serves executed entries and offers snapshots to learners, and to members that have missed the end of an epoch. It
 * reads on the read loop, and is otherwise confined to the group's loop.
 */
public final class CatchUpServer {
    private static final Logger LOG = Logs.of(CatchUpServer.class);

    /** The receiver verifies the signatures of a quorum for each. */
    private static final int CERTIFIED_ENTRIES = 256;

    private static final int ENTRIES = 512;

    /** A distant learner asks for entries some answers ahead of its log, and may still need those before them. */
    private static final int AHEAD = 32 * ENTRIES;

    /** The least average time between the requests of one node. More frequent ones are dropped. */
    private static final long LEAST_COST_NANOS = 1_000_000;

    private static final long BURST_NANOS = 250_000_000;
    private static final long CONTACT_NANOS = 30_000_000_000L;

    private final GroupStorage storage;
    private final GroupLoops loops;
    private final PeerOutput peers;
    private final NodePeers members;
    private final TreeMap<Integer, Long> busyUntil = new TreeMap<>();
    private final TreeMap<Integer, Need> needs = new TreeMap<>();

    /** The learners that had all entries when they last asked, with their last index. They ask again only later. */
    private final TreeMap<Integer, Long> owed = new TreeMap<>();

    private record Need(long after, long at) {}

    /**
     * What the replica can serve now.
     *
     * @param leader with which it can commit, 0 for none
     * @param offers whether others may get the snapshot at an index
     */
    record Served(ReplicaEpoch epoch, long executed, long term, int leader, LongPredicate offers) {}

    public CatchUpServer(GroupStorage storage, GroupLoops loops, PeerOutput peers, NodePeers members) {
        this.storage = storage;
        this.loops = loops;
        this.peers = peers;
        this.members = members;
    }

    public void fetch(int from, long after, Served served) {
        if (isLearner(from, served)) {
            Need last = needs.get(from);
            long has = last == null || after >= served.executed() ? after : Math.max(last.after(), after - AHEAD);
            needs.put(from, new Need(Math.min(has, after), loops.now()));
            if (after >= served.executed()) {
                owed.put(from, after);
            }
        }
        send(from, after, served);
    }

    /** The fingerprints of a learner show how far it really is, also to the voters that it does not ask. */
    public void reported(int from, long executed) {
        needs.computeIfPresent(from, (same, need) -> new Need(Math.max(need.after(), executed), need.at()));
    }

    private static boolean isLearner(int node, Served served) {
        return served.epoch()
                .history()
                .roster()
                .member(node)
                .filter(member -> !member.voter())
                .isPresent();
    }

    public boolean owesEntries() {
        return !owed.isEmpty();
    }

    /** Answers each such learner once more, now that there are entries for it. */
    public void sendOwed(Served served) {
        new TreeMap<>(owed).forEach((learner, after) -> {
            if (after < served.executed()) {
                owed.remove(learner);
                send(learner, after, served);
            }
        });
    }

    private void send(int from, long after, Served served) {
        if (!admits(from)) {
            return;
        }
        if (after >= served.executed()) {
            peers.send(from, new EpochMessage.Entries(served.term(), served.executed(), served.leader(), List.of()));
        } else {
            storage.writer.flush();
            answerInTurn(from, EpochMessage.FetchEntries.class, () -> List.of(entries(after, served)));
        }
    }

    public void askOffers(int from, Served served) {
        long base = served.epoch().boundary().index();
        if (isLearner(from, served) && !served.offers().test(base)) {
            // It waits for the first comparison. If the log were cut meanwhile, it would need a second transfer.
            needs.put(from, new Need(base, loops.now()));
        }
        if (admits(from)) {
            answerInTurn(from, EpochMessage.AskOffers.class, () -> Stream.concat(
                            Stream.of(offers(served)), Stream.ofNullable(laterOffer(served)))
                    .toList());
        }
    }

    /** Reads the answer to only one {@code request} of each kind per node at a time. */
    private void answerInTurn(int to, Class<? extends EpochMessage> request, Supplier<List<EpochMessage>> read) {
        members.peer(to).transfers.add(List.of(this, request), storage.readLoop, () -> {
            List<EpochMessage> answers = read.get();
            return new TransferQueue.Answer(
                    answers.stream().mapToLong(CatchUpServer::bytesOfEntries).sum(),
                    () -> loops.protocol.execute(() -> answers.forEach(answer -> peers.send(to, answer))));
        });
    }

    private static long bytesOfEntries(EpochMessage answer) {
        return answer instanceof EpochMessage.Entries some
                ? some.entries().stream().mapToLong(each -> each.entry().size()).sum()
                : 0;
    }

    private boolean admits(int from) {
        long now = loops.now();
        long ahead = Math.max(0, busyUntil.getOrDefault(from, now) - now);
        if (ahead > BURST_NANOS) {
            return false;
        }
        busyUntil.put(from, now + ahead + LEAST_COST_NANOS);
        return true;
    }

    private EpochMessage entries(long after, Served served) {
        ReplicaEpoch epoch = served.epoch();
        boolean certifies = epoch.setup().protocol().proofs().certifies();
        long firstOfEpoch = epoch.boundary().index() + 1;
        boolean certified = certifies && after >= firstOfEpoch;
        long last = Math.min(served.executed(), storage.log.durable());
        if (certifies && !certified) {
            // The asker may have entered this epoch since. It would take a later entry without its proof for a forgery.
            last = Math.min(last, firstOfEpoch);
        }
        List<EpochMessage.ProvedEntry> found = new ArrayList<>();
        try {
            if (after < last) {
                long to = Math.min(last, after + (certified ? CERTIFIED_ENTRIES : ENTRIES));
                // Half a frame leaves room for the certificates. One batch always fits.
                int bytes = Math.min(epoch.limits().batchBytes(), epoch.limits().peerFrameBytes() / 2);
                TreeMap<Long, Bytes> certificates = new TreeMap<>();
                if (certified) {
                    storage.log
                            .records(RecordKind.CERTIFICATE, after + 1, to, bytes / 2)
                            .forEach(record -> certificates.put(record.key().index(), record.payload()));
                }
                for (LogEntry entry : storage.log.read(after + 1, to, bytes)) {
                    if (entry.size() > epoch.limits().peerFrameBytes()) {
                        break; // an earlier epoch had higher limits; no frame holds it now, so a snapshot is offered
                    }
                    if (!certified || certificates.containsKey(entry.index())) {
                        found.add(new EpochMessage.ProvedEntry(
                                entry, certificates.getOrDefault(entry.index(), Bytes.EMPTY)));
                    }
                }
            }
        } catch (StorageException e) {
            LOG.warn(
                    "group {}: the log entries that another node has asked for cannot be read: {}. Check"
                            + " this node's disk",
                    storage.name,
                    e.getMessage());
        }
        return after < last && found.isEmpty()
                ? offers(served)
                : new EpochMessage.Entries(served.term(), served.executed(), served.leader(), found);
    }

    private EpochMessage offers(Served served) {
        LogTail boundary = served.epoch().boundary();
        Stream<Manifest> newest = storage.store.manifests().stream()
                .filter(each -> each.index() > boundary.index() && each.index() <= served.executed());
        return new EpochMessage.Offers(Stream.concat(Stream.ofNullable(storage.store.base(boundary)), newest)
                .filter(each -> served.offers().test(each.index()))
                .limit(EpochMessage.Offers.MOST)
                .map(Manifest::id)
                .toList());
    }

    /** Null while the base is here, or if this node cannot prove its snapshot. */
    private @Nullable EpochMessage laterOffer(Served served) {
        ReplicaEpoch epoch = served.epoch();
        SnapshotStore store = storage.store;
        if (!EntrySnapshot.mayBeLater(epoch.history())
                || !epoch.votes()
                || (store.base(epoch.boundary()) != null
                        && served.offers().test(epoch.boundary().index()))) {
            return null;
        }
        try {
            RecordKey key = epoch.setup().protocol().proofs().snapshotProof();
            for (RecordOp.Put mark : storage.log.records(RecordKind.SNAPSHOT_MARK, 0, 0, 1)) {
                SnapshotMark marked = LogStart.decode(mark.term(), mark.hash(), mark.payload())
                        .snapshot();
                // The log may have entered the next epoch since the question came.
                if (marked.membership().epoch() == epoch.history().epoch()
                        && store.manifest(marked.id()) != null
                        && served.offers().test(marked.index())) {
                    return new EpochMessage.LaterOffer(epoch.history().epoch(), marked.id(), payload(key));
                }
            }
        } catch (StorageException | MalformedException e) {
            LOG.warn(
                    "group {}: the snapshot that another node has asked for cannot be read: {}. Check this"
                            + " node's disk",
                    storage.name,
                    e.getMessage());
        }
        return null;
    }

    private Bytes payload(@Nullable RecordKey key) throws StorageException {
        List<RecordOp.Put> found =
                key == null ? List.of() : storage.log.records(key.kind(), key.index(), key.index(), 1);
        return found.isEmpty() ? Bytes.EMPTY : found.get(0).payload();
    }

    /** The index after which learners in contact need the log; {@link Long#MAX_VALUE} if there are none. */
    public long neededAfter() {
        if (needs.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long now = loops.now();
        needs.values().removeIf(need -> now - need.at() > CONTACT_NANOS);
        return needs.values().stream().mapToLong(Need::after).min().orElse(Long.MAX_VALUE);
    }
}
