package io.concordat.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.concordat.etcd.RawClient.Exchange;
import io.concordat.etcd.internal.state.Requests;
import io.concordat.etcd.internal.wire.Kv.CompactionRequest;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeResponse;
import io.concordat.etcd.internal.wire.Kv.Done;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Kv.KeyValue;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.PutResponse;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RangeResponse;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Kv.ResponseOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Kv.TxnResponse;
import io.concordat.etcd.internal.wire.Lease.LeaseGrantRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseGranted;
import io.concordat.etcd.internal.wire.Lease.LeaseId;
import io.concordat.etcd.internal.wire.Lease.LeaseTimeToLiveRequest;
import io.concordat.etcd.internal.wire.Lease.LeaseTimeToLiveResponse;
import io.concordat.etcd.internal.wire.Watch.Event;
import io.concordat.etcd.internal.wire.Watch.WatchCancelRequest;
import io.concordat.etcd.internal.wire.Watch.WatchCreateRequest;
import io.concordat.etcd.internal.wire.Watch.WatchRequest;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends the same random requests to an empty etcd and an empty Concordat, and compares answers and watch events. For
 * {@code checks/acceptance/run etcd-same-answers}: {@code ETCD_PORT CONCORDAT_PORT SEED REQUESTS}.
 *
 * <p>Left out are ids, the seconds that a lease has left, and the differences that docs/use/etcd.md lists: the order
 * of keys with equal sort values, a limit with a sort target but no order, and what ends etcd.
 */
final class CompareWithEtcd {
    private static final int ROUND = 100;
    /** Ends of a put: wrong wire types, unknown fields, the field 0, and fields that are cut short or too long. */
    private static final List<String> ENDINGS = List.of(
            "0801",
            "1a00",
            "1d00000000",
            "2200",
            "2002",
            "7801",
            "7a0161",
            "7b7c",
            "7c",
            "7e",
            "0000",
            "0a0561",
            "1880",
            "18ffffffffffffffffffff01",
            "0affffffff0f");

    private final RawClient etcd;
    private final RawClient ours;
    private final CompareGatewayWithEtcd gateway;
    private final Random random;
    private final Exchange<WatchResponse> etcdWatch;
    private final Exchange<WatchResponse> ourWatch;
    private final Map<Long, List<String>> etcdEvents = new TreeMap<>();
    private final Map<Long, List<String>> ourEvents = new TreeMap<>();
    private final Deque<Long> watchers = new ArrayDeque<>();
    private long revision = 1;
    private long compacted;
    private int requests;
    private int errors;
    private int leftOut;
    private int events;
    private int differences;

    private CompareWithEtcd(RawClient etcd, RawClient ours, CompareGatewayWithEtcd gateway, long seed) {
        this.gateway = gateway;
        this.etcd = etcd;
        this.ours = ours;
        this.random = new Random(seed);
        this.etcdWatch = etcd.watch(false);
        this.ourWatch = ours.watch(false);
    }

    public static void main(String[] args) {
        try (RawClient etcd = new RawClient(Integer.parseInt(args[0]));
                RawClient ours = new RawClient(Integer.parseInt(args[1]))) {
            long seed = Long.parseLong(args[2]);
            CompareGatewayWithEtcd gateway =
                    new CompareGatewayWithEtcd(Integer.parseInt(args[0]), Integer.parseInt(args[1]), new Random(seed));
            CompareWithEtcd run = new CompareWithEtcd(etcd, ours, gateway, seed);
            while (run.requests < Integer.parseInt(args[3]) && run.differences == 0) {
                run.round();
            }
            System.out.println("{\"requests\":" + run.requests + ",\"errors\":" + run.errors + ",\"leftOut\":"
                    + run.leftOut + ",\"revision\":" + run.revision + ",\"events\":" + run.events + ",\"differences\":"
                    + run.differences + "}");
        }
    }

    private RandomRequests draw() {
        return new RandomRequests(random, revision);
    }

    /** etcd feeds late watchers in the background, so a compaction waits until both have delivered everything. */
    private void round() {
        IntStream.range(0, 3).forEach(i -> createWatcher());
        IntStream.range(0, ROUND).forEach(i -> request());
        IntStream.range(0, ROUND / 4).forEach(i -> throughGateway());
        IntStream.range(0, ROUND / 20).forEach(i -> malformed());
        large();
        compareEvents();
        while (watchers.size() > 8) {
            WatchCancelRequest.Builder cancel = WatchCancelRequest.newBuilder().setWatchId(watchers.removeFirst());
            control(WatchRequest.newBuilder().setCancelRequest(cancel).build());
        }
        long target = draw().revision();
        if (compare(
                        "KV/Compact",
                        CompactionRequest.newBuilder().setRevision(target).build(),
                        Done.getDefaultInstance(),
                        done -> done)
                != null) {
            compacted = target;
        }
    }

