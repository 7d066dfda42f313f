package io.concordat.simulation.internal.network;

import io.concordat.pacing.internal.AnswerRoom;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.ProcessCpu.Work;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.transport.Frame;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One direction of one lane of a connection. Frames arrive in order unless the link reorders them. Their bytes are
 * limited, and a receiver that does not read stops them. Frames in flight are lost when the connection ends.
 */
final class Channel implements Uplink.Sender {
    /** As in production: the kernel ends a connection whose bytes are not acknowledged for so long. */
    static final long UNACKNOWLEDGED_NANOS = 10_000_000_000L;

    /** With a longer backlog, the buffers of a slow link are full, and frames that may be lost are dropped. */
    private static final long MAX_BACKLOG_NANOS = 3_000_000_000L;

    private static final long RETRANSMIT_NANOS = 200_000_000;

    // As in production: from when on a frame is in transit, and for how long after its last bytes.
    private static final long SLOW_NANOS = 50_000_000;
    private static final long STUCK_NANOS = 1_000_000_000;
    private static final long BETWEEN_FRAMES_NANOS = 100_000_000;

    /** What the kernel takes from a sender before the socket stops being writable. */
    private static final int SOCKET_BYTES = 4 << 20;

    private static final long NEVER = Long.MAX_VALUE;

    private final VirtualTime time;
    private final RandomSource random;
    private final SimulatedLink link;
    private final End end;
    private final int maxBytes;
    private final Executor socket;
    private final ArrayDeque<Frame> waiting = new ArrayDeque<>();
    private final ArrayDeque<Unsent> unsent = new ArrayDeque<>();
    /** The transit times of the frames that a thin link carries. */
    private final ArrayDeque<Transit> transits = new ArrayDeque<>();
    /** The transit time of the frame that a thin uplink carries. */
    private Transit leaving = new Transit(0, 0);
    /** For each frame of several packets that a thin link carries, the time from its first packet to its last. */
    private final ArrayDeque<Transit> partials = new ArrayDeque<>();
    /** Since when the first unsent frame takes turns at a thin uplink. */
    private long leavingSince = NEVER;

    private long bytesUnsent;
    /** Frames share a packet, so this may include bytes of the following ones. */
    private int bytesOfFirstSent;

    private long stuckNanos;
    private long earliest;
    private long busyUntil;
    private long bytesInFlight;
    private boolean paused;
    private boolean closed;

    /**
     * The receiving end: its incarnation, the kind of its events, and what it does with frames, after damage, and when
     * the sender's kernel gives up.
     */
    record End(
            Incarnation incarnation,
            Activity activity,
            Consumer<Frame> receiver,
            Runnable damaged,
            Runnable timedOut) {}

    private record Unsent(Frame frame, boolean lossy) {}

    private record Transit(long from, long until) {
        boolean includes(long now) {
            return from <= now && now < until;
        }
    }

    Channel(VirtualTime time, RandomSource random, SimulatedLink link, End end, int maxBytes) {
        this.time = time;
        this.random = random;
        this.link = link;
        this.end = end;
        this.maxBytes = maxBytes;
        this.socket = end.incarnation.cpu().newSocket();
    }

    /** No frame arrives before {@code at}: the receiver must learn of the connection first. */
    void notBefore(long at) {
        earliest = Math.max(earliest, at);
    }

    /** False when the frame was dropped because too many bytes are in flight. */
    boolean send(Frame frame, boolean lossy) {
        boolean cut = link.faults().cut;
        boolean waits = !unsent.isEmpty()
                || cut
                || link.swallows(frame.length())
                || link.bottleneck().isThin();
        if (closed || !waits || (cut && lossy)) {
            return transmit(frame, lossy);
        }
        if (!cut && bytesInFlight + bytesUnsent + frame.length() > maxBytes) {
            return false;
        }
        unsent.add(new Unsent(frame, lossy));
        bytesUnsent += frame.length();
        if (unsent.size() == 1) {
            sendUnsent();
        }
        return true;
    }

    /** {@code ahead}: the bytes that are about to be sent before it. */
    boolean hasRoomFor(Frame answer, long ahead) {
        return AnswerRoom.fits(answer.length(), ahead + bytesInFlight + bytesUnsent, maxBytes);
    }

    /** As TCP does: a connection that outlasts a partition has no gap, and no frame overtakes one that is stuck. */
    private void sendUnsent() {
        while (!closed && !unsent.isEmpty()) {
            Unsent first = unsent.element();
            if (link.faults().cut && !first.lossy) {
                time.after(RETRANSMIT_NANOS, null, Activity.CONNECT, this::sendUnsent);
                return;
            }
            if (link.swallows(first.frame.length())) {
                retransmitLater();
                return;
            }
            stuckNanos = 0;
            if (link.bottleneck().isThin() && bytesOfFirstSent < first.frame.length()) {
                leavingSince = Math.min(leavingSince, time.now());
                link.bottleneck().awaitTurn(this);
                return;
            }
            unsent.remove();
            bytesUnsent -= first.frame.length();
            bytesOfFirstSent = Math.max(0, bytesOfFirstSent - first.frame.length());
            if (!transmit(first.frame, first.lossy) && !first.lossy) {
                end.damaged.run();
            }
            leavingSince = NEVER;
        }
    }

