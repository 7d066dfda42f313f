package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.error.StartRefused;
import io.concordat.etcd.RawClient.Exchange;
import io.concordat.etcd.internal.wire.Concurrency.CampaignRequest;
import io.concordat.etcd.internal.wire.Concurrency.CampaignResponse;
import io.concordat.etcd.internal.wire.Concurrency.LeaderKey;
import io.concordat.etcd.internal.wire.Concurrency.LeaderRequest;
import io.concordat.etcd.internal.wire.Concurrency.LeaderResponse;
import io.concordat.etcd.internal.wire.Concurrency.LockRequest;
import io.concordat.etcd.internal.wire.Concurrency.LockResponse;
import io.concordat.etcd.internal.wire.Concurrency.ProclaimRequest;
import io.concordat.etcd.internal.wire.Concurrency.ResignRequest;
import io.concordat.etcd.internal.wire.Concurrency.UnlockRequest;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Lease.LeaseGranted;
import io.concordat.etcd.internal.wire.Lease.LeaseId;
import io.concordat.etcd.internal.wire.Lease.LeaseLeasesResponse;
import io.concordat.etcd.internal.wire.Maintenance.AlarmRequest;
import io.concordat.etcd.internal.wire.Maintenance.AlarmResponse;
import io.concordat.etcd.internal.wire.Maintenance.MoveLeaderRequest;
import io.concordat.etcd.internal.wire.Maintenance.SnapshotResponse;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import io.grpc.netty.NettyChannelBuilder;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls through gRPC, each on a new store. */
@Tag("slow")
class CallsTest {
    private static final String A2 = "key: 'a' create_revision: 2 mod_revision: 2 version: 1 value: '1'";

    private EtcdServer server;
    private RawClient client;

