package io.concordat.remote;

import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.error.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Waits for the requests of an administrator. */
final class Blocking {
    private Blocking() {}

    /** Each of these futures ends by its deadline. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (InterruptedException e) {
            future.cancel(false);
            Thread.currentThread().interrupt();
            throw new ClientException(ErrorCode.TIMEOUT, "the thread was interrupted; a change may still take effect");
        } catch (ExecutionException e) {
            throw Futures.cause(e) instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException(Futures.cause(e));
        }
    }
}
