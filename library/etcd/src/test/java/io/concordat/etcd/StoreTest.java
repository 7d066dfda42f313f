package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdStore;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.state.legacy.ThirdRevisionRules;
import io.concordat.etcd.internal.wire.Kv.RangeRequest;
import io.concordat.etcd.internal.wire.Store.Part;
import io.concordat.etcd.internal.wire.Store.StoreCommand;
import io.concordat.etcd.internal.wire.Store.StoreReply;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Time and space, on a store whose clock the test sets. */
class StoreTest {
    private static final long SECOND = 1_000_000_000;

    private final MerkleState state = new MerkleState();
    private EtcdStore store;
    private StoreView view;
    private long now;
    private long index;
    private int revision = Revisions.NEWEST;

    private record Sent(Bytes bytes, long clusterNanos, long index, int revision) implements Command {
        @Override
        public Bytes session() {
            return Bytes.EMPTY;
        }

        @Override
        public long number() {
            return index;
        }

        @Override
        public void emit(Bytes session, Bytes event) {}
    }

    @BeforeEach
    void open() {
        store = new EtcdStore(ThirdRevisionRules::orPresent).publishTo(next -> view = next);
        store.open(state);
        store.settled(index, now);
    }

    /** One batch. */
    private void pass(long nanos) {
        now += nanos;
        while (store.nextDeadline() <= now) {
            store.expire(new Sent(Bytes.EMPTY, now, index, revision));
        }
        store.settled(++index, now);
    }

    private String run(String command) {
        return run(Bytes.wrap(
                Texts.parse(StoreCommand.getDefaultInstance(), command).toByteArray()));
    }

