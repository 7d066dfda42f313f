import static java.util.concurrent.CompletableFuture.completedFuture;

import io.concordat.remote.ConcordatClient;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

public final class AsyncLocks {
    public static <T> CompletableFuture<T> withLock(
            LockClient locks, LockRequest request, Function<HeldLock, CompletableFuture<T>> work) {
        CompletableFuture<HeldLock> acquired = locks.acquireAsync(request);
        CompletableFuture<T> done = acquired
                .thenCompose(held -> completedFuture(held)
                        .thenCompose(work) // also catches what the work throws
                        .whenComplete((result, failure) -> held.releaseAsync()))
                .copy(); // cancelling the copy cannot skip the release
        done.whenComplete((result, failure) -> acquired.cancel(false)); // a caller that gives up leaves the queue
        return done;
    }

    public static void main(String[] args) throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(Path.of("c/client.toml"))) {
            LockRequest request = LockRequest.exclusive("orders/43").within(Duration.ofSeconds(30));
            StringBuffer order = new StringBuffer();
            try (HeldLock other = client.locks().acquire(request)) {
                withLock(client.locks(), request, held -> completedFuture(order.append("refunded"))).cancel(false);
            }
            var next = withLock(client.locks(), request, held -> completedFuture(order.append("shipped")));
            System.out.println("the order is " + next.join()); // prints the order is shipped
        }
    }
}
