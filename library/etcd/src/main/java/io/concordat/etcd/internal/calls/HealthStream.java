package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.wire.Maintenance.HealthCheckRequest;
import io.concordat.etcd.internal.wire.Maintenance.HealthCheckResponse;
import io.concordat.etcd.internal.wire.Maintenance.HealthCheckResponse.ServingStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One call of gRPC's {@code Health/Watch}: the status, then each change of it. */
final class HealthStream implements Receiver<HealthCheckRequest> {
    private static final long POLL_MILLIS = 200;

    private final Responder out;
    private final StoreLink store;
    private final Predicate<String> isKnown;
    private @Nullable Future<?> timer;
    private @Nullable HealthCheckResponse reported;

    /** {@code isKnown}: whether the port has the service of a request. */
    HealthStream(Responder out, StoreLink store, Predicate<String> isKnown) {
        this.out = out;
        this.store = store;
        this.isKnown = isKnown;
    }

    /** {@code Health/Check}. */
    static CompletableFuture<HealthCheckResponse> check(
            HealthCheckRequest request, StoreLink store, Predicate<String> isKnown) {
        if (!isKnown.test(request.getService())) {
            throw new EtcdException(EtcdException.NOT_FOUND, "unknown service");
        }
        return CompletableFuture.completedFuture(status(store));
    }

    /** All services of the port have the same status. */
    private static HealthCheckResponse status(StoreLink store) {
        return response(store.serves() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    @Override
    public void received(HealthCheckRequest request) {
        if (isKnown.test(request.getService())) {
            timer = store.loop.scheduleWithFixedDelay(this::report, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            // The protocol keeps such a call open.
            out.send(response(ServingStatus.SERVICE_UNKNOWN));
        }
    }

    private void report() {
        HealthCheckResponse now = status(store);
        if (reported == null || (!now.equals(reported) && out.ready())) {
            reported = now;
            out.send(now);
        }
    }

    @Override
    public void closed() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
