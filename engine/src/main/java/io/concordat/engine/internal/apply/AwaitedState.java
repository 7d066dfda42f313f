package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A wait for the state at a later index. Its timer would keep the request and its connection in memory. */
record AwaitedState(Consumer<@Nullable FrozenGroup> then, Loop.Timer timeout) {
    void complete(@Nullable FrozenGroup state) {
        timeout.cancel();
        then.accept(state);
    }
}
