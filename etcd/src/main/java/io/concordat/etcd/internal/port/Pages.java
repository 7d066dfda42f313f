package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.calls.MaintenanceCalls;
import io.concordat.etcd.internal.calls.StoreLink;
import io.concordat.etcd.internal.state.StoreView;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Optional;

/** The pages that etcd's clients and their monitors read with a GET. */
final class Pages {
    private final StoreLink store;

    Pages(StoreLink store) {
        this.store = store;
    }

    Optional<FullHttpResponse> at(String path) {
        boolean serves = store.serves();
        HttpResponseStatus health = serves ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
        return Optional.ofNullable(
                switch (path) {
                    case "/version" ->
                        GatewayJson.response(
                                HttpResponseStatus.OK,
                                "{\"etcdserver\":\"" + MaintenanceCalls.VERSION + "\",\"etcdcluster\":\"3.5.0\"}");
                    case "/health" -> GatewayJson.response(health, "{\"health\":\"" + serves + "\"}");
                    case "/livez" -> text(HttpResponseStatus.OK, "ok\n");
                    case "/readyz" -> text(health, serves ? "ok\n" : "no leader\n");
                    case "/metrics" -> text(HttpResponseStatus.OK, metrics(serves));
                    default -> null;
                });
    }

    /** Under etcd's names. The node's HTTP port has all other metrics. */
    private String metrics(boolean serves) {
        String leader = gauge("etcd_server_has_leader", serves ? 1 : 0);
        if (!serves) {
            return leader;
        }
        StoreView.Figures figures = store.newest().figures();
        return leader
                + gauge("etcd_debugging_mvcc_current_revision", figures.revision())
                + gauge("etcd_debugging_mvcc_compact_revision", Math.max(0, figures.compacted()))
                + gauge("etcd_mvcc_db_total_size_in_bytes", figures.bytes())
                + gauge("etcd_server_quota_backend_bytes", figures.rules().getQuotaBytes());
    }

    private static String gauge(String name, long value) {
        return "# TYPE " + name + " gauge\n" + name + " " + value + "\n";
    }

    private static FullHttpResponse text(HttpResponseStatus status, String body) {
        return GatewayJson.response(status, "text/plain; charset=utf-8", body);
    }
}
