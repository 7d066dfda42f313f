package io.concordat.node.internal.http;

import io.concordat.api.Condition;
import io.concordat.api.internal.StatusConditions;
import io.concordat.config.Settings;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import io.concordat.files.ConfigKeys;
import io.concordat.files.NodeFile;
import io.concordat.node.NodeMetrics;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.node.internal.http.SingleRequest.Answer;
import io.concordat.node.internal.json.Json;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.meters.DiskSpace;
import io.concordat.pacing.internal.PortBudget;
import io.concordat.transport.wire.ClientWire.StatusReply;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for monitoring systems: {@code /metrics} for Prometheus, {@code /livez}, {@code /readyz}, {@code
 * /status}; and the {@link StatusPage}.
 */
public final class HttpPort implements AutoCloseable {
    private final StatusPage statusPage;
    private final HttpListener server;
    private final PrometheusExport prometheus = PrometheusExport.create();
    private final MeterRegistry registry = prometheus.registry();
    private final JvmGcMetrics garbage = new JvmGcMetrics();

    private HttpPort(InetSocketAddress address, HostedNode node, NodeDirectory directory, PortBudget budget)
            throws IOException {
        long reserve = ConfigKeys.bytes(directory.own().settings(), "disk.reserve");
        this.statusPage =
                new StatusPage(node, () -> DiskSpace.of(directory.home().resolve(NodeFile.DATA), reserve));
        this.server = new HttpListener(address, budget, path -> page(path, node));
        statusPage.start();
        new NodeMetrics(node).bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        garbage.bindTo(registry);
    }

    /** Null unless {@code http.enabled} is set. Throws {@link StartRefused} when the port is taken. */
    public static @Nullable HttpPort open(HostedNode node, NodeDirectory directory, int peerPort, PortBudget budget)
            throws StartRefused {
        Settings settings = directory.own().settings();
        if (!settings.flag("http.enabled", false)) {
            return null;
        }

        String host = ConfigKeys.text(settings, "http.listen");
        int port = NodeDirectory.httpPort(peerPort);
        try {
            return new HttpPort(new InetSocketAddress(host, port), node, directory, budget);
        } catch (IOException e) {
            // A supervisor should try again: at boot, the address may come later than the node.
            throw new StartRefused(
                    ErrorCode.NOT_READY,
                    Advice.with(
                            "the HTTP port " + host + ":" + port + " cannot be opened: " + e.getMessage(),
                            "Free that port, or change http.listen or http.enabled in node.toml."),
                    e);
        }
    }

    private Answer page(String path, HostedNode node) {
        return switch (path) {
            case "/metrics" ->
                new Answer(
                        200,
                        "text/plain; version=0.0.4; charset=utf-8",
                        prometheus.text().get());
            case "/livez" ->
                node.host.failed() ? Answer.text(503, "the node has failed, see its log") : Answer.text(200, "ok");
            case "/readyz" -> ready(node);
            case "/status" -> new Answer(200, "application/json", status(node) + "\n");
            default ->
                Objects.requireNonNullElse(
                        statusPage.answer(path),
                        Answer.text(404, "there are /, /metrics, /livez, /readyz and /status"));
        };
    }

    private static Answer ready(HostedNode node) {
        List<String> waiting = node.conditions().stream()
                .filter(each -> !each.isWarning())
                .map(Condition::toString)
                .toList();
        return waiting.isEmpty() ? Answer.text(200, "ready") : Answer.text(503, String.join("\n", waiting));
    }

    private static String status(HostedNode node) {
        List<Map<String, Object>> groups = new ArrayList<>();
        for (StatusReply status : node.metrics().values()) {
            Map<String, Object> group = Json.object("group", status.getGroup(), "protocol", status.getProtocol());
            group.put("role", status.getRole());
            group.put(ProtocolTraits.of(status.getProtocol()).wordForTerm(), status.getTerm());
            group.put("epoch", status.getEpoch());
            group.put("leader", status.getLeader());
            group.put("commitIndex", status.getCommitIndex());
            group.put("appliedIndex", status.getAppliedIndex());
            group.put("ready", status.getConditionsCount() == 0);
            group.put("conditions", StatusConditions.of(status));
            if (!status.getLastViewChange().isEmpty()) {
                group.put("lastViewChange", status.getLastViewChange());
            }
            if (status.getFailedCalls() != 0) {
                group.put("failedCalls", status.getFailedCalls());
                group.put("lastFailedCall", status.getLastFailedCall());
            }
            if (status.getLeaderTaskFailures() != 0) {
                group.put("leaderTaskFailures", status.getLeaderTaskFailures());
            }
            if (status.getTimersOverdueMillis() != 0) {
                group.put("timersOverdueMillis", status.getTimersOverdueMillis());
            }
            groups.add(group);
        }
        return Json.of(Json.object("node", node.id(), "groups", groups));
    }

    @Override
    public void close() {
        server.close();
        statusPage.close();
        garbage.close();
        registry.close();
    }
}
