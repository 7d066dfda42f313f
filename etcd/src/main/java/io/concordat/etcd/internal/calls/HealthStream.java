package io.concordat.etcd.internal.calls;

import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.wire.Maintenance.HealthCheckRequest;
import io.concordat.etcd.internal.wire.Maintenance.HealthCheckResponse;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One call of gRPC's {@code Health/Watch}: the status, then each change of it. */
final class HealthStream implements Receiver<HealthCheckRequest> {
    private static final long POLL_MILLIS = 200;

    private final Responder out;
    private final StoreLink store;
    private @Nullable Future<?> timer;
    private @Nullable HealthCheckResponse reported;

    HealthStream(Responder out, StoreLink store) {
        this.out = out;
        this.store = store;
    }

    /** All services of the port have the same status. */
    static HealthCheckResponse status(StoreLink store) {
        return HealthCheckResponse.newBuilder()
                .setStatus(
                        store.serves()
                                ? HealthCheckResponse.ServingStatus.SERVING
                                : HealthCheckResponse.ServingStatus.NOT_SERVING)
                .build();
    }

    @Override
    public void received(HealthCheckRequest request) {
        timer = store.loop.scheduleWithFixedDelay(this::report, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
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
