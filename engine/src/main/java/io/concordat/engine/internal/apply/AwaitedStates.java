package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Requests for the state at exactly one later index. Confined to the applying loop. */
final class AwaitedStates {
    private final Loop loop;
    private final TreeMap<Long, List<Wait>> waits = new TreeMap<>();

    private record Wait(Consumer<@Nullable FrozenGroup> then, Loop.Timer timeout) {
        /** The timer would keep the request and its connection in memory. */
        void complete(@Nullable FrozenGroup state) {
            timeout.cancel();
            then.accept(state);
        }
    }

    AwaitedStates(Loop loop) {
        this.loop = loop;
    }

    /** {@code then} gets null if {@code index} is not reached within {@code waitNanos}. */
    void add(long index, long waitNanos, Consumer<@Nullable FrozenGroup> then) {
        waits.computeIfAbsent(index, i -> new ArrayList<>())
                .add(new Wait(then, loop.schedule(waitNanos, () -> giveUp(index, then))));
    }

    /** Ends a wait early, unless it has ended. */
    void giveUp(long index, Consumer<@Nullable FrozenGroup> then) {
        List<Wait> waiting = waits.getOrDefault(index, List.of());
        waiting.stream().filter(each -> each.then().equals(then)).findFirst().ifPresent(ended -> {
            waiting.remove(ended);
            if (waiting.isEmpty()) {
                waits.remove(index);
            }
            ended.complete(null);
        });
    }

    void reached(long index, Supplier<@Nullable FrozenGroup> state) {
        List<Wait> waiting = waits.remove(index);
        if (waiting != null) {
            FrozenGroup frozen = state.get();
            waiting.forEach(each -> each.complete(frozen));
        }
    }

    /** The state will never be at an index below {@code index}. */
    void missedBefore(long index) {
        while (!waits.isEmpty() && waits.firstKey() < index) {
            waits.pollFirstEntry().getValue().forEach(each -> each.complete(null));
        }
    }

    void missAll() {
        waits.values().forEach(waiting -> waiting.forEach(each -> each.complete(null)));
        waits.clear();
    }
}