    /** Ranges are not sorted here, because the order of ties differs. Damage cannot make a transaction end etcd. */
    private void throughGateway() {
        RandomRequests draw = draw();
        TxnRequest txn = draw.txn(0).toBuilder().clearSuccess().clearFailure().build();
        CompareGatewayWithEtcd.Outcome outcome =
                switch (random.nextInt(4)) {
                    case 0 -> gateway.send("kv/put", draw.put());
                    case 1 -> gateway.send("kv/deleterange", draw.delete());
                    case 2 ->
                        gateway.send(
                                "kv/range",
                                draw.range().toBuilder().clearSortTarget().build());
                    default -> gateway.send("kv/txn", txn);
                };
        same(outcome.request(), outcome.theirs(), outcome.own());
        requests++;
        errors += outcome.own().startsWith("200") ? 0 : 1;
    }

    /** The texts for bytes that are no request are Go's in etcd, so only their status is compared. */
    private void malformed() {
        ByteString put = draw().put().toByteString();
        ByteString damaged = random.nextInt(4) == 0
                ? put.substring(0, random.nextInt(put.size() + 1))
                : put.concat(ByteString.fromHex(ENDINGS.get(random.nextInt(ENDINGS.size()))));
        Function<RawClient, String> answer =
                client -> client.callWithBytes("KV/Put", damaged, PutResponse.getDefaultInstance())
                        .nextText()
                        .replaceFirst("(?s)^INTERNAL .*", "INTERNAL");
        String own = answer.apply(ours);
        same("KV/Put " + HexFormat.of().formatHex(damaged.toByteArray()), answer.apply(etcd), own);
        requests++;
        errors += own.matches("[A-Z_]{4,}( .*)?") ? 1 : 0;
    }

    /** Below the limit of a write, between it and that of gRPC, and beyond both. */
    private void large() {
        int size =
                List.of(1_000_000, 1_570_000, 1_600_000, 2_000_000, 2_200_000).get(random.nextInt(5));
        ByteString bytes = ByteString.copyFrom(new byte[size]);
        if (random.nextBoolean()) {
            PutRequest put = PutRequest.newBuilder()
                    .setKey(Texts.bytes("a"))
                    .setValue(bytes)
                    .setLease(99)
                    .build();
            compare("KV/Put", put, PutResponse.getDefaultInstance(), same -> same);
        } else {
            compare(
                    "KV/Range",
                    RangeRequest.newBuilder().setKey(bytes).build(),
                    RangeResponse.getDefaultInstance(),
                    same -> same);
        }
    }

    private void request() {
        RandomRequests draw = draw();
        LeaseId lease = LeaseId.newBuilder().setID(draw.lease()).build();
        switch (random.nextInt(40)) {
            case 0, 1 ->
                compare(
                        "Lease/LeaseGrant",
                        LeaseGrantRequest.newBuilder()
                                .setID(lease.getID())
                                .setTTL(9_000)
                                .build(),
                        LeaseGranted.getDefaultInstance(),
                        same -> same);
            case 2 -> compare("Lease/LeaseRevoke", lease, Done.getDefaultInstance(), same -> same);
            case 3 -> compare("Lease/LeaseKeepAlive", lease, LeaseGranted.getDefaultInstance(), same -> same);
            case 4 ->
                compare(
                        "Lease/LeaseTimeToLive",
                        LeaseTimeToLiveRequest.newBuilder()
                                .setID(lease.getID())
                                .setKeys(true)
                                .build(),
                        LeaseTimeToLiveResponse.getDefaultInstance(),
                        left -> left.toBuilder()
                                .setTTL(Long.signum(left.getTTL()))
                                .clearKeys()
                                .addAllKeys(left.getKeysList().stream()
                                        .sorted(ByteString.unsignedLexicographicalComparator())
                                        .toList())
                                .build());
            case 5, 6, 7 ->
                compare("KV/DeleteRange", draw.delete(), DeleteRangeResponse.getDefaultInstance(), same -> same);
            case 8, 9, 10, 11, 12, 13, 14, 15, 16 ->
                compare("KV/Put", draw.put(), PutResponse.getDefaultInstance(), same -> same);
            case 17, 18, 19, 20, 21, 22, 23, 24, 25, 26 -> {
                RangeRequest range = draw.range();
                if (!isListed(range)) {
                    compare(
                            "KV/Range",
                            range,
                            RangeResponse.getDefaultInstance(),
                            answer -> withoutTies(range, answer));
                }
            }
            default -> {
                TxnRequest txn = draw.txn(2);
                if (!Requests.any(txn, op -> isListed(op.getRequestRange())) && !isListed(txn)) {
                    compare("KV/Txn", txn, TxnResponse.getDefaultInstance(), answer -> withoutTies(txn, answer));
                }
            }
        }
    }

    private boolean isListed(RangeRequest range) {
        boolean listed = range.getLimit() > 0 && range.getSortOrderValue() == 0 && range.getSortTargetValue() != 0;
        leftOut += listed ? 1 : 0;
        return listed;
    }

