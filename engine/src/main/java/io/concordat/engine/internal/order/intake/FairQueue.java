package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.batch.internal.Work;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import io.concordat.engine.internal.order.intake.WaitingClients.Need;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bundles that wait for a batch. Client keys take turns, and so do the sessions of a key; within a session bundles keep
 * their order. A turn is measured in bytes, or in time of the state machine if that is more. A member that
 * {@linkplain Forwards forwards} bundles takes turns like a key. Confined to the loop.
 */
final class FairQueue {
    /** A turn of the state machine lasts about 30 ms. */
    private static final long NANOS_PER_BYTE = 1_000;

    /** A bundle is tiny if the mean of those that wait has so many times its bytes. */
    private static final int TINY_PART = 4;

    private final WorkWindow window;
    private final Consumer<Entry> left;
    private final DeficitRoundRobin<KeyFlow> keys = new DeficitRoundRobin<>(() -> new KeyFlow(SessionFlow::new));
    /** The keys that have yet to make up for a bundle with more commands than the log should hold. */
    private final List<KeyFlow> debtors = new ArrayList<>();

    private int size;
    private long bytes;
    private long earliestDeadline = RequestDeadlines.NEVER;

    private static final class KeyFlow extends DeficitRoundRobin.Flow {
        private final DeficitRoundRobin<SessionFlow> sessions;
        private int size;

        KeyFlow(Supplier<SessionFlow> newSession) {
            sessions = new DeficitRoundRobin<>(newSession);
        }

        SessionFlow next() {
            return Objects.requireNonNull(sessions.next(), "a key without a session");
        }

        @Override
        long nextBytes() {
            return next().nextBytes();
        }

        @Override
        boolean isEmpty() {
            return size == 0;
        }
    }

    private final class SessionFlow extends DeficitRoundRobin.Flow {
        private final Deque<Entry> entries = new ArrayDeque<>();

        @Override
        long nextBytes() {
            return weight(entries.getFirst());
        }

        @Override
        boolean isEmpty() {
            return entries.isEmpty();
        }
    }

    /** {@code left} gets each entry that is taken or drained. */
    FairQueue(WorkWindow window, Consumer<Entry> left) {
        this.left = left;
        this.window = window;
    }

    /** One command is one turn at most, so that it still counts as a small request. */
    private long weight(Entry entry) {
        long each = Math.min(DeficitRoundRobin.QUANTUM, window.commandNanos() / NANOS_PER_BYTE);
        return Math.max(entry.work().bytes(), each * entry.work().commands());
    }

    void add(Entry entry) {
        entry.need = Need.SLOT;
        KeyFlow key = keys.flow(entry.sender());
        SessionFlow session = key.sessions.flow(entry.line());
        session.entries.addLast(entry);
        key.size++;
        size++;
        bytes += entry.work().bytes();
        earliestDeadline = Math.min(earliestDeadline, entry.deadline());
        boolean small = session.entries.size() == 1 && weight(entry) <= DeficitRoundRobin.QUANTUM;
        // Among equals only a new flow overtakes. Otherwise the rest would wait longer than PBFT's backups allow.
        boolean tiny = TINY_PART * entry.work().bytes() * size <= bytes;
        keys.waits(key, weight(entry), small && (tiny || !key.inRound));
        key.sessions.waits(session, weight(entry), small && (tiny || !session.inRound));
    }

    int size() {
        return size;
    }

    long bytes() {
        return bytes;
    }

    /**
     * The next bundle for a batch that has {@code taken} so far; null if none has its turn.
     *
     * <p>Clients that keep to their shares often have all their commands in the log. If the turns went on without them,
     * a key with huge bundles would get most of the state machine. So it waits while they keep the machine busy.
     */
    @Nullable
    Entry peek(Work taken) {
        if (!debtors.isEmpty() && onlyDebtorsWait() && window.keepsMachineBusy(taken)) {
            return null;
        }
        KeyFlow key = keys.next();
        return key == null ? null : key.next().entries.getFirst();
    }

    private boolean onlyDebtorsWait() {
        debtors.removeIf(key -> key.credit > 0);
        return debtors.stream().mapToInt(key -> key.size).sum() == size;
    }

    /** Removes the bundle that {@link #peek} returns. */
    Entry take() {
        KeyFlow key = Objects.requireNonNull(keys.next(), "the queue is empty");
        SessionFlow session = key.next();
        Entry entry = session.entries.removeFirst();
        key.size--;
        size--;
        bytes -= entry.work().bytes();
        long used = entry.need == Need.NOTHING ? 0 : weight(entry);
        key.sessions.took(session, used);
        keys.took(key, used);
        left.accept(entry);
        debtors.remove(key);
        if (window.exceedsLog(entry.work())) {
            debtors.add(key);
        }
        if (size == 0 && debtors.isEmpty()) {
            // No turn is owed to anyone, and flows of the past must not accumulate.
            clearLines();
        }
        return entry;
    }

    /**
     * Removes bundles that have waited too long, and later commands of the same sessions, which would meet a gap.
     */
    List<Entry> expire(long now) {
        if (!RequestDeadlines.isOver(earliestDeadline, now)) {
            return List.of();
        }
        List<Entry> expired = new ArrayList<>();
        earliestDeadline = RequestDeadlines.NEVER;
        for (KeyFlow key : keys.flows()) {
            for (SessionFlow session : key.sessions.flows()) {
                int before = expired.size();
                expire(session, now, expired);
                key.size -= expired.size() - before;
            }
        }
        for (Entry entry : expired) {
            size--;
            bytes -= entry.work().bytes();
        }
        return expired;
    }

    private void expire(SessionFlow session, long now, List<Entry> expired) {
        boolean gap = false;
        for (Iterator<Entry> all = session.entries.iterator(); all.hasNext(); ) {
            Entry entry = all.next();
            boolean numbered = entry.bundle().kind() == Bundle.Kind.COMMANDS;
            if (entry.expired(now) || (gap && numbered)) {
                gap |= numbered;
                all.remove();
                expired.add(entry);
            } else {
                earliestDeadline = Math.min(earliestDeadline, entry.deadline());
            }
        }
    }

    /** Removes everything. */
    List<Entry> drain() {
        List<Entry> rest = new ArrayList<>(size);
        keys.flows().forEach(key -> key.sessions.flows().forEach(session -> rest.addAll(session.entries)));
        rest.forEach(left);
        clearLines();
        size = 0;
        bytes = 0;
        return rest;
    }

    private void clearLines() {
        keys.clear();
        debtors.clear();
        earliestDeadline = RequestDeadlines.NEVER;
    }
}
