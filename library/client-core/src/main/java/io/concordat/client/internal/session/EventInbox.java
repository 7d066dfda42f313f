package io.concordat.client.internal.session;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.UserCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Delivers each event once and in order, even if nodes send it repeatedly. Only events that the listener has
 * processed are acknowledged, so a slow listener is bounded by what the group stores for a session. {@link #accept}
 * runs on the loop.
 */
final class EventInbox {
    private final BiConsumer<Long, Bytes> onEvent;
    private final Consumer<String> onLost;
    private final Executor callbacks;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private final TreeMap<Long, Bytes> early = new TreeMap<>();
    private boolean running;
    private long last;
    private volatile long delivered;

    EventInbox(BiConsumer<Long, Bytes> onEvent, Consumer<String> onLost, Executor callbacks) {
        this.onEvent = onEvent;
        this.onLost = onLost;
        this.callbacks = callbacks;
    }

    long acknowledged() {
        return delivered;
    }

    /**
     * The group has deleted the events up to {@code acknowledged}, because another client of this session received
     * them.
     */
    void startAfter(long acknowledged) {
        if (acknowledged > last) {
            last = acknowledged;
            inOrder(() -> delivered = acknowledged);
            deliverNext();
        }
    }

    /** Whether an event with this number or a lower one is missing. */
    boolean misses(long number) {
        return number > last;
    }

    /** Returns false while earlier events are missing. The given events are delivered after the missing ones. */
    boolean accept(long first, List<Bytes> events) {
        for (int i = 0; i < events.size(); i++) {
            if (misses(first + i)) {
                early.putIfAbsent(first + i, events.get(i));
            }
        }
        deliverNext();
        return early.isEmpty();
    }

    private void deliverNext() {
        early.headMap(last, true).clear();
        List<Bytes> next = new ArrayList<>();
        for (Bytes event = early.remove(last + 1); event != null; event = early.remove(last + 1)) {
            next.add(event);
            last++;
        }
        long first = last - next.size() + 1;
        if (!next.isEmpty()) {
            inOrder(() -> {
                for (int i = 0; i < next.size(); i++) {
                    long number = first + i;
                    Bytes event = next.get(i);
                    UserCode.run("A listener for events", () -> onEvent.accept(number, event));
                    delivered = number;
                }
            });
        }
    }

    void lost(String code) {
        inOrder(() -> UserCode.run("A listener for the loss of a session", () -> onLost.accept(code)));
    }

    /** Serializes the calls, because the executor may have many threads. */
    private void inOrder(Runnable task) {
        synchronized (waiting) {
            waiting.addLast(task);
            if (running) {
                return;
            }
            running = true;
        }
        callbacks.execute(this::runWaiting);
    }

    private void runWaiting() {
        while (true) {
            Runnable task;
            synchronized (waiting) {
                task = waiting.pollFirst();
                if (task == null) {
                    running = false;
                    return;
                }
            }
            task.run();
        }
    }
}