    private String run(Bytes command) {
        try {
            StoreReply reply =
                    Protobuf.decode(StoreReply.parser(), store.apply(new Sent(command, now, index, revision)));
            store.settled(++index, now);
            return reply.getError() == 0 ? "ok" : EtcdError.of(reply.getError()).name();
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    private String put(String key, int bytes) {
        return run("put { key: '" + key + "' value: '" + "v".repeat(bytes) + "' }");
    }

    private List<String> keys() {
        return view
                .range(Texts.parse(RangeRequest.getDefaultInstance(), "key: '\\0' range_end: '\\0'"))
                .getKvsList()
                .stream()
                .map(kv -> kv.getKey().toStringUtf8())
                .toList();
    }

    @Test
    void aLeaseEndsAtItsDeadlineAndARestartDoesNotMoveIt() {
        run("grant { ID: 1 TTL: 10 }");
        run("put { key: 'k' lease: 1 }");
        pass(6 * SECOND);
        open();
        pass(4 * SECOND - 1);
        assertThat(keys()).containsExactly("k");
        pass(1);
        assertThat(keys()).isEmpty();
        assertThat(run("renew: 1")).isEqualTo("LEASE_NOT_FOUND");
    }

    @Test
    void theLongestLeaseDoesNotOverflowAfterYears() {
        pass(400_000_000 * SECOND);
        assertThat(run("grant { ID: 1 TTL: 9000000000 }")).isEqualTo("ok");
        assertThat(run("grant { ID: 2 TTL: 9000000001 }")).isEqualTo("TTL_TOO_LARGE");
        pass(SECOND);
        assertThat(view.leases()).hasSize(1);
    }

    @Test
    void aFullStoreRefusesPutsUntilKeysAreDeletedAndCompacted() {
        run("rules { quota_bytes: 10000 }");
        assertThat(List.of(put("a", 4_000), put("b", 4_000), put("c", 4_000))).containsExactly("ok", "ok", "NO_SPACE");
        assertThat(run("txn { success { request_delete_range { key: 'a' } } }")).isEqualTo("ok");
        pass(3_600 * 24 * SECOND);
        assertThat(put("c", 4_000)).isEqualTo("NO_SPACE");
        assertThat(run("compact: 4")).isEqualTo("ok");
        pass(SECOND);
        assertThat(put("c", 4_000)).isEqualTo("ok");
        assertThat(keys()).containsExactly("b", "c");
    }

    @Test
    void theAlarmSoundsFromARefusedPutUntilThatPutWouldFit() {
        run("rules { quota_bytes: 10000 }");
        assertThat(List.of(put("a", 3_000), put("b", 3_000))).containsOnly("ok");
        assertThat(view.figures().isFull()).isFalse();
        assertThat(List.of(put("c", 4_000), put("small", 1))).containsExactly("NO_SPACE", "ok");
        open();
        assertThat(view.figures().isFull()).isTrue();
        put("a", 0);
        run("compact: 5");
        pass(SECOND);
        assertThat(view.figures().isFull()).isFalse();

        assertThat(List.of(run("alarm: RAISE_ALARM"), put("d", 1), run("alarm: CLEAR_ALARM"), put("d", 1)))
                .containsExactly("ok", "NO_SPACE", "ok", "ok");
    }

    /** A delete takes as much room as the put of an empty value. */
    @Test
    void aStoreThatIsFullOfEmptyValuesIsEmptiedByOneDeleteAndOneCompaction() {
        run("rules { quota_bytes: 10000 }");
        assertThat(IntStream.range(0, 40).mapToObj(i -> put("k" + i, 0))).endsWith("NO_SPACE");
        run("txn { success { request_delete_range { key: 'k' range_end: 'l' } } }");
        long deleted = view.revision();
        run("compact: " + deleted);
        open();
        pass(SECOND);
        pass(SECOND);
        open();
        assertThat(view.figures().bytes()).isZero();
        assertThat(put("k", 5_000)).isEqualTo("ok");
        assertThat(view.revision()).isEqualTo(deleted + 2);
    }

    @Test
    void aKeyThatOneTransactionDeletesAndPutsOutlivesTheCompaction() {
        put("k", 1);
        put("old", 1);
        String deleteAll = "txn { success { request_delete_range { key: '\\0' range_end: '\\0' } } ";
        assertThat(run(deleteAll + "success { request_put { key: 'k' ignore_value: true } } }"))
                .isEqualTo("KEY_NOT_FOUND");
        assertThat(run(deleteAll + "success { request_put { key: 'k' } } }")).isEqualTo("ok");
        put("later", 1);
        run("compact: 5");
        pass(SECOND);
        assertThat(keys()).containsExactly("k", "later");
        open();
        assertThat(keys()).containsExactly("k", "later");
        assertThat(view.figures().outdatedBytes()).isZero();
    }

    @Test
    void aLogOfTheThirdRevisionStoresNoAlarmAndWritesNoKeyTwice() {
        revision = 3;
        run("rules { quota_bytes: 1000 }");
        int before = state.fingerprint();
        assertThat(List.of(
                        put("k", 2_000),
                        run("alarm: RAISE_ALARM"),
                        run("txn { success { request_delete_range { key: 'a' range_end: '\\0' } }"
                                + " success { request_put { key: 'k' } } }")))
                .containsExactly("NO_SPACE", "MALFORMED", "DUPLICATE_KEY");
        assertThat(state.fingerprint()).isEqualTo(before);
    }

    @Test
    void theHistoryIsCompactedByCountByAgeAndBySpace() {
        run("rules { quota_bytes: 1000000 retention_nanos: " + 100 * SECOND + " retention_revisions: 50 }");
        IntStream.range(0, 99).forEach(i -> put("k", 1));
        pass(SECOND);
        assertThat(view.figures().compacted()).isEqualTo(50);
        pass(90 * SECOND);
        put("k", 1);
        pass(18 * SECOND);
        assertThat(view.figures().compacted()).isEqualTo(50);
        pass(SECOND);
        assertThat(view.figures().compacted()).isEqualTo(100);
        for (int i = 0; i < 40; i++) {
            pass(SECOND / 10);
            assertThat(put("k", 50_000)).isEqualTo("ok");
        }
    }

    @Test
    void clearingInSlicesSurvivesRestartsAndFreesEverything() {
        IntStream.range(0, 3_000).forEach(i -> put("k" + i % 1_500, 1));
        run("txn { success { request_delete_range { key: 'k' range_end: 'l' } } }");
        run("compact: 3002");
        put("last", 0);
        int batches = 0;
        for (; store.nextDeadline() < 1_000 * SECOND; batches++) {
            pass(SECOND);
            StoreView.Figures before = view.figures();
            open();
            assertThat(view.figures()).isEqualTo(before);
        }
        assertThat(batches).isGreaterThan(1);
        run("compact: 3003");
        pass(SECOND);
        open();
        assertThat(view.revision()).isEqualTo(3_003);
        assertThat(view.figures().outdatedBytes()).isZero();
        assertThat(state.bytes()).isLessThan(1_000);
    }

    @Test
    void aRestoreSkipsToTheFloorAndEndsTheHistory() {
        long floor = 1_800_000_000_000_000L;
        run("rules { quota_bytes: 1000000 retention_nanos: " + 100 * SECOND + " retention_revisions: 50 }");
        run("grant { ID: 1 TTL: 10 }");
        run("put { key: 'leased' lease: 1 }");
        List.of("kept", "kept", "gone").forEach(key -> put(key, 1));
        run("compact: 3");
        run("txn { success { request_delete_range { key: 'gone' } } }");
        store.restored(floor);
        pass(0);
        StoreView.Figures restored = view.figures();
        assertThat(List.of(restored.revision(), restored.compacted(), restored.outdatedBytes()))
                .containsExactly(floor, floor, 0L);
        open();
        assertThat(view.figures()).isEqualTo(restored);
        assertThat(keys()).containsExactly("kept", "leased");

        pass(10 * SECOND);
        put("kept", 1);
        pass(200 * SECOND);
        pass(SECOND);
        assertThat(view.figures().whole()).isEqualTo(floor + 2);
        assertThat(view.figures().outdatedBytes()).isZero();
        assertThat(keys()).containsExactly("kept");

        store.restored(floor);
        open();
        assertThat(view.revision()).isEqualTo(floor + 3);
    }

    @Test
    void partsAreAssembledOnceAndLeftOnesAreDropped() {
        ByteString put = Texts.parse(StoreCommand.getDefaultInstance(), "put { key: 'k' value: 'large' }")
                .toByteString();
        for (int upload = 1; upload <= 2; upload++) {
            Part.Builder part = Part.newBuilder().setUpload(upload);
            run(Protobuf.encode(StoreCommand.newBuilder().setPart(part.setContent(put.substring(0, 5)))));
            run(Protobuf.encode(
                    StoreCommand.newBuilder().setPart(part.setNumber(1).setContent(put.substring(5)))));
        }
        open();
        assertThat(run("assemble { upload: 1 number: 2 }")).isEqualTo("ok");
        assertThat(run("assemble { upload: 1 number: 2 }")).isEqualTo("TIMED_OUT");
        pass(60 * SECOND);
        assertThat(run("assemble { upload: 2 number: 2 }")).isEqualTo("TIMED_OUT");
        assertThat(view.revision()).isEqualTo(2);
        assertThat(view.figures().bytes()).isLessThan(400);
    }

    @Tag("seeds")
    @Test
    void damagedCommandsAreAnsweredAndARefusedOneChangesNothing() {
        Random random = new Random(1);
        for (int i = 0; i < (Boolean.getBoolean("concordat.nightly") ? 5_000 : 1_500); i++) {
            byte[] command = StoreCommand.newBuilder()
                    .setTxn(new RandomRequests(random, view.revision()).txn(2))
                    .build()
                    .toByteArray();
            command[random.nextInt(command.length)] = (byte) random.nextInt(random.nextBoolean() ? 256 : 90);
            int before = state.fingerprint();
            if (!run(Bytes.wrap(command)).equals("ok")) {
                assertThat(state.fingerprint()).isEqualTo(before);
            }
        }
        assertThat(view.revision()).isGreaterThan(10);
    }

    /** Stored logs and snapshots depend on it. */
    @Test
    void theStoredFormStaysTheSame() {
        run("rules { quota_bytes: 100000 retention_nanos: 7000000000 retention_revisions: 9 }");
        run("grant { ID: 5 TTL: 10 }");
        run("put { key: 'k' value: 'v' lease: 5 }");
        run("txn { success { request_delete_range { key: 'k' } } success { request_put { key: 'j' } } }");
        run("part { upload: 1 content: 'p' }");
        run("compact: 3");
        pass(SECOND);
        assertThat(state.root().bytes().toHex())
                .isEqualTo("6081f14140d157af791be8ab9908c6a517d8604944e3ce9f227c6f3a093cda85");
    }
}
