package io.concordat.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.Right;
import io.concordat.files.ClusterFile;
import io.concordat.gateway.internal.serve.GatewayLimits;
import io.concordat.gateway.internal.serve.GatewayServer;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls and changes through a gateway, with one member behind it. */
@Tag("smoke")
@SuppressWarnings("NullAway.Init")
class GatewayCallsTest {
    @TempDir
    static Path directory;

    private static StallCluster cluster;
    private static HttpGateway gateway;
    private final List<HttpWire> wires = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = new StallCluster(directory.resolve("c"), "raft", 1).start();
        gateway = StallCluster.gateway().start(cluster.tokens);
    }

    @AfterAll
    static void stop() {
        gateway.close();
        cluster.close();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (HttpWire wire : wires) {
            wire.close();
        }
    }

    private HttpWire connect(int port, String token) throws IOException {
        wires.add(new HttpWire(port, token));
        return wires.get(wires.size() - 1);
    }

    private HttpWire connect(String token) throws IOException {
        return connect(gateway.uri().getPort(), token);
    }

    private HttpWire connect() throws IOException {
        return connect(cluster.token);
    }

    @Test
    void commandsAndQueriesShareAConnectionAndKeepTheirOrder() throws Exception {
        HttpWire wire = connect();
        assertThat(wire.post("/stall/Count", "{'item':'tea'}").body()).isEqualTo("{'reply':null}");
        wire.send("/stall/Add", "{'item':'tea','count':2}")
                .send("/stall/Add", "{'item':'tea','count':'9007199254740990'}")
                .send("/stall/Count", "{'item':'tea'}");
        assertThat(wire.response().body()).isEqualTo("{'reply':2}");
        assertThat(wire.response().body()).isEqualTo("{'reply':'9007199254740992'}");
        assertThat(wire.response().body()).isEqualTo("{'reply':'9007199254740992'}");
        assertThat(wire.get("/metrics").body())
                .contains("concordat_gateway_calls_seconds_count{machine='stall',request='Add',waited='false'}");
        assertThat(wire.get("/openapi.json").body())
                .isEqualTo(StallCluster.gateway().openApi().replace('"', '\''));
        StallCluster.eventually(() -> connect("").get("/readyz").status() == 200);
    }

    @Test
    void aCallWaitsUntilItsValueComesOrItsCallerLeaves() throws Exception {
        HttpWire calls = connect();
        assertThat(calls.post("/stall/Count?wait=2s", "{'item':'fig'}").body()).isEqualTo("{'reply':null}");
        HttpWire worker = connect().send("/stall/Take?wait=1m", "{'item':'fig'}");
        StallCluster.eventually(() -> Stall.TRIED.contains("fig"));
        calls.post("/stall/Add", "{'item':'fig','count':3}");
        assertThat(worker.response().body()).isEqualTo("{'reply':3}");

        worker.send("/stall/Take?wait=5m", "{'item':'nut'}");
        StallCluster.eventually(() -> Stall.TRIED.contains("nut"));
        worker.close();
        StallCluster.eventually(
                () -> calls.get("/metrics").body().contains("_count{machine='stall',request='Take',waited='true'} 2"));
        HttpWire next = connect().send("/stall/Take?wait=1m", "{'item':'nut'}");
        calls.post("/stall/Add", "{'item':'nut','count':5}");
        assertThat(next.response().body()).isEqualTo("{'reply':5}");
    }

    @Test
    void aBodyMayBeLargeChunkedOrAnnounced() throws Exception {
        HttpWire wire = connect();
        assertThat(wire.post("/stall/Length", "{'text':'" + "x".repeat(200_000) + "'}")
                        .body())
                .isEqualTo("{'reply':200000}");
        wire.head("POST /stall/Length", "Transfer-Encoding: chunked", "Expect: 100-continue");
        assertThat(wire.response().status()).isEqualTo(100);
        wire.raw("a\r\n{\"text\":\"\u00c3\r\n3\r\n\u00a9\"}\r\n0\r\n\r\n");
        assertThat(wire.response().body()).isEqualTo("{'reply':1}");
    }

    @Test
    void aWrongRequestIsRefusedWithItsCauseAndKeepsItsConnection() throws Exception {
        HttpWire wire = connect();
        HttpWire.Response misspelled = wire.post("/stall/Add", "{'item':'rye','count':1,'cuont':1}");
        misspelled.isProblem(400, "USAGE", "no");
        assertThat(misspelled.body()).contains("field cuont: there is no such field");
        wire.post("/stall/Add", "{'item':'\u00ff','count':1}").isProblem(400, "USAGE", "no");
        wire.post("/stall/Add?dry=1", "{'item':'rye','count':1}").isProblem(400, "USAGE", "no");
        wire.post("/stall/Add?wait=1s", "{'item':'rye','count':1}").isProblem(400, "USAGE", "no");
        for (String wait : List.of("soon", "-1s", "301s", "1s&wait=2s", "%zz")) {
            wire.post("/stall/Count?wait=" + wait, "{'item':'rye'}").isProblem(400, "USAGE", "no");
        }
        for (String path : List.of("/stall/Sub", "/stalls/Add", "/main/Add", "/stall", "/stall/Add/", "/a%20b/Add")) {
            wire.post(path, "{}").isProblem(404, "USAGE", "no");
        }
        wire.get("/stall/Who").isProblem(405, "USAGE", "no");
        assertThat(wire.post("/stall/Count", "{'item':'rye'}").body()).isEqualTo("{'reply':null}");
    }

    @Test
    void aCommandThatThrowsHasChangedNothing() throws Exception {
        HttpWire wire = connect();
        wire.post("/stall/Add", "{'item':'gold','count':'" + Long.MAX_VALUE + "'}");
        wire.post("/stall/Add", "{'item':'gold','count':1}").isProblem(500, "FAILED", "no");
    }

    @Test
    void aCommandWhoseReplyIsLostSaysThatItWasExecuted() throws Exception {
        connect().post("/stall/Letters", "{'count':9000000}").isProblem(502, "REPLY_DROPPED", "yes");
    }

    @Test
    void aCommandWithoutAnAnswerIsUnknownAndAQueryIsNot() throws Exception {
        try (HttpGateway hasty =
                StallCluster.gateway().timeout(Duration.ofSeconds(1)).start(cluster.tokens)) {
            HttpWire wire = connect(hasty.uri().getPort(), cluster.token);
            StallCluster.eventually(() -> wire.post("/stall/Who", "").status() == 200);
            try {
                wire.post("/stall/Block", "").isProblem(504, "TIMEOUT", "unknown");
                Stall.BLOCKED.acquire();
                HttpWire.Response query = wire.post("/stall/Count", "{'item':'a'}");
                assertThat(query.status()).isEqualTo(503);
                assertThat(query.body()).contains("'executed':'no'");
            } finally {
                Stall.UNBLOCKED.release();
            }
        }
    }

    @Test
    void aStopLetsARunningCallEndAndRefusesTheNext() throws Exception {
        HttpGateway stopping = StallCluster.gateway().start(cluster.tokens);
        int port = stopping.uri().getPort();
        HttpWire idle = connect(port, cluster.token);
        idle.get("/metrics");
        HttpWire stream = connect(port, cluster.token);
        stream.get("/stall/changes");
        HttpWire waiting = connect(port, cluster.token).send("/stall/Take?wait=5m", "{'item':'yam'}");
        StallCluster.eventually(() -> Stall.TRIED.contains("yam"));
        HttpWire running = connect(port, cluster.token).send("/stall/Block", "");
        Stall.BLOCKED.acquire();
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(stopping::close);
        try {
            StallCluster.eventually(() -> idle.get("/metrics").head().contains("connection: close"));
            assertThat(stopped).isNotDone();
        } finally {
            Stall.UNBLOCKED.release();
        }
        assertThat(running.response().body()).isEqualTo("{'reply':null}");
        assertThat(stream.eventWith("event: problem")).contains("NOT_READY");
        // It is 504 if an attempt is under way.
        HttpWire.Response ended = waiting.response();
        assertThat(ended.status()).isIn(503, 504);
        assertThat(ended.toString()).doesNotContain("NO_QUORUM");
        stopped.get();
    }

    @Test
    void eachTokenHasTheNameAndTheRightsOfItsKey() throws Exception {
        String writer = cluster.enrol("ann", Right.write("stall", ""));
        String reader = cluster.enrol("bob", Right.read("stall", ""));
        String stranger = cluster.enrol("cid", Right.read("stall", "some/"));

        assertThat(connect(writer).post("/stall/Who", "").body()).isEqualTo("{'reply':'ann'}");
        assertThat(connect(reader).post("/stall/Count", "{'item':'a'}").status())
                .isEqualTo(200);
        connect(reader).post("/stall/Who", "").isProblem(403, "WRONG_IDENTITY", "no");
        HttpWire stream = connect(stranger);
        stream.get("/stall/changes");
        assertThat(stream.event()).startsWith("event: problem").contains("WRONG_IDENTITY");
    }

    /** The stream's own heartbeats keep a read from timing out. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aRevokedTokenLosesItsStreamAndItsConnection() throws Exception {
        String token = cluster.tokens.add("brief", cluster.directory.resolve("client.toml"));
        HttpWire calls = connect(token);
        assertThat(calls.post("/stall/Who", "").status()).isEqualTo(200);
        HttpWire stream = connect(token);
        stream.get("/stall/changes");

        cluster.tokens.revoke("brief");

        stream.eventWith("event: problem");
        assertThat(stream.event()).isEmpty();
        calls.post("/stall/Who", "").isProblem(401, "WRONG_IDENTITY", "no");
        assertThat(connect().post("/stall/Who", "").status()).isEqualTo(200);
    }

    @Test
    void theGroupsOfATypeAreServedWhileTheyExist() throws Exception {
        HttpWire wire = connect();
        String add = "{'item':'tea','count':1}";
        wire.post("/north/Add", add).isProblem(404, "USAGE", "no");
        try (ConcordatAdmin admin = cluster.admin()) {
            admin.createGroups("booth", List.of("north"));
            assertThat(wire.post("/north/Add", add).body()).isEqualTo("{'reply':1}");
            admin.removeGroups(List.of("north"));
            admin.createGroups("kiosk", List.of("north"));
            assertThat(wire.post("/north/Add", add).body()).contains("'executed':'no'");
            wire.post("/north/Add", add).isProblem(404, "USAGE", "no");
            admin.removeGroups(List.of("north"));
            admin.createGroups("booth", List.of("north"));
            StallCluster.eventually(() -> wire.post("/north/Add", add).body().equals("{'reply':1}"));
        }
    }

    @Test
    void changesResumeAfterTheirIdWhichNamesTheClusterAndTheGroup() throws Exception {
        HttpWire calls = connect();
        HttpWire first = connect();
        assertThat(first.get("/stall/changes").head()).contains("text/event-stream");
        calls.post("/stall/Add", "{'item':'one','count':1}");
        String event = first.eventWith("'one'");
        assertThat(event).contains("event: changes", "[{'request':'Add','fields':{'item':'one','count':1},'reply':1}]");
        String id = event.substring("id: ".length(), event.indexOf('\n'));
        assertThat(id)
                .startsWith(ClusterFile.read(cluster.directory.resolve("cluster.toml"))
                                .id()
                                .toHex() + ".stall.");

        calls.post("/stall/Spoil", "{'item':'one'}");
        HttpWire second = connect();
        second.get("/stall/changes", "Last-Event-ID: " + id);
        assertThat(second.event()).contains("'request':'Spoil'");
        assertThat(second.event()).startsWith("event: gap").contains("changed-without-command");

        for (String foreign : List.of("0" + id, id.replace("stall", "other"))) {
            calls.get("/stall/changes", "Last-Event-ID: " + foreign).isProblem(409, "WRONG_CLUSTER", "no");
        }
        calls.get("/stall/changes", "Last-Event-ID: 17").isProblem(400, "USAGE", "no");
    }

    @Test
    void changesThatTheMembersHaveDroppedAreAGap() throws Exception {
        try (StallCluster brief =
                        new StallCluster(directory.resolve("brief"), "raft", 1, "changes.kept-bytes", "1MiB").start();
                HttpGateway own = StallCluster.gateway().start(brief.tokens)) {
            HttpWire wire = connect(own.uri().getPort(), brief.token);
            for (int i = 0; i < 10; i++) {
                wire.post("/stall/Letters", "{'count':300000}");
            }
            wire.get("/stall/changes");
            assertThat(wire.event())
                    .matches("id: \\w+\\.stall\\.(\\d+)\nevent: gap\ndata: \\{'index':\\1,'reason':'missing'}\n\n");
        }
    }

    @Test
    void aReaderThatTakesNothingIsCutAndItsMemoryIsFreed() throws Exception {
        Duration ample = Duration.ofMinutes(2);
        GatewayLimits limits = new GatewayLimits(10, 1, 1 << 20, 64 << 20, ample, Duration.ofMillis(500), ample);
        try (GatewayServer server = cluster.limited(limits)) {
            int port = server.address().getPort();
            HttpWire stream = connect(port, cluster.token);
            stream.get("/stall/changes");
            HttpWire watcher = connect(port, cluster.token);
            watcher.get("/stall/changes").isProblem(503, "BUSY", "no");
            HttpWire calls = connect(port, cluster.token);
            for (int i = 0; i < 30; i++) {
                calls.send("/stall/Letters", "{'count':900000}");
            }
            StallCluster.eventually(() -> watcher.get("/metrics").body().contains("{reason='slow-reader'} 2.0"));
            StallCluster.eventually(() -> watcher.get("/metrics").body().contains("gateway_streams 0.0"));
            StallCluster.eventually(() -> watcher.get("/metrics").body().contains("buffered_bytes 0.0"));
        }
    }
}
