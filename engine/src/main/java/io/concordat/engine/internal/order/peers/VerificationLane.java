package io.concordat.engine.internal.order.peers;

import io.concordat.engine.internal.loops.InlineTime;
import io.concordat.engine.internal.loops.SerialExecutor;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the frames of one connection: small frames on the I/O thread while that has {@link InlineTime}, all others
 * on other threads. Frames count against a budget from their arrival until they are {@linkplain #settled settled}.
 * While it is exceeded, the socket is not read.
 */
public final class VerificationLane {
    /** Frames that follow each other faster than this are a backlog. */
    private static final long BURST_NANOS = 50_000;

    /**
     * A frame may hold a signature per hundred bytes. An I/O thread also serves others, so it checks small frames only.
     */
    static final int SMALL_BYTES = 32 << 10;

    /** A vote or a heartbeat is smaller. Such a frame has room for only a few signatures. */
    static final int TINY_BYTES = 2 << 10;

    /** A check that takes longer gains nothing by saving a wake-up. */
    static final long LONG_CHECK_NANOS = 2_000_000;

    /** After a long check, only tiny frames are checked inline for so many times its duration. */
    private static final int PAUSE_FACTOR = 32;

    private static final long LONGEST_PAUSE_NANOS = 1_000_000_000;

    private final SerialExecutor queue;
    private final InlineTime time;
    private final Budget held;
    private final long boundBytes;
    private final boolean urgent;
    private volatile long backlogUntil;
    private volatile long onlyTinyUntil;
    private volatile @Nullable Flow paused;

    /**
     * Starts nothing.
     *
     * @param boundBytes the bound of this lane, even while {@code held} leaves more
     * @param urgent for heartbeats and votes, which must not wait in the pool behind a flood of others: a tiny frame
     *     that is not part of a backlog needs no inline time
     */
    public VerificationLane(Executor pool, InlineTime time, Budget held, long boundBytes, boolean urgent) {
        this.queue = new SerialExecutor(pool);
        this.time = time;
        this.urgent = urgent;
        this.held = held;
        this.boundBytes = boundBytes;
        this.backlogUntil = time.now() - 1;
        this.onlyTinyUntil = backlogUntil;
    }

    /** On the sender's I/O thread. {@code check} must cause a call of {@link #settled} for these bytes. */
    public void submit(int bytes, Flow flow, Runnable check) {
        submit(queue, bytes, () -> false, flow, check);
    }

    /**
     * As above, for a connection that several groups share. The frame stays in order only within {@code order}.
     *
     * @param costly whether the check is known to be long. It is asked only about frames that are small, but not tiny
     */
    public void submit(SerialExecutor order, int bytes, BooleanSupplier costly, Flow flow, Runnable check) {
        held.add(bytes);
        if (held.taken() > boundBytes || held.left() < 0) {
            pause(flow);
        }
        if (mayCheckInline(bytes, costly)) {
            time.run(() -> checkInline(order, check));
        } else {
            order.execute(check);
        }
    }

    private boolean mayCheckInline(int bytes, BooleanSupplier costly) {
        if (bytes > TINY_BYTES) {
            return bytes <= SMALL_BYTES && time.now() > onlyTinyUntil && time.isLeft() && !costly.getAsBoolean();
        }
        return time.isLeft() || (urgent && held.taken() == bytes && time.now() > backlogUntil);
    }

    private void checkInline(SerialExecutor order, Runnable check) {
        long began = time.now();
        order.executeHereWhenIdle(check);
        long ended = time.now();
        long took = ended - began;
        // On a slow machine, the frames of a backlog are further apart.
        backlogUntil = ended + Math.max(BURST_NANOS, Math.min(took, InlineTime.BURST_NANOS));
        if (took > LONG_CHECK_NANOS) {
            onlyTinyUntil = Math.max(onlyTinyUntil, ended + Math.min(LONGEST_PAUSE_NANOS, PAUSE_FACTOR * took));
        }
    }

    /** Runs {@code task} when everything submitted so far is checked. */
    public void after(Runnable task) {
        queue.execute(task);
    }

    /** The next stage has taken {@code bytes}, or they were dropped. Any thread. */
    public void settled(int bytes) {
        held.giveBack(bytes);
        if (paused != null && mayResume()) {
            resume();
        }
    }

    /** A lane that holds nothing resumes even while others exceed the budget: nothing else would resume it. */
    private boolean mayResume() {
        long own = held.taken();
        return own == 0 || (own <= boundBytes / 2 && held.left() >= 0);
    }

    private void pause(Flow flow) {
        synchronized (this) {
            if (!flow.equals(paused)) {
                // The last frame of a closed connection may follow the first of the next, which must not stay paused.
                resume();
            }
            paused = flow;
            flow.pause();
        }
        // Bytes settled before `paused` was set did not resume the sender.
        if (mayResume()) {
            resume();
        }
    }

    private synchronized void resume() {
        Flow flow = paused;
        if (flow != null) {
            paused = null;
            flow.resume();
        }
    }
}
