package io.concordat.etcd;

import com.google.protobuf.ByteString;
import io.concordat.etcd.internal.wire.Kv.Compare;
import io.concordat.etcd.internal.wire.Kv.DeleteRangeRequest;
import io.concordat.etcd.internal.wire.Kv.PutRequest;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Kv.RequestOp;
import io.concordat.etcd.internal.wire.Kv.TxnRequest;
import io.concordat.etcd.internal.wire.Watch.WatchCreateRequest;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Requests on few keys and leases, so that they meet. Some are wrong. */
final class RandomRequests {
    private static final List<String> KEYS = List.of("a", "a/1", "a/2", "a0", "ab", "b", "b\0", "c", "d");
    private static final int LEASES = 4;

    private final Random random;
    private final long revision;

    /** {@code revision}: about the present one of the store. */
    RandomRequests(Random random, long revision) {
        this.random = random;
        this.revision = revision;
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    ByteString key() {
        return oneIn(100) ? ByteString.EMPTY : Texts.bytes(KEYS.get(random.nextInt(KEYS.size())));
    }

    ByteString end() {
        return random.nextBoolean() ? ByteString.EMPTY : oneIn(3) ? Texts.bytes("\0") : key();
    }

    /** Mostly a recent one; sometimes a future or a negative one. */
    long revision() {
        return revision + 1 - random.nextInt(oneIn(4) ? 60 : 8);
    }

    long lease() {
        int number = random.nextInt(LEASES);
        return number == 0 ? -7 : number;
    }

    PutRequest put() {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key()).setPrevKv(oneIn(3));
        put.setIgnoreValue(oneIn(12)).setIgnoreLease(oneIn(12));
        put.setValue(put.getIgnoreValue() && !oneIn(8) ? ByteString.EMPTY : value());
        return put.setLease(oneIn(put.getIgnoreLease() ? 20 : 5) ? lease() : 0).build();
    }

    private ByteString value() {
        return Texts.bytes(List.of("", "x", "y", "xy", "\u00e9").get(random.nextInt(5)));
    }

    DeleteRangeRequest delete() {
        return DeleteRangeRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(oneIn(3) ? end() : ByteString.EMPTY)
                .setPrevKv(random.nextBoolean())
                .build();
    }

    RangeRequest range() {
        RangeRequest.Builder range = RangeRequest.newBuilder().setKey(key()).setRangeEnd(end());
        range.setRevision(oneIn(3) ? revision() : 0).setLimit(oneIn(3) ? random.nextInt(5) - 1 : 0);
        range.setKeysOnly(oneIn(5)).setCountOnly(oneIn(10)).setSerializable(oneIn(4));
        if (oneIn(3)) {
            range.setSortOrderValue(random.nextInt(3)).setSortTargetValue(random.nextInt(5));
        }
        range.setMinModRevision(oneIn(12) ? revision() : 0).setMaxModRevision(oneIn(12) ? revision() : 0);
        range.setMinCreateRevision(oneIn(12) ? revision() : 0).setMaxCreateRevision(oneIn(12) ? revision() : 0);
        return range.build();
    }

    private Compare compare() {
        Compare.Builder compare = Compare.newBuilder().setKey(key()).setRangeEnd(oneIn(4) ? end() : ByteString.EMPTY);
        compare.setResultValue(random.nextInt(4)).setTargetValue(random.nextInt(5));
        long someRevision = oneIn(3) ? 0 : revision();
        return (switch (compare.getTarget()) {
                    case VERSION -> compare.setVersion(random.nextInt(3));
                    case CREATE -> compare.setCreateRevision(someRevision);
                    case MOD -> compare.setModRevision(someRevision);
                    case LEASE -> compare.setLease(random.nextBoolean() ? 0 : lease());
                    case VALUE, UNRECOGNIZED -> compare.setValue(value());
                })
                .build();
    }

    TxnRequest txn(int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        IntStream.range(0, random.nextInt(3)).forEach(i -> txn.addCompare(compare()));
        IntStream.range(0, random.nextInt(4)).forEach(i -> txn.addSuccess(operation(depth)));
        IntStream.range(0, random.nextInt(3)).forEach(i -> txn.addFailure(operation(depth)));
        return txn.build();
    }

    private RequestOp operation(int depth) {
        RequestOp.Builder op = RequestOp.newBuilder();
        return (switch (random.nextInt(depth > 0 ? 8 : 7)) {
                    case 0, 1, 2 -> op.setRequestPut(put());
                    case 3, 4, 5 -> op.setRequestRange(range());
                    case 6 -> op.setRequestDeleteRange(delete());
                    default -> op.setRequestTxn(txn(depth - 1));
                })
                .build();
    }

    WatchCreateRequest watch() {
        WatchCreateRequest.Builder watch =
                WatchCreateRequest.newBuilder().setKey(key()).setRangeEnd(end());
        watch.setStartRevision(random.nextBoolean() ? 0 : Math.max(0, revision() + 2))
                .setPrevKv(random.nextBoolean());
        return (oneIn(4) ? watch.addFiltersValue(random.nextInt(2)) : watch).build();
    }
}
