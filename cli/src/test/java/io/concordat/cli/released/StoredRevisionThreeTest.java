package io.concordat.cli.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.Revisions;
import io.concordat.cli.Ran;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What release 0.3 has stored opens with every value, and goes on to the newest engine revision. */
class StoredRevisionThreeTest {
    private static final String NUMBERS =
            IntStream.range(0, Sample.VALUES).mapToObj(i -> i + ";").collect(joining());
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"0.3/raft-stopped", "0.3/raft-killed", "0.3/pbft-stopped", "0.3/pbft-killed"})
    void aClusterContinuesWithEveryValueAndIsUpgraded(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.acceptCopies();
            sample.startCluster();

            StoredDataTest.assertEveryValue(sample);
            assertThat(sample.firstNode().configuration().revision()).isEqualTo(3);
            assertThat(sample.run("upgrade").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);

            assertValues(sample.firstNode());
            assertEtcdKeys(sample);
            assertThat(sample.run("counter add hits").exits(0).object()).containsEntry("value", 3L);
            sample.awaitEqualStates("main");
            sample.awaitEqualStates("diary");
            sample.stop();
            sample.assertVerified();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3/alone-stopped", "0.3/alone-killed"})
    void aGroupOfOneKeepsItsRevisionUntilItsNextChange(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            Node unchanged = sample.startAlone(node -> node.set("snapshot.every-commands", "10"));
            assertValues(unchanged);
            assertThat(unchanged.configuration().revision()).isEqualTo(3);
            sample.stop();

            Node changed = sample.startAlone(node -> node.host("notes", () -> new Notes("2")));
            assertValues(changed);
            assertThat(text(changed, "notes")).isEqualTo(NUMBERS);
            assertThat(changed.configuration().revision()).isEqualTo(Revisions.NEWEST);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.3/pbft-stopped, 0", "0.3/pbft-killed, 3"})
    void aReceiptStillProvesItsCommand(String name, long epoch) throws IOException {
        try (Sample sample = new Sample(name, directory)) {
            Path keys = sample.homes().get(1).resolve("cluster.toml");

            Ran verified = Ran.json("verify", directory + "/receipt.json", "--keys", keys.toString());

            assertThat(verified.exits(0).object()).containsEntry("ok", true).containsEntry("epoch", epoch);
        }
    }

    @Test
    void aBackupIsRestoredWithEveryValue() throws Exception {
        Path backup = Sample.STORED.resolve("0.3/pbft.backup");
        Ran.json("verify", backup.toString()).exits(0);
        try (Sample sample = new Sample("0.3/pbft", directory, backup)) {
            assertRestored(sample);
        }
    }

    @Test
    void aRestoredDirectoryThatNeverRanStartsWithEveryValue() throws Exception {
        try (Sample sample = new Sample("0.3/raft-restored", directory)) {
            assertRestored(sample);
        }
    }

    private static void assertRestored(Sample sample) throws Exception {
        sample.startCluster();
        assertValues(sample.firstNode());
        assertEtcdKeys(sample);
        assertThat((Long) sample.run("lock acquire early --wait 0s")
                        .exits(0)
                        .object()
                        .get("fence"))
                .as("a fence above the floor of the restore")
                .isGreaterThan(1_000_000_000_000_000L);
        assertThat(sample.run("upgrade").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);
        assertValues(sample.firstNode());
    }

    private static void assertValues(Node node) throws Exception {
        StoredDataTest.assertCounters(node);
        StoredDataTest.assertOrders(node);
        assertThat(text(node, "diary")).isEqualTo(NUMBERS);
    }

    private static String text(Node node, String group) {
        return node.group(group).query(Bytes.EMPTY).join().orThrow().toUtf8();
    }

    private static void assertEtcdKeys(Sample sample) throws IOException, InterruptedException {
        Map<String, String> expected = new TreeMap<>();
        for (int i = 0; i < Sample.VALUES; i++) {
            expected.put("k" + i, "v" + i + " at revision " + (i + 2) + " with lease " + (i == 0 ? 7 : 0));
        }
        Map<String, String> found = new TreeMap<>();
        // The range from the key 0 to the end 0 holds all keys.
        for (JsonNode entry : etcd(sample, "kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}")
                .path("kvs")) {
            found.put(
                    decoded(entry.path("key")),
                    decoded(entry.path("value")) + " at revision "
                            + entry.path("mod_revision").asLong() + " with lease "
                            + entry.path("lease").asLong());
        }
        assertThat(found).isEqualTo(expected);
        assertThat(etcd(sample, "lease/timetolive", "{\"ID\":7}").path("TTL").asLong())
                .isBetween(350_000L, 360_000L);
    }

    private static JsonNode etcd(Sample sample, String call, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + (sample.peerPort(1) + 3) + "/v3/" + call))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new JsonMapper().readTree(response.body());
    }

    private static String decoded(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asText()), UTF_8);
    }
}