    /** etcd ends when a put keeps the value or the lease of a key that its transaction has deleted. */
    private boolean isListed(TxnRequest txn) {
        boolean listed = Requests.any(txn, RequestOp::hasRequestDeleteRange)
                && Requests.any(
                        txn,
                        op -> op.getRequestPut().getIgnoreValue()
                                || op.getRequestPut().getIgnoreLease());
        leftOut += listed ? 1 : 0;
        return listed;
    }

    private static RangeResponse withoutTies(RangeRequest request, RangeResponse response) {
        UnaryOperator<KeyValue> sortValue = kv -> switch (request.getSortTarget()) {
            case VERSION -> KeyValue.newBuilder().setVersion(kv.getVersion()).build();
            case CREATE ->
                KeyValue.newBuilder().setCreateRevision(kv.getCreateRevision()).build();
            case MOD ->
                KeyValue.newBuilder().setModRevision(kv.getModRevision()).build();
            case VALUE -> KeyValue.newBuilder().setValue(kv.getValue()).build();
            default -> kv;
        };
        return response.toBuilder()
                .clearKvs()
                .addAllKvs(response.getKvsList().stream().map(sortValue).toList())
                .build();
    }

    private static TxnResponse withoutTies(TxnRequest request, TxnResponse response) {
        List<RequestOp> taken = response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
        TxnResponse.Builder result = response.toBuilder();
        for (int i = 0; i < taken.size(); i++) {
            ResponseOp.Builder one = result.getResponsesBuilder(i);
            if (one.hasResponseRange()) {
                one.setResponseRange(withoutTies(taken.get(i).getRequestRange(), one.getResponseRange()));
            } else if (one.hasResponseTxn()) {
                one.setResponseTxn(withoutTies(taken.get(i).getRequestTxn(), one.getResponseTxn()));
            }
        }
        return result.build();
    }

    /** Returns our response; null after an error. */
    @SuppressWarnings("unchecked") // What is no status is a response.
    private <R extends Message> R compare(String method, Message request, R empty, UnaryOperator<R> comparable) {
        Function<Object, String> text = answer -> answer instanceof Status status
                ? status.getCode() + " " + status.getDescription()
                : Texts.of(comparable.apply((R) answer));
        Exchange<R> theirs = etcd.call(method, request, empty);
        Exchange<R> own = ours.call(method, request, empty);
        Object answer = own.take();
        same(
                method + " "
                        + (request.getSerializedSize() > 10_000
                                ? request.getSerializedSize() + " bytes"
                                : Texts.of(request)),
                text.apply(theirs.take()),
                text.apply(answer));
        requests++;
        if (answer instanceof Message response) {
            ResponseHeader header = (ResponseHeader)
                    response.getField(response.getDescriptorForType().findFieldByNumber(1));
            revision = header.getRevision();
            return (R) response;
        }
        errors++;
        return null;
    }

    private void same(String what, Object theirs, Object own) {
        if (!theirs.equals(own)) {
            differences++;
            System.err.println(what + "\n  etcd:      " + theirs + "\n  concordat: " + own);
        }
    }

    private void createWatcher() {
        WatchCreateRequest.Builder watch = draw().watch().toBuilder();
        // Older versions of etcd lose the deletes of the compacted revision itself.
        if (watch.getStartRevision() != 0) {
            watch.setStartRevision(Math.min(revision + 1, Math.max(watch.getStartRevision(), compacted + 1)));
        }
        WatchResponse created =
                control(WatchRequest.newBuilder().setCreateRequest(watch).build());
        if (!created.getCanceled()) {
            watchers.add(created.getWatchId());
        }
    }

    private WatchResponse control(WatchRequest request) {
        WatchResponse own = nextControl(ourWatch.send(request), ourEvents);
        same("Watch " + Texts.of(request), Texts.of(nextControl(etcdWatch.send(request), etcdEvents)), Texts.of(own));
        return own;
    }

    private static WatchResponse nextControl(Exchange<WatchResponse> stream, Map<Long, List<String>> events) {
        return Stream.generate(() -> next(stream, events))
                .filter(message -> message.getEventsCount() == 0)
                .findFirst()
                .orElseThrow();
    }

    private static WatchResponse next(Exchange<WatchResponse> stream, Map<Long, List<String>> events) {
        WatchResponse message = stream.next();
        for (Event event : message.getEventsList()) {
            events.computeIfAbsent(message.getWatchId(), id -> new ArrayList<>())
                    .add(Texts.of(event));
        }
        return message;
    }

    /** An event that only etcd has shows in the next round. */
    private void compareEvents() {
        nextControl(
                ourWatch.send(WatchRequest.newBuilder()
                        .setProgressRequest(Empty.getDefaultInstance())
                        .build()),
                ourEvents);
        ourEvents.forEach((id, own) -> {
            while (differences == 0 && etcdEvents.getOrDefault(id, List.of()).size() < own.size()) {
                next(etcdWatch, etcdEvents);
            }
            events += own.size();
        });
        same("events up to revision " + revision, etcdEvents, ourEvents);
        etcdEvents.clear();
        ourEvents.clear();
    }
}
