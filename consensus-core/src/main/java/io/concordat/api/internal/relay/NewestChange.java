package io.concordat.api.internal.relay;

import io.concordat.api.Changes;
import java.util.concurrent.TimeUnit;

/** Lets a thread wait until its member has executed another change of a group. Thread-safe. */
public final class NewestChange implements Changes.Listener {
    private long index;

    public NewestChange(long index) {
        this.index = index;
    }

    @Override
    public void applied(Changes changes) {
        gap(changes.index());
    }

    @Override
    public synchronized void gap(long through) {
        index = through;
        notifyAll();
    }

    public synchronized long index() {
        return index;
    }

    synchronized void awaitAfter(long seen, long mostNanos) throws InterruptedException {
        long began = System.nanoTime();
        for (long left = mostNanos; index == seen && left > 0; left = mostNanos - (System.nanoTime() - began)) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }
}
