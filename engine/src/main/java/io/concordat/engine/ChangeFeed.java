package io.concordat.engine;

import io.concordat.api.Changes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the latest changes of one group in memory and hands them to listeners. Executing commands never waits for a
 * listener: one that falls behind the kept changes gets a gap. Thread-safe.
 */
public final class ChangeFeed {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);
    /** Of a change, beside its command and its reply. */
    private static final int OVERHEAD_BYTES = 100;

    /** Runs listeners of programs. They may block: each gets a thread while it has something to do. */
    public static final Executor LISTENERS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "concordat-changes");
        thread.setDaemon(true);
        return thread;
    });

    private final long mostBytes;
    private final TreeMap<Long, Changes> kept = new TreeMap<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private long bytes;
    /** Changes up to this index are not kept. */
    private long dropped;

    /** A feed that keeps about {@code mostBytes} of commands and replies. */
    public ChangeFeed(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /** The state continues from {@code index}, after a start or from a snapshot. */
    public synchronized void restarted(long index) {
        kept.clear();
        bytes = 0;
        dropped = index;
        subscriptions.forEach(Subscription::wake);
    }

    public synchronized void applied(Changes changes) {
        kept.put(changes.index(), changes);
        bytes += size(changes);
        while (bytes > mostBytes && kept.size() > 1) {
            Changes oldest = kept.pollFirstEntry().getValue();
            bytes -= size(oldest);
            dropped = oldest.index();
        }
        subscriptions.forEach(Subscription::wake);
    }

    private static long size(Changes changes) {
        long size = 0;
        for (Changes.Change change : changes.changes()) {
            size += OVERHEAD_BYTES + change.command().length() + change.reply().length();
        }
        return size;
    }

    /** Delivers all changes after {@code index}, the stored ones first, until the returned handle is closed. */
    public synchronized AutoCloseable listen(long index, Changes.Listener listener) {
        Subscription subscription = new Subscription(index, listener);
        subscriptions.add(subscription);
        subscription.wake();
        return subscription;
    }

    private final class Subscription implements AutoCloseable {
        private final Changes.Listener listener;
        private long delivered;
        private boolean running;
        private boolean closed;

        Subscription(long after, Changes.Listener listener) {
            this.delivered = after;
            this.listener = listener;
        }

        /** Called with the feed's lock. */
        void wake() {
            if (!running && !closed && (delivered < dropped || behind())) {
                running = true;
                LISTENERS.execute(this::deliver);
            }
        }

        private boolean behind() {
            return !kept.isEmpty() && kept.lastKey() > delivered;
        }

        private void deliver() {
            while (true) {
                @Nullable Changes next = null;
                long gap = 0;
                synchronized (ChangeFeed.this) {
                    if (!closed && delivered < dropped) {
                        gap = dropped;
                        delivered = dropped;
                    } else if (!closed && behind()) {
                        next = kept.higherEntry(delivered).getValue();
                        delivered = next.index();
                    } else {
                        running = false;
                        return;
                    }
                }
                try {
                    if (next == null) {
                        listener.gap(gap);
                    } else {
                        listener.applied(next);
                    }
                } catch (RuntimeException e) {
                    LOG.warn("A listener for changes has failed at index {}. The next changes follow.", delivered, e);
                }
            }
        }

        @Override
        public void close() {
            synchronized (ChangeFeed.this) {
                closed = true;
                subscriptions.remove(this);
            }
        }
    }
}
