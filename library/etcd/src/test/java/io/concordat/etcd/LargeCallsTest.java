package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.concordat.error.StartRefused;
import io.concordat.etcd.RawClient.Exchange;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.PutResponse;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RangeResponse;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Kv.TxnResponse;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * More than the port's least budget of 16 MiB, in and out. {@code checks/acceptance/run etcd-large} has the large
 * forms.
 */
@Timeout(120)
@Tag("slow")
class LargeCallsTest {
    private static final String TOO_MANY = "RESOURCE_EXHAUSTED etcdserver: too many requests";
    private static final ByteString LARGE = ByteString.copyFrom(new byte[1_000_000]);

    private EtcdServer server;
    private RawClient client;

    @BeforeEach
    void start() throws StartRefused {
        server = EtcdServer.start(
                null, Map.of("limits.receiving-bytes", "8MiB", "limits.outbound-bytes", "8MiB", "etcd.quota", "8MiB"));
        client = new RawClient(server.port());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private static TxnRequest reads(int count, String range) {
        RequestOp read = RequestOp.newBuilder()
                .setRequestRange(Texts.parse(RangeRequest.getDefaultInstance(), range))
                .build();
        return TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(count, read))
                .build();
    }

    private RawClient narrowClient() {
        return new RawClient(NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .flowControlWindow(64 << 10));
    }

    @Test
    void responsesThatNobodyReadsTakeNoRoomFromOneThatIsLargerThanTheBudget() throws Exception {
        IntStream.range(0, 6).forEach(i -> client.put("k" + i, LARGE));
        TxnRequest all = reads(3, "key: 'k' range_end: 'l'");
        try (RawClient stalled = narrowClient()) {
            List<Exchange<TxnResponse>> unread = Stream.generate(
                            () -> stalled.call("KV/Txn", all, TxnResponse.getDefaultInstance()))
                    .limit(200)
                    .toList();
            String read = "{'request_range':{'key':'aw==','range_end':'bA=='}}";
            try (Socket socket = post("kv/txn", "{'success':[" + read + "," + read + "]}", 0)) {
                BufferedReader in = reader(socket);
                assertThat(in.lines().takeWhile(line -> !line.isEmpty()))
                        .anyMatch(line -> line.matches("content-length: 160\\d{5}"));
            }
            assertThat(unread.get(199).next().getResponsesList()).hasSize(3).allSatisfy(one -> assertThat(
                            one.getResponseRange().getKvsList())
                    .hasSize(6)
                    .allMatch(kv -> kv.getValue().equals(LARGE)));
        }
    }

    @Test
    void aWriteThatWouldScanTheStoreThousandsOfTimesIsRefused() {
        for (int part = 0; part < 3; part++) {
            client.txn(IntStream.range(100 * part, 100 * part + 100)
                    .mapToObj(i -> "success { request_put { key: 'k" + i + "' } }")
                    .collect(Collectors.joining()));
        }
        String compare = "compare { key: 'k' range_end: 'l' target: VERSION result: GREATER version: 0 }";
        String delete = "success { request_delete_range { key: 'k' range_end: 'l' } }";
        String put = "success { request_put { key: 'z' } }";
        for (String scan : List.of(compare, delete)) {
            assertThat(client.txn(put + ("success { request_txn {" + scan.repeat(64) + "} }").repeat(63)))
                    .startsWith("INVALID_ARGUMENT")
                    .contains("split it");
        }
        assertThat(client.txn(compare.repeat(128) + delete)).contains("deleted: 300");
    }

    @Test
    void aBulkLoadGetsAnAnswerToEachPutAndGivesAllItsMemoryBack() {
        PutRequest put = PutRequest.newBuilder()
                .setKey(Texts.bytes("k"))
                .setValue(LARGE)
                .setLease(9)
                .build();
        String executed = "NOT_FOUND etcdserver: requested lease not found";
        List<Exchange<PutResponse>> calls = Stream.generate(
                        () -> client.call("KV/Put", put, PutResponse.getDefaultInstance()))
                .limit(40)
                .toList();
        assertThat(calls.stream().map(Exchange::nextText)).contains(executed).isSubsetOf(executed, TOO_MANY);
        assertThat(client.put("k", LARGE)).isEqualTo(2);
    }

