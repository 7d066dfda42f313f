package io.concordat.node;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.concordat.api.Condition;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigKeys;
import io.concordat.transport.wire.ClientWire.StatusReply;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for monitoring systems: {@code /metrics} for Prometheus, {@code /livez}, {@code /readyz}, {@code
 * /status}.
 */
final class HttpPort implements AutoCloseable {
    private static final int AFTER_PEER_PORT = 2;
    private static final int THREADS = 8;
    /**
     * The JDK's server has these limits as properties alone. Without them unfinished requests hold threads and files
     * for ever.
     */
    private static final Map<String, String> LIMITS = Map.of(
            "sun.net.httpserver.maxReqTime", "5",
            "sun.net.httpserver.maxRspTime", "30",
            "jdk.httpserver.maxConnections", "100");

    private final HttpServer server;
    private final ExecutorService threads;
    private final PrometheusExport prometheus = PrometheusExport.create();
    private final MeterRegistry registry = prometheus.registry();
    private final JvmGcMetrics garbage = new JvmGcMetrics();

    private record Answer(int status, String type, String body) {}

    private HttpPort(HttpServer server, RunningNode node) {
        this.server = server;
        this.threads = Executors.newFixedThreadPool(THREADS, task -> {
            Thread thread = new Thread(task, "http");
            thread.setDaemon(true);
            return thread;
        });
        new NodeMetrics(node).bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        garbage.bindTo(registry);
        server.setExecutor(threads);
        serve(
                "/metrics",
                () -> new Answer(
                        200,
                        "text/plain; version=0.0.4; charset=utf-8",
                        prometheus.text().get()));
        serve(
                "/livez",
                () -> node.failed()
                        ? new Answer(503, "text/plain", "the node has failed, see its log\n")
                        : new Answer(200, "text/plain", "ok\n"));
        serve("/readyz", () -> ready(node));
        serve("/status", () -> new Answer(200, "application/json", status(node) + "\n"));
        server.start();
    }

    /** Null unless {@code http.enabled} is set. Throws {@link StartRefused} when the port is taken. */
    static @Nullable HttpPort open(RunningNode node, Settings settings) throws StartRefused {
        if (!settings.flag("http.enabled", false)) {
            return null;
        }
        LIMITS.forEach((name, value) -> {
            if (System.getProperty(name) == null) {
                System.setProperty(name, value);
            }
        });
        String host = ConfigKeys.text(settings, "http.listen");
        int port = node.entry().peerPort() + AFTER_PEER_PORT;
        try {
            return new HttpPort(HttpServer.create(new InetSocketAddress(host, port), 0), node);
        } catch (IOException e) {
            throw new StartRefused(
                    ErrorCode.USAGE, "the HTTP port " + host + ":" + port + " cannot be opened: " + e, e);
        }
    }

    private void serve(String path, Supplier<Answer> answer) {
        server.createContext(path, exchange -> {
            boolean known = exchange.getRequestURI().getPath().equals(path);
            boolean read = exchange.getRequestMethod().matches("GET|HEAD");
            send(
                    exchange,
                    !known
                            ? new Answer(404, "text/plain", "there are /metrics, /livez, /readyz and /status\n")
                            : read ? answer.get() : new Answer(405, "text/plain", "only GET\n"));
        });
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", answer.type());
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(answer.status(), head ? -1 : body.length);
            if (!head) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    private static Answer ready(RunningNode node) {
        List<String> waiting =
                node.conditions().stream().map(Condition::toString).toList();
        return waiting.isEmpty()
                ? new Answer(200, "text/plain", "ready\n")
                : new Answer(503, "text/plain", String.join("\n", waiting) + "\n");
    }

    private static String status(RunningNode node) {
        List<Map<String, Object>> groups = new ArrayList<>();
        for (StatusReply status : node.metrics().values()) {
            Map<String, Object> group = Json.object("group", status.getGroup(), "protocol", status.getProtocol());
            group.put("role", status.getRole());
            group.put(status.getProtocol().equals("pbft") ? "view" : "term", status.getTerm());
            group.put("epoch", status.getEpoch());
            group.put("leader", status.getLeader());
            group.put("commitIndex", status.getCommitIndex());
            group.put("appliedIndex", status.getAppliedIndex());
            group.put("ready", status.getConditionsCount() == 0);
            group.put("conditions", status.getConditionsMap());
            groups.add(group);
        }
        return Json.of(Json.object("node", node.entry().node(), "groups", groups));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdown();
        garbage.close();
        registry.close();
    }
}
