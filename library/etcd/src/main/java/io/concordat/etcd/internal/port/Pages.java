package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.calls.MaintenanceCalls;
import io.concordat.etcd.internal.calls.StoreLink;
import io.concordat.etcd.internal.state.StoreView;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The pages that etcd's clients and their monitors read with a GET. */
public final class Pages {
    private static final String LINEARIZABLE = "linearizable_read";
    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");
    /** The checks of etcd's probes. Only {@link #LINEARIZABLE} can fail here: a wrong state also fails that one. */
    private static final Map<String, List<String>> CHECKS = Map.of(
            "/livez", List.of("serializable_read"),
            "/readyz", List.of("data_corruption", "serializable_read", LINEARIZABLE, "non_learner"));

    private final StoreLink store;

    public Pages(StoreLink store) {
        this.store = store;
    }

    /** Null if there is no such page. */
    @Nullable
    Page at(String path, Map<String, List<String>> query) {
        List<String> excluded = query.getOrDefault("exclude", List.of());
        return switch (path) {
            case "/version" ->
                Page.json(
                        HttpResponseStatus.OK,
                        "{\"etcdserver\":\"" + MaintenanceCalls.VERSION + "\",\"etcdcluster\":\"3.5.0\"}");
            case "/health" ->
                health(excluded, query.getOrDefault("serializable", List.of()).indexOf("true") == 0);
            case "/metrics" -> Page.text(HttpResponseStatus.OK, metrics(store.serves()));
            default -> probe(path, excluded, query.containsKey("verbose"));
        };
    }

    /** Manifests use {@code serializable} for liveness, so that a lost quorum does not restart the survivors. */
    private Page health(List<String> excluded, boolean serializable) {
        if (store.isFull() && !excluded.contains("NOSPACE")) {
            return Page.json(
                    HttpResponseStatus.SERVICE_UNAVAILABLE, "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}");
        }
        boolean healthy = serializable || store.serves();
        return Page.json(
                healthy ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                "{\"health\":\"" + healthy + "\"}");
    }

    private @Nullable Page probe(String path, List<String> excluded, boolean verbose) {
        int slash = path.indexOf('/', 1);
        List<String> known = CHECKS.get(slash < 0 ? path : path.substring(0, slash));
        String single = path.substring(slash + 1);
        if (known == null || (slash >= 0 && !known.contains(single))) {
            return null;
        }
        StringBuilder report = new StringBuilder();
        boolean passed = true;
        for (String check : known) {
            if (slash < 0 ? !excluded.contains(check) : check.equals(single)) {
                boolean ok = !check.equals(LINEARIZABLE) || store.serves();
                report.append(ok ? "[+]" + check + " ok\n" : "[-]" + check + " failed: etcdserver: no leader\n");
                passed &= ok;
            }
        }
        return passed
                ? Page.text(HttpResponseStatus.OK, (verbose ? report : "") + "ok\n")
                : Page.text(HttpResponseStatus.SERVICE_UNAVAILABLE, report.toString());
    }

    /** Under etcd's names. The node's HTTP port has all other metrics. */
    private String metrics(boolean serves) {
        String always = gauge("etcd_server_has_leader", serves ? 1 : 0)
                + gauge("process_resident_memory_bytes", residentBytes());
        if (!serves) {
            return always;
        }
        StoreView.Figures figures = store.newest().figures();
        return always
                + gauge("etcd_debugging_mvcc_current_revision", figures.revision())
                + gauge("etcd_debugging_mvcc_compact_revision", Math.max(0, figures.compacted()))
                + gauge("etcd_mvcc_db_total_size_in_bytes", figures.bytes())
                + gauge("etcd_server_quota_backend_bytes", figures.rules().getQuotaBytes());
    }

    /** Only Linux tells it. Elsewhere the size of the heap is the nearest value. */
    private static long residentBytes() {
        long heap = Runtime.getRuntime().totalMemory();
        try {
            Matcher resident =
                    RESIDENT.matcher(Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1));
            return resident.find() ? Long.parseLong(resident.group(1)) << 10 : heap;
        } catch (IOException e) {
            return heap;
        }
    }

    private static String gauge(String name, long value) {
        return "# TYPE " + name + " gauge\n" + name + " " + value + "\n";
    }
}
