package io.concordat.client.internal.survey;

import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.error.ErrorCode;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A question that is asked again, until its timeout, while the members that it needs are silent. They may only be
 * slow. Members that are down refuse the connection, and so end it at once. Confined to the client's loop.
 */
public final class RepeatedQuestion<T> {
    /** How a question to all members fails for lack of answers. Its TIMEOUT is a result: a withdrawal is too late. */
    public static final Set<ErrorCode> TO_ALL = Set.of(ErrorCode.NO_QUORUM);

    /** How a question to one member fails without an answer. */
    public static final Set<ErrorCode> TO_ONE =
            Set.of(ErrorCode.TIMEOUT, ErrorCode.CONNECTION_LOST, ErrorCode.NOT_READY);

    private final ClientContext context;
    private final long timeoutNanos;
    private final Set<ErrorCode> unanswered;
    private final Supplier<CompletableFuture<T>> question;
    private @Nullable ClientException lastFailure;

    public RepeatedQuestion(
            ClientContext context,
            long timeoutNanos,
            Set<ErrorCode> unanswered,
            Supplier<CompletableFuture<T>> question) {
        this.context = context;
        this.timeoutNanos = timeoutNanos;
        this.unanswered = unanswered;
        this.question = question;
    }

    public void start(CompletableFuture<T> result) {
        Runnable late = () -> result.completeExceptionally(
                lastFailure != null
                        ? lastFailure
                        : new ClientException(
                                ErrorCode.NO_QUORUM, context.errors.explain("too few members answered in time")));
        Futures.whenDone(result, context.loop.schedule(timeoutNanos, late)::cancel);
        ask(result);
    }

    private void ask(CompletableFuture<T> result) {
        if (result.isDone()) {
            return;
        }
        long began = context.now();
        CompletableFuture<?> unused = question.get().whenComplete((answer, failure) -> {
            if (failure == null) {
                result.complete(answer);
            } else if (unanswered.contains(RequestFailures.of(failure).code()) && hasMetSilence(began)) {
                lastFailure = RequestFailures.of(failure);
                context.loop.schedule(context.setup.timeouts().longestBackoff(), () -> ask(result));
            } else {
                result.completeExceptionally(Futures.cause(failure));
            }
        });
    }

    private boolean hasMetSilence(long began) {
        return context.now() - began >= Math.min(context.setup.timeouts().attempt(), timeoutNanos / 2)
                || context.errors.someDialHangs();
    }
}
