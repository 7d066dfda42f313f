package io.concordat.runtime.internal;

import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import org.jspecify.annotations.Nullable;

/** One timer for many deadlines: fires at the earliest of them and then drops the others. */
public final class WakeUp {
    private final Loop loop;
    private final Clock clock;
    private final Runnable task;
    private long at = Long.MAX_VALUE;
    private Loop.@Nullable Timer timer;

    public WakeUp(Loop loop, Clock clock, Runnable task) {
        this.loop = loop;
        this.clock = clock;
        this.task = task;
    }

    /** Costs nothing while an earlier deadline is set, which is the usual case. */
    public void by(long moment) {
        if (moment >= at) {
            return;
        }
        cancel();
        at = moment;
        timer = loop.schedule(Math.max(0, moment - clock.monotonicNanos()), this::fire);
    }

    public void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        at = Long.MAX_VALUE;
    }

    private void fire() {
        timer = null;
        at = Long.MAX_VALUE;
        task.run();
    }
}
