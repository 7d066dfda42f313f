package io.concordat.pbft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The decided slots on their way to one replica that lags, and when the next answer may follow them.
 *
 * <p>The replica asks again at the end of each answer, and names its last slot. That acknowledges the answer, and shows
 * how long the trip takes and what the link carries. One answer for each request would limit a distant replica to a
 * megabyte a trip. So <b>answers overlap by what the link has carried in a trip, and a margin.</b> While the link has
 * room, the margin doubles the rate with each trip. When it is full, only the margin waits in its queue.
 *
 * <p>A replica that lies about its progress can only change its own pace, within its account. Pure.
 */
final class SlotStream {
    private static final int MOST_ANSWERS = 64;

    /** Over a shorter trip, single answers already use up the allowance of a member. */
    private static final long NEAR_NANOS = 30_000_000;

    /** Each answer costs two reads and a request, so new slots wait for this part of a trip and then share one. */
    private static final int SHORT_ANSWERS_PER_TRIP = 8;

    private final PbftConfig config;
    private final long mostMarginBytes;
    /** Under way at once: what the queue holds, and the buffers of the kernel behind it. */
    private final long mostBytes;

    private final Deque<Answer> underWay = new ArrayDeque<>();

    /** The first slot that has not been sent. */
    private long next;

    private long sentAt;
    private long sentBytes;
    private boolean reachedEnd;

    /** Whether a request waits that no answer under way will satisfy. */
    private boolean owed;

    private long askedAt;
    private Progress acknowledged = new Progress(0, 0);

    /** The trip of an answer that waits in no queue; 0 until one is measured. */
    private long tripNanos;

    private long lastTripNanos;
    private double bytesPerNano;

    /** So many bytes had been acknowledged at that time. */
    private record Progress(long bytes, long at) {}

    /** {@code alone}: no other answer was under way when it was sent. */
    private record Answer(long last, long bytes, long sentAt, Progress before, boolean alone) {}

    /** {@code queueBytes}: what may wait in front of a connection before frames are dropped. */
    SlotStream(PbftConfig config, long queueBytes) {
        this.config = config;
        this.mostMarginBytes = queueBytes / 2;
        this.mostBytes = queueBytes + queueBytes / 2;
    }

    /** The replica has the slots up to {@code executed}, and asks for more. */
    void asked(long executed, long now) {
        Answer oldest = underWay.peekFirst();
        boolean overdue = overdue(oldest == null ? sentAt : oldest.sentAt(), now);
        if (oldest != null && oldest.last() <= executed && (executed < next || !overdue)) {
            measure(oldest, now);
            // Later answers show nothing about the link: the replica had their slots from elsewhere.
            underWay.removeIf(answer -> answer.last() <= executed);
            next = Math.max(next, executed + 1);
        } else if (executed + 1 >= next || overdue) {
            end();
            next = executed + 1;
        } else {
            return; // an answer can be 1,000 times as long as a beat, so frequent beats do not get more answers
        }
        owed = underWay.isEmpty();
        askedAt = now;
    }

    private void measure(Answer arrived, long now) {
        Progress before = arrived.before();
        acknowledged = new Progress(acknowledged.bytes() + arrived.bytes(), now);
        lastTripNanos = now - arrived.sentAt();
        tripNanos = arrived.alone() ? lastTripNanos : Math.min(tripNanos, lastTripNanos);
        bytesPerNano = (double) (acknowledged.bytes() - before.bytes()) / Math.max(1, now - before.at());
    }

    private boolean overdue(long since, long now) {
        return now - since >= Math.max(config.beatNanos() / 2, Math.min(2 * lastTripNanos, config.contactNanos()));
    }

    /** The replica's latest beat asks for nothing, or for slots that are not here. */
    void nothingOwed() {
        owed = false;
    }

    /** What is under way will not be acknowledged. The next request begins with a single answer. */
    void end() {
        underWay.clear();
        owed = false;
        tripNanos = 0;
        lastTripNanos = 0;
    }

    long next() {
        return next;
    }

    /** Whether an answer may become due without a further request. */
    boolean open(long now) {
        if (underWay.isEmpty()) {
            return owed && now - askedAt < config.idleBeatNanos();
        }
        return tripNanos > NEAR_NANOS && !overdue(underWay.getFirst().sentAt(), now);
    }

    /** Whether to send an answer now, if there are slots for it. */
    boolean due(long now) {
        return open(now) && (underWay.isEmpty() || hasRoom(now));
    }

    private boolean hasRoom(long now) {
        // Spread over the trip, because a burst could overflow the queue.
        double gapInTrips = Math.max((double) sentBytes / mostBytes, reachedEnd ? 1.0 / SHORT_ANSWERS_PER_TRIP : 0);
        if (underWay.size() >= MOST_ANSWERS || now - sentAt < gapInTrips * tripNanos) {
            return false;
        }
        // On a thin link the trip is mostly the answer's own transfer, and a whole further one would only wait.
        double margin =
                Math.min((double) mostMarginBytes, bytesPerNano * Math.min(tripNanos, config.requestNanos() / 2));
        double arrived = Math.min((double) underWay.getFirst().bytes(), bytesPerNano * (now - acknowledged.at()));
        double travelling = underWay.stream().mapToLong(Answer::bytes).sum() - arrived;
        return travelling + sentBytes <= Math.min((double) mostBytes, bytesPerNano * tripNanos + margin);
    }

    /**
     * The slots from {@link #next} to {@code last} are sent. Returns whether the replica should ask again. One that
     * was far behind lacks the proposals of the last trip, so it should until they arrive ahead of the answers.
     *
     * @param durable the last slot that could have been sent
     */
    boolean sent(long last, long bytes, long durable, long now) {
        boolean alone = underWay.isEmpty();
        reachedEnd = last >= durable;
        boolean more = !reachedEnd || !alone || last - next >= config.open();
        if (alone) {
            acknowledged = new Progress(acknowledged.bytes(), now);
        }
        if (more) {
            underWay.addLast(new Answer(last, bytes, now, acknowledged, alone));
        }
        next = last + 1;
        sentAt = now;
        sentBytes = bytes;
        owed = false;
        return more;
    }
}
