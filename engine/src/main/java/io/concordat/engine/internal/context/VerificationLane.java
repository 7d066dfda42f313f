package io.concordat.engine.internal.context;

import io.concordat.runtime.Budget;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the frames of one sender, in order: small frames on the I/O thread while that has {@link InlineTime}, all
 * others in the pool. Frames count against a budget from arrival until the loop has taken them. While it is exceeded,
 * the sender's socket is not read.
 */
public final class VerificationLane {
    /** Frames that follow each other faster than this are a backlog. */
    private static final long BURST_NANOS = 50_000;

    /**
     * A frame may hold a signature per hundred bytes. An I/O thread also serves others, so it checks small frames only.
     */
    static final int SMALL_BYTES = 32 << 10;

    private final SerialExecutor queue;
    private final InlineTime time;
    private final Budget held;
    private final long boundBytes;
    private final boolean urgent;
    private volatile long lastEndNanos;
    private volatile @Nullable Flow paused;

    /**
     * Starts nothing.
     *
     * @param boundBytes the bound of this lane, even while {@code held} leaves more
     * @param urgent for heartbeats and votes, which must not wait in the pool behind a flood of others: a small frame
     *     that is not part of a backlog needs no inline time
     */
    public VerificationLane(Executor pool, InlineTime time, Budget held, long boundBytes, boolean urgent) {
        this.queue = new SerialExecutor(pool);
        this.time = time;
        this.urgent = urgent;
        this.held = held;
        this.boundBytes = boundBytes;
        this.lastEndNanos = time.now() - 2 * BURST_NANOS;
    }

    /** On the sender's I/O thread. {@code check} must cause a call of {@link #settled} for these bytes. */
    public void submit(int bytes, Flow flow, Runnable check) {
        held.add(bytes);
        if (held.taken() > boundBytes || held.left() < 0) {
            pause(flow);
        }
        if (bytes <= SMALL_BYTES && (time.isLeft() || (urgent && time.now() - lastEndNanos > BURST_NANOS))) {
            time.run(() -> queue.executeHereWhenIdle(() -> timed(check)));
        } else {
            queue.execute(() -> timed(check));
        }
    }

    /** Runs {@code task} when everything submitted so far is checked. */
    public void after(Runnable task) {
        queue.execute(task);
    }

    /** The loop has taken {@code bytes}, or they were dropped. Any thread. */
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

    private void timed(Runnable check) {
        try {
            check.run();
        } finally {
            lastEndNanos = time.now();
        }
    }

    private void pause(Flow flow) {
        synchronized (this) {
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