    @Test
    void bodiesThatAreOnlyAnnouncedAreRefusedBeyondTheBudgetAndLeaveRoomForSmallCalls() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            List<String> answers = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                sockets.add(post("kv/put", "", 3_500_000));
                answers.add(reader(sockets.get(i)).readLine());
            }
            assertThat(answers)
                    .containsExactly(
                            "HTTP/1.1 100 Continue", "HTTP/1.1 100 Continue", "HTTP/1.1 429 Too Many Requests");
            assertThat(client.put("key: 'k' value: '" + "v".repeat(1_000_000) + "'"))
                    .isEqualTo(TOO_MANY);
            assertThat(client.put("small", ByteString.EMPTY)).isEqualTo(2);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void aRequestIsRefusedBeforeItsManyEmptyMessagesAreParsed() {
        TxnRequest swarm = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(200_000, RequestOp.getDefaultInstance()))
                .build();
        assertThat(client.call("KV/Txn", swarm, TxnResponse.getDefaultInstance())
                        .nextText())
                .isEqualTo(TOO_MANY);
    }

    @Test
    void watchersBeyondTheBudgetAreRefusedUntilOthersEnd() {
        Exchange<WatchResponse> watch = client.watch(false);
        String large = "key: '" + "k".repeat(500_000) + "'";
        List<String> reasons = Stream.generate(
                        () -> watch.send(RawClient.create(large)).next().getCancelReason())
                .limit(10)
                .toList();
        assertThat(reasons).startsWith("", "").endsWith("etcdserver: too many requests");
        watch.close();
        Exchange<WatchResponse> later = client.watch(false);
        assertThat(Stream.generate(() -> later.send(RawClient.create(large)).next())
                        .anyMatch(created -> !created.getCanceled()))
                .isTrue();
    }

    @Test
    void aClientThatKeepsAnOldStoreAliveIsDisconnected() {
        IntStream.range(0, 5).forEach(i -> client.put("k" + i, LARGE));
        try (RawClient stalled = narrowClient()) {
            Exchange<WatchResponse> bystander = stalled.watch(false).send(RawClient.create("key: 'x'"));
            bystander.next();
            Exchange<RangeResponse> unread = stalled.call(
                    "KV/Range",
                    Texts.parse(RangeRequest.getDefaultInstance(), "key: 'k' range_end: 'l'"),
                    RangeResponse.getDefaultInstance());
            String put = "key: 'k0' value: '" + "v".repeat(500_000) + "'";
            while (!bystander.hasArrived()) {
                // A full store refuses it until its history is compacted.
                String unused = client.put(put);
            }
            assertThat(List.of(bystander.nextText(), unread.nextText())).allMatch(end -> end.startsWith("UNAVAILABLE"));
        }
    }

    @Test
    void E06_aConditionWithAWrongWireTypeIsRefusedAndNotSkipped() {
        client.put("key: 'a' value: '1'");
        ByteString delete = Texts.parse(
                        TxnRequest.getDefaultInstance(), "success { request_delete_range { key: 'a' } }")
                .toByteString();
        ByteString numberAsCondition = ByteString.fromHex("0801");
        assertThat(client.callWithBytes("KV/Txn", numberAsCondition.concat(delete), TxnResponse.getDefaultInstance())
                        .nextText())
                .isEqualTo("INTERNAL grpc: error unmarshalling request: wrong wire type 0 for the field compare");
        assertThat(client.range("key: 'a'")).contains("count: 1");
    }

    /** With a length, the body is only announced. */
    private Socket post(String path, String body, int announced) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout((int) RawClient.WAIT_SECONDS * 1_000);
        String request = "POST /v3/" + path + " HTTP/1.1\r\nContent-Length: " + (body.length() + announced)
                + (announced > 0 ? "\r\nExpect: 100-continue" : "") + "\r\n\r\n" + body.replace('\'', '"');
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private static BufferedReader reader(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }
}
