package io.concordat.stored;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/** A client of the etcd gateway at the first node of a sample. The token is empty without a login. */
record SampleGateway(Sample sample, String token) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static SampleGateway withAllRights(Sample sample) throws IOException, InterruptedException {
        return sample.hasEtcdUsers() ? loggedIn(sample, "root") : new SampleGateway(sample, "");
    }

    static SampleGateway loggedIn(Sample sample, String user) throws IOException, InterruptedException {
        String login = "{\"name\":\"" + user + "\",\"password\":\"" + user + "-password\"}";
        return new SampleGateway(
                sample,
                new SampleGateway(sample, "")
                        .etcd("auth/authenticate", login)
                        .path("token")
                        .asText());
    }

    int statusOfReading(String key) throws IOException, InterruptedException {
        return post("kv/range", "{\"key\":\"" + Base64.getEncoder().encodeToString(key.getBytes(UTF_8)) + "\"}")
                .statusCode();
    }

    void assertEveryKey() throws IOException, InterruptedException {
        Map<String, String> expected = new TreeMap<>();
        for (int i = 0; i < Sample.VALUES; i++) {
            expected.put("k" + i, "v" + i + " at revision " + (i + 2) + " with lease " + (i == 0 ? 7 : 0));
        }
        Map<String, String> found = new TreeMap<>();
        // The range from the key 0 to the end 0 holds all keys.
        for (JsonNode entry :
                etcd("kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}").path("kvs")) {
            found.put(
                    decoded(entry.path("key")),
                    decoded(entry.path("value")) + " at revision "
                            + entry.path("mod_revision").asLong() + " with lease "
                            + entry.path("lease").asLong());
        }
        assertThat(found).isEqualTo(expected);
        assertThat(etcd("lease/timetolive", "{\"ID\":7}").path("TTL").asLong()).isBetween(350_000L, 360_000L);
    }

    private HttpResponse<String> post(String call, String body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + (sample.peerPort(1) + 3) + "/v3/" + call))
                .POST(HttpRequest.BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            request.header("Authorization", token);
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private JsonNode etcd(String call, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = post(call, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new JsonMapper().readTree(response.body());
    }

    private static String decoded(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asText()), UTF_8);
    }
}
