package io.concordat.acceptance.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Follows all keys from the first revision. After an error it continues behind its last event, at the next node. */
final class JetcdWatcher {
    private static final ByteSequence ZERO = ByteSequence.from(new byte[1]);
    private static final long PAUSE_NANOS = 200_000_000;

    private final List<Client> nodes;
    private final List<WatchEvent> events = new ArrayList<>();
    private int at;
    private Watch.@Nullable Watcher watch;
    private boolean broken = true;
    private long startedAt = System.nanoTime() - PAUSE_NANOS;
    private @Nullable String disorder;
    private long last = 1;
    private int resumes;

    JetcdWatcher(List<Client> nodes, int number) {
        this.nodes = nodes;
        this.at = number;
    }

    /** jetcd calls listeners under its own lock, so it is never called under this one. */
    void resume() {
        int attempt;
        long from;
        Watch.Watcher old;
        synchronized (this) {
            if (!broken || System.nanoTime() - startedAt < PAUSE_NANOS) {
                return;
            }
            broken = false;
            startedAt = System.nanoTime();
            resumes += last > 1 ? 1 : 0;
            attempt = ++at;
            from = last + 1;
            old = watch;
        }
        if (old != null) {
            old.close();
        }
        WatchOption all = WatchOption.builder()
                .withRange(ZERO)
                .withRevision(from)
                .withRequireLeader(attempt % 4 != 0)
                .build();
        Watch.Listener listener = Watch.listener(
                response -> received(attempt, response), error -> failed(attempt), () -> failed(attempt));
        Watch.Watcher started =
                nodes.get(attempt % nodes.size()).getWatchClient().watch(ZERO, all, listener);
        synchronized (this) {
            watch = started;
        }
    }

    private synchronized void failed(int attempt) {
        broken |= attempt == at;
    }

    private synchronized void received(int attempt, WatchResponse response) {
        if (attempt != at || broken) {
            return;
        }
        long before = last;
        for (WatchEvent event : response.getEvents()) {
            long revision = event.getKeyValue().getModRevision();
            if (revision != last + 1 && (revision != last || revision == before) && disorder == null) {
                disorder = "a watcher got revision " + revision + " after " + last;
            }
            last = revision;
            events.add(event);
        }
        notifyAll();
    }

    /** Waits half a minute at most. */
    void await(long revision) throws InterruptedException {
        for (int i = 0; i < 300 && !hasReached(revision); i++) {
            resume();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // The caller has the loop.
    private synchronized boolean hasReached(long revision) throws InterruptedException {
        if (last < revision) {
            wait(100);
        }
        return last >= revision;
    }

    synchronized Optional<String> violation(long revision) {
        return Optional.ofNullable(
                disorder == null && last < revision
                        ? "a watcher ends at revision " + last + " of " + revision
                        : disorder);
    }

    synchronized List<String> eventsUpTo(long revision) {
        return events.stream()
                .filter(event -> event.getKeyValue().getModRevision() <= revision)
                .map(event -> {
                    KeyValue kv = event.getKeyValue();
                    return kv.getModRevision() + " " + event.getEventType() + " " + kv.getKey() + " " + kv.getValue();
                })
                .toList();
    }

    synchronized int resumes() {
        return resumes;
    }

    void close() {
        if (watch != null) {
            watch.close();
        }
    }
}
