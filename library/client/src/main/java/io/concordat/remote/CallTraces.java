package io.concordat.remote;

import io.concordat.api.CallObserver;
import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.runtime.internal.CallFuture;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes each command and query a span in the caller's trace: {@code client.observeCalls(new CallTraces(registry))}, or
 * the same with a node. Only this class needs {@code io.micrometer:micrometer-observation}.
 *
 * <p>A call that is made outside any observation is left out, so that the renewals of locks and tokens begin no traces.
 *
 * <p>A plain {@code Tracer} span is not an observation, and the second call of a {@code thenCompose} chain usually runs
 * on another thread, outside the observation. The calls of the built-in services are spans too, but not a wait in a
 * lock's queue or a local decision of a limiter. The trace is neither sent to the members nor stored in their log.
 *
 * <p>The observation {@code concordat.call} lasts from the call to its outcome, with all retries. It has these keys:
 *
 * <ul>
 *   <li>{@code concordat.kind} is {@code command}, {@code query} or {@code stale-query}.
 *   <li>{@code concordat.outcome} is {@code reply}, {@code cancelled}, {@code unknown}, or the code of a refusal. The
 *       last two mark the span as an error.
 *   <li>{@code concordat.group} has high cardinality, so it is on spans, but not on timers.
 * </ul>
 */
public final class CallTraces implements CallObserver {
    private final ObservationRegistry registry;

    @SuppressWarnings("exports") // whoever has a registry already requires its module
    public CallTraces(ObservationRegistry registry) {
        this.registry = Objects.requireNonNull(registry, "registry");
    }

    @Override
    public CompletableFuture<Outcome> observe(String group, String kind, Supplier<CompletableFuture<Outcome>> call) {
        Observation parent = registry.getCurrentObservation();
        if (parent == null || parent.isNoop()) {
            return call.get();
        }
        Observation span = Observation.createNotStarted("concordat.call", CallTraces::context, registry)
                .contextualName("concordat " + kind)
                .lowCardinalityKeyValue("concordat.kind", kind)
                // There may be a group for each tenant.
                .highCardinalityKeyValue("concordat.group", group)
                .start();
        CompletableFuture<Outcome> sent;
        try {
            sent = call.get();
        } catch (RuntimeException | Error e) {
            end(span, null, e);
            throw e;
        }
        // The span ends before the caller's callbacks run, and before a waiting caller goes on.
        CompletableFuture<Outcome> result = new CallFuture<>(sent);
        CompletableFuture<?> unused = sent.whenComplete((outcome, failure) -> {
            try {
                end(span, outcome, failure);
            } finally {
                if (failure == null) {
                    result.complete(outcome);
                } else {
                    result.completeExceptionally(failure);
                }
            }
        });
        return result;
    }

    /** It makes the span that of a client. The carrier drops the ids of the trace, so that no request has them. */
    private static SenderContext<String> context() {
        SenderContext<String> context = new SenderContext<>((carrier, key, value) -> {}, Kind.CLIENT);
        context.setCarrier("");
        context.setRemoteServiceName("concordat");
        return context;
    }

    private static void end(Observation span, @Nullable Outcome outcome, @Nullable Throwable failure) {
        String word = "reply";
        if (failure instanceof CancellationException) {
            word = "cancelled";
        } else if (failure != null) {
            word = "error";
            span.error(failure);
        } else if (outcome != null && !(outcome instanceof Outcome.Reply)) {
            word = outcome instanceof Outcome.Refused refused ? refused.code() : "unknown";
            span.error(new OutcomeException(outcome));
        }
        span.lowCardinalityKeyValue("concordat.outcome", word).stop();
    }
}
