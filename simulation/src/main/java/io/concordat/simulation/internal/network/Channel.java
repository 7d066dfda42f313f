package io.concordat.simulation.internal.network;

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
final class Channel {
    /** With a longer backlog, the buffers of a slow link are full and frames are dropped. */
    private static final long MAX_BACKLOG_NANOS = 3_000_000_000L;

    private static final long RETRANSMIT_NANOS = 200_000_000;

    private final VirtualTime time;
    private final RandomSource random;
    private final SimulatedLink link;
    private final End end;
    private final int maxBytes;
    private final Executor socket;
    private final ArrayDeque<Frame> waiting = new ArrayDeque<>();
    private final ArrayDeque<Frame> unsent = new ArrayDeque<>();
    private long earliest;
    private long busyUntil;
    private long bytesInFlight;
    private boolean paused;
    private boolean closed;

    /** The receiving end: its incarnation, the kind of its events, and what it does with frames and after damage. */
    record End(Incarnation incarnation, Activity activity, Consumer<Frame> receiver, Runnable damaged) {}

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
        if (!lossy && !closed && (link.faults().cut || !unsent.isEmpty())) {
            if (unsent.isEmpty()) {
                time.after(RETRANSMIT_NANOS, null, Activity.CONNECT, this::retransmit);
            }
            return unsent.add(frame);
        }
        return transmit(frame, lossy);
    }

    /** As TCP does: a connection that outlasts a partition has no gap. */
    private void retransmit() {
        if (link.faults().cut && !closed) {
            time.after(RETRANSMIT_NANOS, null, Activity.CONNECT, this::retransmit);
            return;
        }
        while (!unsent.isEmpty()) {
            if (!transmit(unsent.remove(), false)) {
                end.damaged.run();
            }
        }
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
        if (busyUntil - time.now() > MAX_BACKLOG_NANOS) {
            return false;
        }
        bytesInFlight += bytes;
        busyUntil = Math.max(busyUntil, time.now()) + link.occupation(bytes);
        long arrival = busyUntil + link.latency(random);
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
