package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.error.StartRefused;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** JSON and plain HTTP on the port of gRPC. */
@Tag("slow")
class GatewayTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private EtcdServer server;

    @BeforeEach
    void start() throws StartRefused {
        server = EtcdServer.start(null, Map.of());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** The status and the body, with single quotes, and of a header only the revision. A null body makes it a GET. */
    static String post(int port, String path, String body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        if (body != null) {
            request.POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        }
        HttpResponse<String> response = HTTP.send(
                request.timeout(Duration.ofSeconds(RawClient.WAIT_SECONDS)).build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + plain(response.body());
    }

    private static String plain(String json) {
        return json.replace('"', '\'')
                .replaceAll(
                        "'header':\\{'cluster_id':'\\d+','member_id':'1','revision':'(\\d+)','raft_term':'1'}", "@$1");
    }

    private String post(String path, String body) throws IOException, InterruptedException {
        return post(server.port(), path, body);
    }

    @Test
    void requestsHaveManySpellingsAndResponsesOne() throws Exception {
        assertThat(post("/v3/maintenance/hash", "")).contains("'hash':1084519789");
        assertThat(post("/v3/kv/put", "{'key':'YQ==','value':'MQ==','unknown':[1]}"))
                .isEqualTo("200 {@2}");
        String found = "200 {@2,'kvs':[{'key':'YQ==','create_revision':'2','mod_revision':'2',"
                + "'version':'1','value':'MQ=='}],'count':'1'}";
        assertThat(post("/v3beta/kv/range", "{'key':'AA==','rangeEnd':'AA==','limit':'5','sort_order':'DESCEND'}"))
                .isEqualTo(found);
        assertThat(post(
                        "/v3alpha/kv/range",
                        "{'key':'AA==','range_end':'AA==','limit':5,'sort_order':2,'revision':null}"))
                .isEqualTo(found);
        assertThat(post("/v3/kv/txn", "{'compare':[{'key':'YQ==','target':'CREATE','create_revision':0}]}"))
                .isEqualTo("200 {@2}");
        assertThat(post("/v3/lease/grant", "{'ID':5,'TTL':3000}")).isEqualTo("200 {@2,'ID':'5','TTL':'3000'}");
        assertThat(post("/v3/lease/keepalive", "{'ID':'5'} {'ID':6}"))
                .isEqualTo("200 {'result':{@2,'ID':'5','TTL':'3000'}}\n{'result':{@2,'ID':'6'}}\n");
        assertThat(post("/v3/kv/lease/leases", "")).isEqualTo("200 {@2,'leases':[{'ID':'5'}]}");
        assertThat(post("/v3/cluster/member/list", "{}"))
                .contains("'clientURLs':['http://127.0.0.1:" + server.port() + "']");
        assertThat(post("/v3/auth/status", "")).isEqualTo("200 {@2,'authRevision':'1'}");
        assertThat(post("/version", null)).isEqualTo("200 {'etcdserver':'3.5.33','etcdcluster':'3.5.0'}");
        assertThat(post("/health", null)).isEqualTo("200 {'health':'true'}");
        assertThat(post("/readyz/linearizable_read?verbose", null)).isEqualTo("200 [+]linearizable_read ok\nok\n");
        assertThat(post("/livez/linearizable_read", null)).startsWith("404");
        assertThat(post("/metrics", null))
                .contains("\netcd_server_has_leader 1\n")
                .containsPattern("\nprocess_resident_memory_bytes [1-9]\\d{6,}\n");
    }

    @Test
    void jsonIsReadAsEtcdReadsIt() throws Exception {
        post("/v3/kv/put", "{'key':'YQ=='}");
        for (String right : List.of(
                "{'key':'YQ=='} x",
                "{'key':'Y\\nQ=='}",
                "{'key':[97]}",
                "{'key':'Yg==','key':'YQ==','limit':' 1'}",
                "{'key':'AA==','rangeEnd':'AA==','range_end':'AQ=='}")) {
            assertThat(post("/v3/kv/range", right)).as(right).endsWith("'count':'1'}");
        }
        for (String wrong : List.of(
                "'sort_order':'descend'",
                "'sort_order':'2'",
                "'limit':1.5",
                "'keys_only':'true'",
                "'range_end':'YQ'")) {
            assertThat(post("/v3/kv/range", "{'key':'YQ==','new':1," + wrong + "}"))
                    .as(wrong)
                    .startsWith("400");
        }
        assertThat(post("/v3/kv/txn", "{'compare':[{'key':'YQ==','result':'NOTEQUAL'}]}"))
                .startsWith("400 {'error':'unknown value \\'NOTEQUAL\\' for enum etcdserverpb.Compare_CompareResult'");
        assertThat(post("/v3/watch", "{'create_request':{'key':'YQ==','filters':['noput']}}"))
                .startsWith("400");
    }

    @Test
    void anOldClientWithALongHeaderGetsAStreamWithoutChunks() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout((int) RawClient.WAIT_SECONDS * 1_000);
            String request = "POST /v3/lease/keepalive HTTP/1.0\r\nCookie: " + "c".repeat(20_000)
                    + "\r\nContent-Length: 8\r\n\r\n{\"ID\":1}";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            assertThat(plain(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)))
                    .endsWith("\r\n\r\n{'result':{@1,'ID':'1'}}\n");
        }
    }

    @Test
    void errorsHaveEtcdsStatusAndCode() throws Exception {
        String noKey = "'etcdserver: key is not provided'";
        assertThat(post("/v3/kv/put", "")).isEqualTo("400 {'error':" + noKey + ",'message':" + noKey + ",'code':3}");
        for (String wrong : List.of(
                "{'key':", "{'key':'!'}", "{key:'YQ=='}", "[]", "{'lease':'x'}", "{'a':" + "[".repeat(100_000))) {
            assertThat(post("/v3/kv/put", wrong)).startsWith("400").endsWith("'code':3}");
        }
        assertThat(post("/v3/kv/put", "{'key':'YQ==','value':'" + "A".repeat(2_200_000) + "'}"))
                .startsWith("400 {'error':'etcdserver: request is too large'");
        for (int length : List.of(3_000_000, 5_000_000)) {
            assertThat(post("/v3/kv/put", "{'key':'YQ==','value':'" + "A".repeat(length) + "'}"))
                    .startsWith("429 {'error':'grpc: received message larger than max");
        }
        assertThat(post("/v3/lease/revoke", "{'ID':1}")).startsWith("404").endsWith("'code':5}");
        assertThat(post("/v3/auth/authenticate", "{'name':'a'}"))
                .startsWith("400")
                .endsWith("'code':9}");
        assertThat(post("/v3/cluster/member/add", "{}")).startsWith("501").endsWith("'code':12}");
        assertThat(post("/v3/kv/range", null)).startsWith("405");
        assertThat(post("/v2/keys", null)).startsWith("404");
        assertThat(post("/v3/kv/range", "{'key':'YQ=='}")).isEqualTo("200 {@1}");
    }

    @Test
    void aWatchHasOneChunkForEachMessageAndFollowsPipelinedRequests() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout((int) RawClient.WAIT_SECONDS * 1_000);
            BiFunction<String, String, String> request = (path, body) -> "POST /v3/" + path
                    + " HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n" + body.replace('\'', '"');
            String both = request.apply("kv/put", "{'key':'YQ=='}")
                    + request.apply("watch", "{'create_request':{'key':'YQ=='}}");
            socket.getOutputStream().write(both.getBytes(StandardCharsets.UTF_8));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertThat(in.lines().takeWhile(line -> !line.isEmpty())).contains("HTTP/1.1 200 OK");
            assertThat(in.lines().takeWhile(line -> !line.isEmpty())).contains("transfer-encoding: chunked");
            assertThat(chunk(in)).isEqualTo("{'result':{@2,'created':true}}");
            post("/v3/kv/deleterange", "{'key':'YQ=='}");
            assertThat(chunk(in))
                    .isEqualTo("{'result':{@3,'events':[{'type':'DELETE','kv':{'key':'YQ==','mod_revision':'3'}}]}}");
        }
    }

    private static String chunk(BufferedReader in) throws IOException {
        int length = Integer.parseInt(in.readLine(), 16);
        String line = in.readLine();
        assertThat(line).hasSize(length - 1);
        assertThat(in.readLine()).isEmpty();
        return plain(line);
    }
}
