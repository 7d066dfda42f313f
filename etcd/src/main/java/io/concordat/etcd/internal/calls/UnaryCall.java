package io.concordat.etcd.internal.calls;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One request and its response. If the client goes away, the handler's future is cancelled. */
final class UnaryCall<Q extends Message> implements Receiver<Q> {
    private static final long MAX_WAITING_BYTES = 32 << 20;
    private static final int OVERHEAD = 1_024;

    private final Responder out;
    private final Function<Q, CompletableFuture<? extends Message>> handler;
    /** Of the requests of all clients that have no response yet. */
    private final AtomicLong waitingBytes;

    private @Nullable Q request;
    private @Nullable CompletableFuture<? extends Message> running;

    UnaryCall(Responder out, Function<Q, CompletableFuture<? extends Message>> handler, AtomicLong waitingBytes) {
        this.out = out;
        this.handler = handler;
        this.waitingBytes = waitingBytes;
    }

    @Override
    public void received(Q one) {
        request = one;
    }

    @Override
    public void halfClosed() {
        Q one = request;
        if (one == null) {
            out.end(new EtcdException(EtcdException.INTERNAL, "concordat: the call has no request"));
            return;
        }
        long cost = (long) OVERHEAD + one.getSerializedSize();
        CompletableFuture<? extends Message> response;
        try {
            if (waitingBytes.addAndGet(cost) > MAX_WAITING_BYTES) {
                throw EtcdError.TOO_MANY_REQUESTS.exception();
            }
            response = handler.apply(one);
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        running = response;
        Stages.whenDone(response, (result, error) -> {
            waitingBytes.addAndGet(-cost);
            if (result != null) {
                out.send(result);
            }
            out.end(error);
        });
    }

    @Override
    public void closed() {
        if (running != null && !running.isDone()) {
            running.cancel(false);
        }
    }
}
