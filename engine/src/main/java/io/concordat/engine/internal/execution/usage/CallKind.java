package io.concordat.engine.internal.execution.usage;

import io.concordat.api.internal.ServedRequest;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A method of a state machine, with the kinds that {@link ServedRequest} has reported for a call of it. */
public record CallKind(String method, @Nullable Object request, @Nullable Object reply, boolean failed) {
    /** Any scan of a store first writes the whole batch's changes, so that time is not charged to the scanning call. */
    static final CallKind STORE_WRITE = new CallKind("store.write", null, null, false);

    private static final Set<String> FREQUENT = Set.of(
            "apply",
            "query",
            "expire",
            "sessionEnded",
            "nextDeadline",
            "settled",
            "metrics",
            "accessOfCommand",
            "accessOfQuery",
            STORE_WRITE.method);

    /** Their time may grow with the state. */
    private static final Set<String> RARE = Set.of("open", "freeze", "DurableStore.save");

    boolean shouldBeFast() {
        return FREQUENT.contains(method);
    }

    /** The answer to a query is data, even if only its type is named. */
    CallTable.Labels labels(String machine) {
        return new CallTable.Labels(
                machine,
                shouldBeFast() || RARE.contains(method) ? method : CallTable.OTHER,
                ServedRequest.nameOf(request),
                failed ? "(failed)" : ServedRequest.nameOf(method.equals("apply") ? reply : null));
    }
}