    /** Each pause is twice as long as the one before, so a lane stays stuck for a while after the fault has ended. */
    private void retransmitLater() {
        if (stuckNanos >= UNACKNOWLEDGED_NANOS) {
            end.timedOut.run();
            return;
        }
        long pause = Math.min(stuckNanos + RETRANSMIT_NANOS, UNACKNOWLEDGED_NANOS - stuckNanos);
        stuckNanos += pause;
        link.arrives(time.now() + pause);
        time.after(pause, null, Activity.CONNECT, this::sendUnsent);
    }

    @Override
    public int bytesLeft() {
        return closed ? 0 : (int) Math.min(Integer.MAX_VALUE, bytesUnsent - bytesOfFirstSent);
    }

    @Override
    public void left(int bytes) {
        long now = time.now();
        long from = leaving.until() == 0 ? now + SLOW_NANOS : leaving.from();
        bytesOfFirstSent += bytes;
        if (!closed && bytesOfFirstSent < unsent.element().frame.length()) {
            leaving = new Transit(from, now + STUCK_NANOS);
        } else {
            addTransit(from, now);
            leaving = new Transit(0, 0);
        }
        sendUnsent();
    }

    private void addTransit(long from, long complete) {
        if (from <= complete) {
            forgetPast(transits);
            transits.add(new Transit(from, complete + BETWEEN_FRAMES_NANOS));
        }
    }

    private void forgetPast(ArrayDeque<Transit> times) {
        while (!times.isEmpty() && times.element().until() <= time.now()) {
            times.remove();
        }
    }

    private boolean includesNow(ArrayDeque<Transit> times) {
        forgetPast(times);
        return !times.isEmpty() && times.element().includes(time.now());
    }

    /** See {@link io.concordat.transport.Transport#inTransit}. */
    boolean inTransit() {
        return !link.faults().cut && (leaving.includes(time.now()) || includesNow(transits));
    }

    /** Whether the receiver has a part of a frame, even if the rest is stuck. */
    boolean hasPartialFrame() {
        boolean begun = leavingSince <= time.now() - link.leastLatency()
                && unsent.element().frame.length() > Uplink.PACKET_BYTES;
        return begun || includesNow(partials);
    }

    boolean fillsSocket() {
        return bytesInFlight + bytesUnsent > SOCKET_BYTES;
    }

    private boolean transmit(Frame frame, boolean lossy) {
        if (closed || link.faults().cut || (lossy && random.chance(link.faults().loss))) {
            return true;
        }
        int bytes = frame.length();
        if (bytesInFlight + bytes > maxBytes) {
            return false;
        }
        if (random.chance(link.faults().corrupt)) {
            time.after(link.latency(random), null, Activity.CONNECT, end.damaged);
            return true;
        }
        if (lossy && busyUntil - time.now() > MAX_BACKLOG_NANOS) {
            return false;
        }
        bytesInFlight += bytes;
        busyUntil = Math.max(busyUntil, time.now()) + link.occupation(bytes);
        long arrival = busyUntil + link.latency(random);
        addTransit(arrival - link.occupation(bytes) + SLOW_NANOS, arrival);
        long spread = link.occupation(bytes) + (leavingSince == NEVER ? 0 : time.now() - leavingSince);
        if (spread > 0 && bytes > Uplink.PACKET_BYTES) {
            forgetPast(partials);
            partials.add(new Transit(busyUntil + link.leastLatency() - spread, arrival));
        }
        if (lossy && random.chance(link.faults().reorder)) {
            arrival += random.nextLong(50_000_000);
        } else {
            earliest = Math.max(earliest, arrival);
            arrival = earliest;
        }
        link.arrives(arrival);
        Runnable read = () -> arrived(frame);
        time.at(arrival, end.incarnation, end.activity, read);
        if (lossy && random.chance(link.faults().duplicate)) {
            bytesInFlight += bytes;
            time.at(arrival + random.nextLong(20_000_000), end.incarnation, end.activity, read);
        }
        return true;
    }

    /** As with a real socket, one read takes all frames that have arrived by then. */
    private void arrived(Frame frame) {
        if (closed) {
            return;
        }
        waiting.add(frame);
        if (!paused && waiting.size() == 1) {
            socket.execute(this::drain);
        }
    }

    private void deliver(Frame frame) {
        bytesInFlight -= frame.length();
        end.incarnation.cpu().charge(Work.BYTE, frame.length());
        end.receiver.accept(frame);
    }

    void pause() {
        paused = true;
    }

    void resume() {
        if (paused) {
            paused = false;
            time.after(1_000, end.incarnation, end.activity, () -> socket.execute(this::drain));
        }
    }

    private void drain() {
        while (!closed && !paused && !waiting.isEmpty()) {
            deliver(waiting.remove());
        }
    }

    void close() {
        closed = true;
        waiting.clear();
    }
}
