package io.concordat.engine.internal.health;

import io.concordat.api.Condition;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reasons why a replica is not ready, by the codes of {@link Condition}. Readiness, status, health and metrics all
 * read them here. Thread-safe.
 */
public final class Conditions {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile SortedMap<String, String> raised = Collections.emptySortedMap();
    private final SortedMap<String, String> warnings = new ConcurrentSkipListMap<>();

    /** Raises a condition that {@linkplain Condition#isWarning is a warning}, or with null clears it. */
    public void warn(String code, @Nullable String message) {
        warnings.compute(code, (same, before) -> message);
    }

    /** The messages by their codes. They leave the replica ready, so {@link #all} lacks them. */
    public SortedMap<String, String> warnings() {
        return Collections.unmodifiableSortedMap(warnings);
    }

    /** Raises a condition, or replaces its message. */
    public void raise(String code, String message) {
        if (!message.equals(raised.get(code))) {
            change(code, message);
        }
    }

    public void clear(String code) {
        if (holds(code)) {
            change(code, null);
        }
    }

    private void change(String code, @Nullable String message) {
        boolean readinessChanged;
        synchronized (this) {
            SortedMap<String, String> next = new TreeMap<>(raised);
            next.compute(code, (same, before) -> message);
            readinessChanged = next.isEmpty() != raised.isEmpty();
            raised = Collections.unmodifiableSortedMap(next);
        }
        if (readinessChanged) {
            listeners.forEach(Runnable::run);
        }
    }

    public boolean holds(String code) {
        return raised.containsKey(code);
    }

    /** The messages by their codes; empty while the replica is ready. */
    public SortedMap<String, String> all() {
        return raised;
    }

    /** By their codes, with the warnings last. */
    public List<Condition> of(String group) {
        return Stream.concat(raised.entrySet().stream(), warnings.entrySet().stream())
                .map(entry -> new Condition(group, entry.getKey(), entry.getValue()))
                .toList();
    }

    /** {@code listener} runs on the thread that makes the replica ready or not ready. It must not block. */
    void onReadinessChange(Runnable listener) {
        listeners.add(listener);
    }
}
