package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.internal.StaleBundles;
import io.concordat.batch.internal.Work;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.pbft.SlotWindow.Slot;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What a backup waits for: requests of clients, and deadlines of the state machine. It watches them in rounds. A round
 * has the oldest requests, up to half a batch, and ends when all of them are decided, so a primary cannot ignore one
 * client while it serves the others. Client keys take turns, so one client cannot keep another out of the rounds.
 *
 * <p>A correct primary lets a flood wait for its turns, and a few bytes can be minutes of work. So a round has no more
 * of one key than fits a batch under the present load. This member measures that load itself.
 */
final class PendingRequests {
    private static final long NEVER = Long.MAX_VALUE;

    private final PbftCore core;
    /** By client key, in the order of their turns. No queue is empty. */
    private final Map<Bytes, RequestsOfKey> queues = new LinkedHashMap<>();
    /** The requests of this round that are not decided yet. They are in their queues too. */
    private final Map<Hash, Bundle> watched = new LinkedHashMap<>();

    private Work mostOfKey = new Work(Long.MAX_VALUE, Long.MAX_VALUE);
    private long round;
    private long roundBytes;
    /** When the view of this round began. */
    private long viewSince;
    /** The cluster time at which the state machine has something to do. */
    private long due = NEVER;
    /** A correct primary had reached this cluster time when the round began. The round has all deadlines up to it. */
    private long watchedTime = Long.MIN_VALUE;

    PendingRequests(PbftCore core) {
        this.core = core;
    }

    void wanted(Bundle bundle) {
        if (!core.decided.awaitsExecution(bundle)) {
            queues.computeIfAbsent(bundle.clientKey(), key -> new RequestsOfKey())
                    .add(bundle);
        }
    }

    /** For later rounds. */
    void limitEachKey(Work most) {
        mostOfKey = most;
    }

    void due(long clusterNanos) {
        due = clusterNanos == 0 ? core.time.agreed() + 1 : clusterNanos;
    }

    /** The requests may be executed in an installed snapshot. Clients that still wait send theirs again. */
    void clear() {
        queues.clear();
        watched.clear();
    }

    void decided(Batch batch) {
        for (Bundle bundle : batch.bundles()) {
            watched.remove(bundle.digest());
            queues.computeIfPresent(bundle.clientKey(), (key, queue) -> {
                queue.remove(bundle);
                return queue.isEmpty() ? null : queue;
            });
        }
        if (!queues.isEmpty()) {
            dropAcknowledged(batch);
        }
    }

    private void dropAcknowledged(Batch batch) {
        Map<Bytes, Map<Bytes, Long>> byKey = new LinkedHashMap<>();
        for (Bundle bundle : batch.bundles()) {
            if (bundle.kind() == Bundle.Kind.COMMANDS && queues.containsKey(bundle.clientKey())) {
                byKey.computeIfAbsent(bundle.clientKey(), key -> new LinkedHashMap<>())
                        .merge(bundle.session(), StaleBundles.acknowledgedBy(bundle), Math::max);
            }
        }
        byKey.forEach((key, acknowledged) -> queues.computeIfPresent(key, (same, queue) -> {
            acknowledged.forEach((session, number) -> queue.dropStale(session, number, watched::remove));
            return queue.isEmpty() ? null : queue;
        }));
    }

    /** Whether a request or a deadline waits. Beats are then more frequent. */
    boolean waiting() {
        return !queues.isEmpty() || overdue();
    }

    private boolean overdue() {
        return due <= core.time.expected(core.now()) && due > core.time.agreed() && !core.view.leads();
    }

    /** Begins the next round if this one is over, or was one of another view. Returns its number, or 0 for none. */
    long round() {
        if (core.view.leads() || core.reserve.usedUp()) {
            return 0;
        }
        if (viewSince == core.view.since() && (!watched.isEmpty() || watchesTime())) {
            return round;
        }
        viewSince = core.view.since();
        watchedTime = overdue() ? core.time.expected(core.now()) : Long.MIN_VALUE;
        watchOldest();
        return watched.isEmpty() && !watchesTime() ? 0 : ++round;
    }

    /** Batches with earlier times do not end this wait, or a primary could stop the time. */
    private boolean watchesTime() {
        return due <= watchedTime && core.time.agreed() < watchedTime;
    }

    private void watchOldest() {
        watched.clear();
        Deque<RequestsOfKey.Turns> turns = new ArrayDeque<>();
        queues.values().forEach(queue -> turns.add(queue.turns(mostOfKey)));
        roundBytes = 0;
        while (!turns.isEmpty()) {
            RequestsOfKey.Turns client = turns.removeFirst();
            Bundle bundle = client.next();
            if (bundle == null) {
                continue;
            }
            if (roundBytes + bundle.encoded().length() > core.config.roundBytes() && !watched.isEmpty()) {
                break;
            }
            roundBytes += bundle.encoded().length();
            watched.put(bundle.digest(), bundle);
            turns.addLast(client);
        }
        for (Bundle bundle : watched.values()) {
            RequestsOfKey served = queues.remove(bundle.clientKey());
            if (served != null) {
                served.hadTurn(bundle.session());
                queues.put(bundle.clientKey(), served);
            }
        }
    }

    /** The size of the requests with which the round began. */
    long roundBytes() {
        return roundBytes;
    }

    boolean watchesRequests() {
        return !watched.isEmpty();
    }

    /** Whether the round depends only on the state machine, which has yet to name its next deadline. */
    boolean awaitsNextDeadline() {
        return watched.isEmpty() && watchesTime() && due <= core.time.agreed();
    }

    /** Sends the primary the requests of this round that it has not proposed: their clients may not reach it. */
    void forward(int primary, long executed) {
        Map<Hash, Bundle> unseen = new LinkedHashMap<>(watched);
        // A slot that was executed before a restart has no certificate here, and a new view may propose it again.
        for (Slot slot : core.slots.above(executed, core.config.window())) {
            Statement proposal = slot.decided() == null ? slot.proposalOf(core.view.number()) : null;
            Batch batch = proposal == null ? null : slot.body(proposal.digest());
            if (batch != null) {
                batch.bundles().forEach(bundle -> unseen.remove(bundle.digest()));
            }
        }
        for (Bundle bundle : unseen.values()) {
            core.out.send(primary, new Forward(bundle, executed + 1));
        }
    }
}
