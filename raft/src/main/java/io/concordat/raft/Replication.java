package io.concordat.raft;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Hash;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.StepOutput;
import io.concordat.raft.RaftMessage.AppendEntries;
import io.concordat.raft.RaftMessage.InstallSnapshot;
import io.concordat.raft.RaftMessage.Position;
import io.concordat.runtime.internal.Invariant;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Sends a follower what it lacks: from memory before the leader's own write is done, or from disk. */
final class Replication {
    private final long term;
    private final RaftLog log;
    private final RaftConfig config;
    private final StepOutput out;
    private final LongSupplier readTokens;

    Replication(long term, RaftLog log, RaftConfig config, StepOutput out, LongSupplier readTokens) {
        this.term = term;
        this.log = log;
        this.config = config;
        this.out = out;
        this.readTokens = readTokens;
    }

    /** Sends as much as the follower's window admits. */
    void replicate(int node, FollowerProgress progress, long now) {
        int full = config.appendBytes();
        while (!progress.awaitsRead()) {
            if (progress.next() <= log.boundary().index()) {
                offer(node, progress, now);
                return;
            }
            // Before the entries are collected: each proposal comes here, also for a follower that takes nothing.
            if (!progress.admits(log.cache.sizeFrom(progress.next(), full), full / 2)) {
                return;
            }
            Hash known = hashBefore(progress);
            Hash before = known == null ? log.knownHash(progress.next() - 1) : known;
            List<LogEntry> entries = before == null ? null : log.cache.range(progress.next(), log.lastIndex(), full);
            if (before == null || entries == null) {
                if (progress.admits(full, full)) {
                    readFor(progress);
                }
                return;
            }
            send(node, progress, before, entries, now);
        }
    }

    /**
     * Offers a snapshot, because the log no longer holds what the follower lacks; again while there is no answer.
     */
    private void offer(int node, FollowerProgress progress, long now) {
        if (progress.awaitsProbeAnswer()) {
            return;
        }
        SnapshotMark before = progress.offered();
        boolean continues = before != null && before.index() >= log.boundary().index();
        SnapshotMark mark = continues ? before : log.snapshot();
        if (mark == null) {
            throw new Invariant.Violation("the log begins after " + log.boundary() + " without a snapshot");
        }
        progress.offering(mark, now);
        out.send(node, new InstallSnapshot(term, mark, progress.session(), progress.acknowledged()));
    }

    /** Asks whether what was sent has arrived: without entries, so that a slow link is not made slower. */
    void askAgain(int node, FollowerProgress progress, long now) {
        Position question = progress.askAgain(log.boundary().index(), now);
        if (question != null) {
            append(node, progress, question, List.of());
        }
    }

    /**
     * Tells a hanging disk from a blocked lane: asks, behind all entries, for a position that the follower has synced
     * already. It answers that at once, whatever its disk does.
     */
    void askWhetherLaneMoves(int node, FollowerProgress progress) {
        Position synced = progress.confirmed();
        if (synced != null) {
            append(node, progress, synced, List.of());
        }
    }

    /** Reads the entries of one message. A follower that catches up would otherwise cost each entry several reads. */
    private void readFor(FollowerProgress progress) {
        long from = readFrom(progress);
        long to = Math.max(from, log.durable());
        long token = readTokens.getAsLong();
        progress.reading(token);
        // The entry that is read only for its hash must not crowd out the next one, however large the two are.
        out.add(
                from < progress.next()
                        ? new Effect.ReadLog(token, from, Math.min(to, progress.next()), Integer.MAX_VALUE)
                        : new Effect.ReadLog(token, from, to, config.appendBytes()));
    }

    /** A message begins with the hash of the entry before its first one. If that is unknown, the entry is read too. */
    private long readFrom(FollowerProgress progress) {
        return hashBefore(progress) == null ? progress.next() - 1 : progress.next();
    }

    private @Nullable Hash hashBefore(FollowerProgress progress) {
        return progress.next() - 1 == log.boundary().index() ? log.boundary().hash() : progress.lastSentHash();
    }

    /** Sends what was read if the follower still lacks it; otherwise the next tick continues. */
    void read(int node, FollowerProgress progress, Event.LogRead read, long now) {
        if (!progress.readDone(read.token())) {
            return;
        }
        List<LogEntry> found = read.entries();
        if (progress.next() <= log.boundary().index() || !log.confirms(found, readFrom(progress))) {
            return;
        }
        int limit = config.appendBytes();
        Hash known = hashBefore(progress);
        Hash before = known == null ? found.get(0).hash() : known;
        List<LogEntry> entries = upTo(found, known == null ? 1 : 0, limit);
        if (entries.isEmpty()) {
            entries = log.cache.range(progress.next(), log.lastIndex(), limit);
        }
        if (entries != null && progress.admits(RaftLog.bytes(entries), 0)) {
            send(node, progress, before, entries, now);
            replicate(node, progress, now);
        }
    }

    private static List<LogEntry> upTo(List<LogEntry> found, int from, int limit) {
        int to = from;
        long size = 0;
        while (to < found.size() && (to == from || size + found.get(to).size() <= limit)) {
            size += found.get(to).size();
            to++;
        }
        return List.copyOf(found.subList(from, to));
    }

    private void send(int node, FollowerProgress progress, Hash before, List<LogEntry> entries, long now) {
        long previous = progress.next() - 1;
        Position position = new Position(previous, log.terms.at(previous), before);
        append(node, progress, position, entries);
        progress.sent(position, entries, now);
    }

    private void append(int node, FollowerProgress progress, Position previous, List<LogEntry> entries) {
        long commit = log.commit();
        out.send(node, new AppendEntries(term, previous, entries, commit, progress.session(), progress.acknowledged()));
    }
}
