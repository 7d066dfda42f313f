package io.concordat.node.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.config.Settings;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.json.Json;
import io.concordat.node.internal.meters.DiskSpace;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.transport.wire.CertificateWire.CertificateStatus;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the node gives to the status page and to the alert rules. A browser runs in checks/acceptance/run status-page.
 */
@Timeout(60)
@Tag("slow")
class StatusPageTest {
    private static final long SECOND = 1_000_000_000L;
    private static final DiskSpace ROOMY = new DiskSpace(900, 1_000, 100);

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void aNodeShowsTheOtherMembersAndExportsWhatTheAlertsNeed(@TempDir Path home) throws Exception {
        int base = PortAllocator.freeRun(30);
        new ClusterInit(home, "raft", 3, List.of("127.0.0.1"), base, Map.of("http.enabled", "true"), false).write();
        try (Node one = Concordat.node(home.resolve("node-1"))
                        .set("log.history", "1GiB")
                        .start();
                Node two = Concordat.node(home.resolve("node-2")).start()) {
            String json;
            do {
                json = get(base, "/page.json").body();
            } while (!json.contains("\"role\":\"leader\"")
                    || !json.contains("\"role\":\"follower\"")
                    || !json.contains("Node 3 does not answer"));
            assertThat(json)
                    .startsWith("{\"node\":" + one.id() + ",\"epoch\":0,\"protocol\":\"raft\",\"quorum\":2,")
                    .contains("Node 3 does not answer: ", ":" + (base + 20) + "\",\"state\":\"unreachable\"}")
                    .doesNotContain("Node " + two.id() + " does not answer");

            for (String file : List.of("/", "/page.js", "/page.css")) {
                HttpResponse<String> answer = get(base, file);
                assertThat(answer.statusCode()).as(file).isEqualTo(200);
                assertThat(answer.headers()
                                .firstValue("Content-Security-Policy")
                                .orElseThrow())
                        .startsWith("default-src 'none'");
                assertThat(answer.body().replace("http://www.w3.org/2000/svg", ""))
                        .doesNotContain("://", "innerHTML", "insertAdjacentHTML");
            }

            List<String> named = Pattern.compile("concordat_[a-z_]+")
                    .matcher(Files.readString(Path.of("../../docs/operate/alerts.yml")))
                    .results()
                    .map(MatchResult::group)
                    .toList();
            String metrics = get(base, "/metrics").body();
            assertThat(named).isNotEmpty().allMatch(name -> metrics.contains("\n" + name + "{"));
        }
    }

    private HttpResponse<String> get(int base, String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + (base + 2) + path);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void anOverdueRenewalIsAWarningAndLeavesTheMemberReady() {
        StatusReply.Builder overdue =
                status(2, 100).setCertificates(CertificateStatus.newBuilder().setWarning("it expires"));
        assertThat(overview(ROOMY, status(1, 100), overdue, status(3, 100), status(4, 100)))
                .contains("Node 2: it expires. Renew it.")
                .doesNotContain("not ready");
    }

    @Test
    void oneByzantineMemberNeitherDecidesTheLagNorFillsThePage() {
        StatusReply.Builder faulty =
                status(4, Long.MAX_VALUE).setAppliedIndex(Long.MIN_VALUE).setRole("r".repeat(99_999));
        IntStream.range(0, 100).forEach(i -> faulty.putConditions("c" + i, "m".repeat(99_999)));
        String json = overview(ROOMY, status(1, 100), status(2, 100), status(3, 93), faulty);
        assertThat(json)
                .contains("\"appliedIndex\":100,\"lag\":0}", "\"appliedIndex\":93,\"lag\":7}")
                .hasSizeLessThan(5_000);
    }

    @Test
    void risksAreWarningsAndMembersWithoutAReportAreNotCalledUnreachable() {
        assertThat(overview(ROOMY, status(1, 5))).contains("\"warnings\":[]", "\"state\":\"asking\"");
        String json = overview(
                new DiskSpace(199, 1_000, 100),
                status(1, 5).setSync(false),
                status(2, 5).setByzantineReports(1).putConditions("behind", "by 9 batches"));
        assertThat(json)
                .contains("less than twice disk.reserve", "Node 1 runs with log.sync=false")
                .contains("Node 2, group main: behind: by 9 batches", "Run concordat evidence");
    }

    @Test
    void aVoterThatIsBehindLeavesNoRedundancy() {
        assertThat(overview(ROOMY, status(1, 9), status(2, 9), status(3, 9), status(4, 9)))
                .contains("\"spareVoters\":1", "\"warnings\":[]");
        StatusReply.Builder slow = status(4, 2).putConditions("behind", "by 7 batches");
        assertThat(overview(ROOMY, status(1, 9), status(2, 9), status(3, 9), slow))
                .contains("\"spareVoters\":0", "Group main has no redundancy, because node 4 is behind");
        assertThat(overview(ROOMY, slow)).doesNotContain("no redundancy");
    }

    @Test
    void theSizeOfTheStateIsShownAndANearLimitIsAWarning() {
        assertThat(overview(
                        ROOMY,
                        status(1, 9).setStateBytes(90).setStateLimitBytes(100).setStateWarning("nearly full")))
                .contains("\"stateBytes\":90,\"stateLimitBytes\":100", "\"warnings\":[\"nearly full\"]");
    }

    @Test
    void latencyComesFromTheMembersThatAnswerAndARestartIsNoSample() {
        LoadHistory history = new LoadHistory();
        StatusReply.Builder leader = status(2, 0).setRequests(10).setRequestNanos(SECOND);
        history.add(0, status(1, 0).build(), Map.of(2, leader.build()));
        leader.setRequests(110).setRequestNanos(SECOND + 300_000_000);
        StatusReply own =
                status(1, 0).setCommands(500).setSyncs(1).setSyncMicrosP50(250).build();
        history.add(2 * SECOND, own, Map.of(2, leader.build()));
        history.add(4 * SECOND, own, Map.of(2, status(2, 0).setRequests(1).build()));
        assertThat(history.samples())
                .containsExactly(
                        new LoadHistory.Sample(2 * SECOND, 250, 3, 0.25),
                        new LoadHistory.Sample(4 * SECOND, 0, Double.NaN, Double.NaN));
        IntStream.range(5, 500).forEach(second -> history.add(second * SECOND, own, Map.of()));
        assertThat(history.samples()).hasSize(LoadHistory.SAMPLES);
    }

    private static StatusReply.Builder status(int node, long index) {
        return StatusReply.newBuilder()
                .setNode(node)
                .setSync(true)
                .setCommitIndex(index)
                .setAppliedIndex(index);
    }

    private static String overview(DiskSpace disk, StatusReply.Builder... statuses) {
        List<ClusterMember> members = IntStream.rangeClosed(1, 4)
                .mapToObj(node -> new ClusterMember(node, Bytes.utf8(("" + node).repeat(32)), true, "h", node, 0, ""))
                .toList();
        Configuration configuration =
                Configuration.first(new Roster("pbft", members), List.of(), List.of(), Settings.of(Map.of()), 2);
        List<MemberReport> reports = List.of(statuses).stream()
                .map(status -> new MemberReport("main", status.getNode(), status.build(), ""))
                .toList();
        return Json.of(new Overview(1, configuration, reports, Map.of(), disk).toJson(0));
    }
}
