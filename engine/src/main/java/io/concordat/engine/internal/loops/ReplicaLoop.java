package io.concordat.engine.internal.loops;

import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.MpscQueue;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.Transport.ClientConnection;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the inputs of a replica one at a time. However many are posted while it works, the loop is woken once, and
 * {@link #afterInputs} runs once after all of them.
 */
public abstract class ReplicaLoop {
    /** After so many inputs, timers and other tasks of the loop run. */
    private static final int MAX_PER_DRAIN = 1_024;

    public final Loop loop;
    /** Pays for the work that I/O threads do for this replica. */
    public final InlineTime inlineTime;

    private final MpscQueue<Runnable> inputs = new MpscQueue<>();
    private final AtomicBoolean woken = new AtomicBoolean();
    public volatile boolean stopped;

    public ReplicaLoop(Loop loop, InlineTime inlineTime) {
        this.inlineTime = inlineTime;
        this.loop = loop;
    }

    /** The last change of role. Any thread; I/O threads use it as a hint that the loop checks again. */
    public abstract Effect.RoleChanged role();

    /** The monotonic time of the last step, which is long ago in an idle group: not for new inputs. On the loop. */
    public abstract long now();

    /** On the loop, not within a step. Returns the sequence number of the step's write, 0 for none. */
    public abstract long step(Event event);

    /** Steps the protocol with {@code event}, later and on the loop. Any thread. */
    public abstract void stepLater(Event event);

    public abstract void afterInputs();

    /** An input has thrown this. The loop has stopped: nothing may continue with a broken invariant. */
    public abstract void failed(Throwable cause);

    /** A timer that makes {@link #afterInputs} run, for work that is held back. */
    public final WakeUp newWakeUp(Clock clock) {
        return new WakeUp(loop, clock, () -> post(() -> {}));
    }

    /** Any thread. */
    public final void post(Runnable input) {
        postAlways(() -> guarded(input));
    }

    /** As {@link #post}, by a thread that holds no lock: it does the work itself when the loop is idle. */
    public final void postHere(Runnable input) {
        postHere(input, () -> {});
    }

    /** As above; {@code afterStop} runs instead if the loop has stopped, and must not throw. */
    public final void postHere(Runnable input, Runnable afterStop) {
        offer(input, afterStop);
        drainHere();
    }

    /**
     * As above, for a request. The work begins when the I/O thread has posted all requests that arrived with this one,
     * so that they share a batch or a round of reads. It does not wait for any that have yet to arrive, and is paid
     * from {@link #inlineTime}.
     */
    public final void postFrom(ClientConnection client, Runnable input, Runnable afterStop) {
        offer(input, afterStop);
        client.afterReading(() -> inlineTime.run(this::drainHere));
    }

    private void offer(Runnable input, Runnable afterStop) {
        inputs.offer(() -> {
            if (stopped) {
                afterStop.run();
            } else {
                guarded(input);
            }
        });
    }

    private void drainHere() {
        if (!inputs.isEmpty() && !woken.get() && woken.compareAndSet(false, true)) {
            loop.executeHereWhenIdle(this::drain);
        }
    }

    /** As {@link #post}, also after the loop has stopped. Such an input must not throw. */
    public final void postAlways(Runnable input) {
        inputs.offer(input);
        if (!woken.get() && woken.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }

    public final void guarded(Runnable input) {
        if (!stopped) {
            try {
                input.run();
            } catch (Throwable e) {
                stopped = true;
                failed(e);
            }
        }
    }

    private void drain() {
        for (int i = 0; i < MAX_PER_DRAIN; i++) {
            Runnable input = inputs.poll();
            if (input == null) {
                break;
            }
            input.run();
        }
        guarded(this::afterInputs);
        woken.set(false);
        // An input posted before this line saw the flag set and did not wake the loop.
        if (inputs.peek() != null && woken.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }
}
