package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One request and its response. If the client goes away, the handler's future is cancelled. */
final class UnaryCall<Q, R> implements Receiver<Q> {
    private final Responder out;
    private final Function<Q, CompletableFuture<? extends R>> handler;
    private final Consumer<R> sender;
    private @Nullable CompletableFuture<? extends R> running;

    /** {@code sender} passes a response to {@code out}. */
    UnaryCall(Responder out, Function<Q, CompletableFuture<? extends R>> handler, Consumer<R> sender) {
        this.out = out;
        this.handler = handler;
        this.sender = sender;
    }

    @Override
    public void received(Q request) {
        CompletableFuture<? extends R> response;
        try {
            response = handler.apply(request);
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        running = response;
        Stages.whenDone(response, (result, error) -> {
            if (result != null) {
                sender.accept(result);
            }
            out.end(error);
        });
    }

    @Override
    public void halfClosed() {
        if (running == null) {
            out.end(new EtcdException(EtcdException.INTERNAL, "concordat: the call has no request"));
        }
    }

    @Override
    public void closed() {
        if (running != null && !running.isDone()) {
            running.cancel(false);
        }
    }
}