    @BeforeEach
    void start() throws StartRefused {
        server = EtcdServer.start(null, Map.of("etcd.progress-interval", "100ms", "etcd.quota", "16MiB"));
        client = new RawClient(server.port());
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private static String at(long revision) {
        return "header { revision: " + revision + " }";
    }

    private List<String> keys(String request) {
        return Pattern.compile("key: '(\\w+)'")
                .matcher(client.range(request))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void aKeepAliveOvertakesABacklogOfWrites() {
        client.grant(7, 1_000);
        for (int first = 0; first < 2_000; first += 100) {
            client.txn(IntStream.range(first, first + 100)
                    .mapToObj(key -> "success { request_put { key: 'k" + key + "' } }")
                    .collect(Collectors.joining()));
        }
        String scans = "compare { key: 'k' range_end: 'l' version: 1 }".repeat(5);
        Bytes slow = Bytes.wrap(Texts.parse(StoreCommand.getDefaultInstance(), "txn { " + scans + " }")
                .toByteArray());
        Group writes = server.node().group("etcd").within(Duration.ofHours(1));
        // The member first learns how long these take.
        for (int i = 0; i < 20; i++) {
            assertThat(writes.submit(slow).join()).isInstanceOf(Outcome.Reply.class);
        }
        List<CompletableFuture<Outcome>> backlog =
                Stream.generate(() -> writes.submit(slow)).limit(10_000).toList();

        String renewed = client.ask(
                "Lease/LeaseKeepAlive", LeaseId.getDefaultInstance(), "ID: 7", LeaseGranted.getDefaultInstance());

        assertThat(renewed).endsWith("TTL: 1000");
        assertThat(backlog.get(backlog.size() - 1)).isNotDone();
        backlog.forEach(write -> write.cancel(false));
    }

    @Test
    void rangesFilterAndSortBeforeTheLimitAndCountEverything() {
        assertThat(client.range("key: 'a'")).isEqualTo(at(1));
        List.of(
                        "key: 'a' value: '1'",
                        "key: 'c' value: '3'",
                        "key: 'ab' value: '4'",
                        "key: 'b' value: '0'",
                        "key: 'c' value: '2'")
                .forEach(client::put);
        String all = "key: 'a' range_end: '\\0' ";
        assertThat(client.range("key: 'a'")).isEqualTo(at(6) + " kvs { " + A2 + " } count: 1");
        assertThat(client.range(all + "limit: 1 revision: 3"))
                .isEqualTo(at(6) + " kvs { " + A2 + " } more: true count: 2");
        assertThat(client.range(all + "count_only: true limit: 1 min_mod_revision: 6"))
                .isEqualTo(at(6) + " count: 4");
        assertThat(client.range("key: 'b' range_end: 'a'")).isEqualTo(at(6));
        assertThat(client.range("key: 'a' keys_only: true")).doesNotContain("value");
        assertThat(keys(all + "sort_target: VALUE limit: 3")).containsExactly("b", "a", "c");
        assertThat(keys(all + "sort_order: DESCEND limit: 2")).containsExactly("c", "b");
        assertThat(keys(all + "sort_order: DESCEND sort_target: CREATE max_create_revision: 4"))
                .containsExactly("ab", "c", "a");
        assertThat(keys(all + "min_mod_revision: 4 max_mod_revision: 5 serializable: true"))
                .containsExactly("ab", "b");
    }

    @Test
    void aTransactionComparesFirstAndItsRangesSeeEarlierWrites() {
        client.put("key: 'a' value: '1'");
        assertThat(
                        client.txn(
                                """
                compare { key: 'none' target: MOD mod_revision: 0 }
                success { request_range { key: 'a' } }
                success { request_put { key: 'b' } }
                success { request_txn {
                  compare { key: 'b' target: VERSION result: GREATER version: 0 }
                  failure { request_delete_range { key: 'a' prev_kv: true } } } }
                success { request_range { key: 'a' range_end: 'z' count_only: true } }"""))
                .isEqualTo(at(3) + " succeeded: true"
                        + " responses { response_range { " + at(2) + " kvs { " + A2 + " } count: 1 } }"
                        + " responses { response_put { " + at(3) + " } }"
                        + " responses { response_txn { header { } responses { response_delete_range { " + at(3)
                        + " deleted: 1 prev_kvs { " + A2 + " } } } } }"
                        + " responses { response_range { " + at(3) + " count: 1 } }");
        assertThat(client.txn("compare { key: 'a' target: VALUE result: NOT_EQUAL value: 'x' }"))
                .isEqualTo(at(3));
        assertThat(client.delete("key: 'a'")).isEqualTo(at(3));
        assertThat(client.put("key: 'b' value: '2' prev_kv: true"))
                .isEqualTo(at(4) + " prev_kv { key: 'b' create_revision: 3 mod_revision: 3 version: 1 }");
    }

    @Test
    void wrongRequestsGetEtcdsErrorsAndChangeNothing() {
        client.put("key: 'a' value: '1'");
        client.grant(1, 100);
        client.compact(2);
        String invalid = "INVALID_ARGUMENT etcdserver: ";
        String put = "success { request_put { key: 'x' } } ";
        String range = "success { request_range { key: 'x' } } ";
        String compacted = "OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted";
        String future = "OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision";
        assertThat(List.of(client.range(""), client.put(""), client.delete(""), client.txn("compare {}")))
                .containsOnly(invalid + "key is not provided");
        assertThat(client.range("key: 'a' sort_order: 7")).isEqualTo(invalid + "invalid sort option");
        assertThat(client.put("key: 'x' ignore_value: true")).isEqualTo(invalid + "key not found");
        assertThat(client.put("key: 'a' ignore_value: true value: 'v'")).isEqualTo(invalid + "value is provided");
        assertThat(client.put("key: 'a' ignore_lease: true lease: 1")).isEqualTo(invalid + "lease is provided");
        assertThat(client.put("key: 'a' value: '" + "v".repeat(1536 << 10) + "'"))
                .isEqualTo(invalid + "request is too large");
        assertThat(List.of(
                        client.txn(range.repeat(129)),
                        client.txn(range.repeat(100) + "success { request_txn { " + range.repeat(28) + " } }")))
                .containsOnly(invalid + "too many operations in txn request");
        assertThat(List.of(
                        client.txn(put + put),
                        client.txn(put + "success { request_delete_range { key: 'w' range_end: 'y' } }"),
                        client.txn(put + "success { request_txn { failure { request_put { key: 'x' } } } }")))
                .containsOnly(invalid + "duplicate key given in txn request");
        assertThat(List.of(
                        client.put("key: 'a' lease: 9"),
                        client.revoke(9),
                        client.txn(put + "success { request_put { key: 'y' lease: 9 } }")))
                .containsOnly("NOT_FOUND etcdserver: requested lease not found");
        assertThat(List.of(
                        client.range("key: 'a' revision: 1"),
                        client.compact(2),
                        client.txn(put + "success { request_range { key: 'a' revision: 1 } }")))
                .containsOnly(compacted);
        assertThat(List.of(client.range("key: 'a' revision: 3"), client.compact(3)))
                .containsOnly(future);
        assertThat(client.grant(1, 5)).isEqualTo("FAILED_PRECONDITION etcdserver: lease already exists");
        assertThat(client.grant(2, 9_000_000_001L)).isEqualTo("OUT_OF_RANGE etcdserver: too large lease TTL");
        Empty none = Empty.getDefaultInstance();
        assertThat(client.ask("Auth/Authenticate", none, "", none))
                .isEqualTo("FAILED_PRECONDITION etcdserver: authentication is not enabled");
        assertThat(client.ask("Maintenance/MoveLeader", MoveLeaderRequest.getDefaultInstance(), "targetID: 9", none))
                .isEqualTo("FAILED_PRECONDITION etcdserver: bad leader transferee");
        assertThat(client.ask("Cluster/MemberAdd", none, "", none)).startsWith("UNIMPLEMENTED");
        assertThat(client.range("key: '\\0' range_end: '\\0' revision: 2"))
                .isEqualTo(at(2) + " kvs { " + A2 + " } count: 1");
    }

    @Test
    void theQuotaRefusesPutsWithEtcdsErrorAndAlarm() throws Exception {
        ByteString large = ByteString.copyFrom(new byte[1_500_000]);
        assertThatThrownBy(() -> IntStream.range(0, 12).forEach(i -> client.put("k" + i, large)))
                .hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
        assertThat(alarms("action: GET")).endsWith("alarms { memberID: 1 alarm: NOSPACE }");
        assertThat(GatewayTest.post(server.port(), "/health", null))
                .startsWith("503")
                .contains("NOSPACE");
        assertThat(GatewayTest.post(server.port(), "/health?exclude=NOSPACE", null))
                .startsWith("200");
        assertThat(alarms("action: DEACTIVATE alarm: NOSPACE")).contains("NOSPACE");
        assertThat(alarms("action: GET")).doesNotContain("NOSPACE");
        assertThat(client.delete("key: 'k' range_end: 'l'")).endsWith("deleted: 11");
    }

    private String alarms(String request) {
        return client.ask(
                "Maintenance/Alarm", AlarmRequest.getDefaultInstance(), request, AlarmResponse.getDefaultInstance());
    }

    @Test
    void aHistoryComesInOneMessageHoweverManyOtherEventsAreBetween() {
        client.put("key: 'w'");
        String many = IntStream.range(0, 128)
                .mapToObj(i -> "success { request_put { key: 'k" + i + "' } }")
                .collect(Collectors.joining());
        IntStream.range(0, 33).forEach(i -> client.txn(many));
        IntStream.range(0, 9).forEach(i -> client.put("key: 'w'"));
        Exchange<WatchResponse> watch = client.watch(false).send(RawClient.create("key: 'w' start_revision: 2"));
        watch.next();
        assertThat(watch.next().getEventsCount()).isEqualTo(10);
    }

    @Test
    void aWatchStreamAnswersCreatesCancelsAndProgressInOrder() {
        client.put("key: 'a' value: '1'");
        Exchange<WatchResponse> watch = client.watch(false);
        assertThat(watch.send(RawClient.create("key: 'a' start_revision: 2 prev_kv: true"))
                        .nextText())
                .isEqualTo(at(2) + " created: true");
        assertThat(watch.nextText()).isEqualTo(at(2) + " events { kv { " + A2 + " } }");
        assertThat(watch.send(RawClient.create("key: 'b' watch_id: 7")).nextText())
                .isEqualTo(at(2) + " watch_id: 7 created: true");
        String refused = at(2) + " watch_id: -1 created: true canceled: true cancel_reason: ";
        assertThat(watch.send(RawClient.create("key: 'b' watch_id: 7")).nextText())
                .isEqualTo(refused + "'mvcc: duplicate watch ID provided on the WatchStream'");
        assertThat(watch.send(RawClient.create("key: 'b' range_end: 'a'")).nextText())
                .isEqualTo(refused + "'mvcc: watcher range is empty'");
        assertThat(watch.send(RawClient.create("key: 'b' start_revision: -1")).nextText())
                .startsWith(refused);
        WatchRequest cancel = Texts.parse(WatchRequest.getDefaultInstance(), "cancel_request { watch_id: 7 }");
        watch.send(cancel)
                .send(cancel)
                .send(Texts.parse(WatchRequest.getDefaultInstance(), "progress_request {}"))
                .halfClose();
        assertThat(watch.nextText()).isEqualTo(at(2) + " watch_id: 7 canceled: true");
        assertThat(watch.nextText()).isEqualTo(at(2) + " watch_id: -1");
        client.put("key: 'b'");
        client.delete("key: 'a'");
        assertThat(watch.nextText())
                .isEqualTo(at(4) + " events { type: DELETE kv { key: 'a' mod_revision: 4 } prev_kv { " + A2 + " } }");

        client.compact(4);
        Exchange<WatchResponse> late = client.watch(false).send(RawClient.create("key: 'a' start_revision: 3"));
        assertThat(List.of(late.nextText(), late.nextText()))
                .containsExactly(at(4) + " created: true", at(4) + " canceled: true compact_revision: 4");
        late.send(RawClient.create("key: 'a' start_revision: 4 prev_kv: true progress_notify: true"))
                .next();
        assertThat(late.nextText())
                .isEqualTo(at(4) + " watch_id: 1 events { type: DELETE kv { key: 'a' mod_revision: 4 } }");
        assertThat(late.nextText()).isEqualTo(at(4) + " watch_id: 1");
    }

    @Test
    void aLargeRevisionIsFragmentedOnlyOnRequest() {
        List.of("a", "b", "c").forEach(key -> client.put(key, ByteString.copyFrom(new byte[700_000])));
        client.delete("key: 'a' range_end: 'z'");
        String all = "key: 'a' range_end: 'z' start_revision: 5 prev_kv: true";
        Exchange<WatchResponse> watch = client.watch(false);
        watch.send(RawClient.create(all)).next();
        assertThat(watch.next().getEventsCount()).isEqualTo(3);
        watch.send(RawClient.create(all + " fragment: true")).next();
        assertThat(List.of(watch.next(), watch.next()))
                .extracting(part -> part.getEventsCount() + " " + part.getFragment())
                .containsExactly("2 true", "1 false");
    }

    @Test
    void aWatcherCatchesUpInMessagesOfBoundedSizeWithWholeRevisions() {
        IntStream.range(0, 12).forEach(key -> client.put("k" + key, ByteString.copyFrom(new byte[300_000])));
        client.delete("key: 'k' range_end: 'l'");
        client.put("k", ByteString.EMPTY);
        Exchange<WatchResponse> watch = client.watch(false);

        watch.send(RawClient.create("key: 'k' range_end: 'l' start_revision: 1 prev_kv: true"))
                .next();

        assertThat(Stream.generate(watch::next).limit(5))
                .extracting(message -> message.getEventsCount() + " up to "
                        + message.getHeader().getRevision())
                .containsExactly("5 up to 6", "5 up to 11", "2 up to 13", "12 up to 14", "1 up to 15");
    }

    /** If the node had queued the events of the slow client, it would get them all, and no cancellation. */
    @Test
    void aWatcherThatDoesNotReadGetsNoQueueAndDelaysNoOtherOne() {
        NettyChannelBuilder narrow = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .flowControlWindow(64 << 10);
        try (RawClient other = new RawClient(narrow)) {
            Exchange<WatchResponse> slow = other.watch(false).send(RawClient.create("key: 'k'"));
            Exchange<WatchResponse> fast = client.watch(false).send(RawClient.create("key: 'k'"));
            slow.next();
            fast.next();
            IntStream.range(0, 2_000)
                    .forEach(i -> fast.send(RawClient.create("key: 'p" + i + "/' range_end: 'p" + i + "0'")));
            IntStream.range(0, 2_000).forEach(i -> fast.next());
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(RawClient.WAIT_SECONDS);
            long revision = 1;
            // Until the history has been cleared beyond what the slow one can have in flight.
            for (int i = 0;
                    i < 300 || (client.status().getDbSize() > 200 * 20_000 && System.nanoTime() < deadline);
                    i++) {
                revision = client.put("k", ByteString.copyFrom(new byte[i < 300 ? 20_000 : 0]));
                assertThat(fast.next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
                if (i == 299) {
                    client.compact(revision);
                }
            }
            client.put("p1234/x", ByteString.EMPTY);
            assertThat(fast.next().getWatchId()).isEqualTo(1_235);
            long next = 2;
            WatchResponse message = slow.next();
            for (; !message.getCanceled(); message = slow.next()) {
                assertThat(message.getEvents(0).getKv().getModRevision()).isEqualTo(next);
                next += message.getEventsCount();
                assertThat(next).isLessThan(100);
            }
            assertThat(message.getCompactRevision()).isEqualTo(301);
        }
    }

    @Test
    void leasesAreRenewedInOrderAndTakeTheirKeysAlong() {
        assertThat(client.grant(-5, 1_000)).isEqualTo(at(1) + " ID: -5 TTL: 1000");
        assertThat(client.grant(0, 0)).matches("header .* ID: \\d+ TTL: 2");
        List.of("b", "a", "c").forEach(key -> client.put("key: '" + key + "' lease: -5"));
        client.put("key: 'c'");
        assertThat(Texts.of(client.timeToLive(-5)))
                .matches(".* ID: -5 TTL: 9\\d\\d grantedTTL: 1000 keys: 'a' keys: 'b'");
        client.grant(-6, 2_000);
        assertThat(client.ask(
                        "Lease/LeaseLeases", Empty.getDefaultInstance(), "", LeaseLeasesResponse.getDefaultInstance()))
                .endsWith("leases { ID: -5 } leases { ID: -6 }");
        Exchange<LeaseGranted> renewals = client.open("Lease/LeaseKeepAlive", LeaseGranted.getDefaultInstance(), false);
        renewals.send(LeaseId.newBuilder().setID(9).build())
                .send(LeaseId.newBuilder().setID(-5).build())
                .halfClose();
        assertThat(List.of(renewals.nextText(), renewals.nextText(), renewals.nextText()))
                .containsExactly(at(5) + " ID: 9", at(5) + " ID: -5 TTL: 1000", "OK");
        assertThat(client.revoke(-5)).isEqualTo(at(6));
        assertThat(keys("key: 'a' range_end: 'z'")).containsExactly("c");
        assertThat(Texts.of(client.timeToLive(-5))).isEqualTo(at(6) + " ID: -5 TTL: -1");
    }

    private Exchange<LockResponse> lock(long lease) {
        LockRequest request = LockRequest.newBuilder()
                .setName(Texts.bytes("L"))
                .setLease(lease)
                .build();
        return client.call("v3lockpb.Lock/Lock", request, LockResponse.getDefaultInstance());
    }

    @Test
    void aLockGoesToTheOldestWaiterThatIsStillThere() {
        LongStream.rangeClosed(10, 13).forEach(lease -> client.grant(lease, 1_000));
        Exchange<WatchResponse> keys = client.watch(false).send(RawClient.create("key: 'L/' range_end: 'L0'"));
        keys.next();
        List<Exchange<LockResponse>> calls = new ArrayList<>();
        for (long lease = 10; lease <= 13; lease++) {
            calls.add(lock(lease));
            keys.next();
        }
        assertThat(calls.get(0).nextText()).isEqualTo(at(2) + " key: 'L/a'");
        client.revoke(11);
        assertThat(calls.get(1).nextText()).isEqualTo("UNKNOWN mutex: session is expired");
        calls.get(2).close();
        assertThat(List.of(keys.nextText(), keys.nextText()).get(1)).contains("type: DELETE kv { key: 'L/c'");
        client.ask("v3lockpb.Lock/Unlock", UnlockRequest.getDefaultInstance(), "key: 'L/a'", Done.getDefaultInstance());
        assertThat(calls.get(3).nextText()).isEqualTo(at(8) + " key: 'L/d'");
        assertThat(lock(99).nextText()).isEqualTo("UNKNOWN etcdserver: requested lease not found");
    }

    @Test
    void anObserverSeesEachLeaderAndEachProclamation() {
        String service = "v3electionpb.Election/";
        Done done = Done.getDefaultInstance();
        LeaderRequest name =
                LeaderRequest.newBuilder().setName(Texts.bytes("E")).build();
        assertThat(client.call(service + "Leader", name, LeaderResponse.getDefaultInstance())
                        .nextText())
                .isEqualTo("UNKNOWN election: no leader");
        Function<String, Exchange<CampaignResponse>> campaign = value -> client.call(
                service + "Campaign",
                Texts.parse(CampaignRequest.getDefaultInstance(), "name: 'E' value: '" + value + "'"),
                CampaignResponse.getDefaultInstance());
        LeaderKey first = campaign.apply("ann").next().getLeader();
        Exchange<LeaderResponse> observer = client.call(service + "Observe", name, LeaderResponse.getDefaultInstance());
        assertThat(observer.nextText()).contains("value: 'ann'");
        Exchange<CampaignResponse> second = campaign.apply("ben");
        ProclaimRequest news = ProclaimRequest.newBuilder()
                .setLeader(first)
                .setValue(Texts.bytes("news"))
                .build();
        client.call(service + "Proclaim", news, done).next();
        client.call(
                        service + "Resign",
                        ResignRequest.newBuilder().setLeader(first).build(),
                        done)
                .next();
        assertThat(observer.nextText()).contains("value: 'news'");
        assertThat(observer.next().getKv().getKey())
                .isEqualTo(second.next().getLeader().getKey());
        assertThat(client.call(service + "Proclaim", news, done).nextText()).isEqualTo("UNKNOWN election: not leader");
        assertThat(client.call(service + "Resign", ResignRequest.getDefaultInstance(), done)
                        .nextText())
                .isEqualTo("UNKNOWN \"leader\" field must be provided");
    }

    @Test
    void aSnapshotHasTheFormThatEtcdctlChecksAndItsLinesRestoreTheKeys() throws Exception {
        client.grant(7, 1_000);
        client.put("key: 'leased' lease: 7");
        IntStream.range(0, 5).forEach(i -> client.put("k" + i, ByteString.copyFrom(new byte[20_000])));
        Exchange<SnapshotResponse> stream =
                client.call("Maintenance/Snapshot", Empty.getDefaultInstance(), SnapshotResponse.getDefaultInstance());
        ByteString content = ByteString.EMPTY;
        for (long remaining = 1; remaining > 0; ) {
            SnapshotResponse part = stream.next();
            content = content.concat(part.getBlob());
            remaining = part.getRemainingBytes();
        }
        assertThat(content.size() % 512).isZero();
        assertThat(stream.next().getBlob().toByteArray())
                .isEqualTo(MessageDigest.getInstance("SHA-256").digest(content.toByteArray()));
        try (EtcdServer copy = EtcdServer.start(null, Map.of());
                RawClient reader = new RawClient(copy.port())) {
            for (String line : content.toStringUtf8().strip().lines().toList()) {
                String[] call = line.split(" ", 2);
                assertThat(GatewayTest.post(copy.port(), "/v3/" + call[0], call[1]))
                        .startsWith("200");
            }
            String all = "key: '\\0' range_end: '\\0'";
            assertThat(reader.range(all).replaceAll("revision: \\d+", ""))
                    .isEqualTo(client.range(all).replaceAll("revision: \\d+", ""));
        }
    }
}
