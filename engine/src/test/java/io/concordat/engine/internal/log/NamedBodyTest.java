package io.concordat.engine.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProtocolStart.Recovery;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Entries whose batch was written before them, in a record of its own. */
class NamedBodyTest {
    private final InMemoryDisk disk = new InMemoryDisk();

    @Test
    void anEntryWithASeparateBodyIsReadLikeAnyOther() throws Exception {
        LogFixture node = LogFixture.fresh(disk).append(1, 2);
        node.appendNamed(1).append(1, 1).appendNamed(1).idle();
        OpenedLog next = LogFixture.open(disk, 0);
        assertThat(next.recovery()).isInstanceOf(Recovery.Intact.class);
        assertThat(next.tail()).isEqualTo(node.tail);
        List<LogEntry> entries = next.log().read(2, 6, 1 << 20);
        assertThat(entries).extracting(LogEntry::index).containsExactly(2L, 3L, 4L, 5L, 6L);
        assertThat(entries).allMatch(e -> e.batch().bundles().size() == 1);
        assertThat(next.log().read(2, 6, 2 * entries.get(0).size())).hasSize(2);
    }

    @Test
    void anEntryWhoseBodyIsMissingIsDamaged() throws Exception {
        LogFixture.fresh(disk).append(1, 2).appendNamed(1).append(1, 1).idle();
        LogFixture.tamper(disk, new KeyValueStore.Change.Delete(RecordFormat.key(0, RecordKind.BODY, 4)));
        refused("BATCH 4: its body is missing");
    }

    @Test
    void aBodyOfAnotherEntryBreaksTheChain() throws Exception {
        LogFixture node =
                LogFixture.fresh(disk).append(1, 2).appendNamed(1).append(1, 1).idle();
        Batch other = Batch.of(4, 9, 9, List.of());
        RecordOp.Put body = RecordOp.Put.body(other.digest(node.context), other);
        LogFixture.tamper(disk, RecordLog.put(0, body));
        refused("its hash does not continue the chain");
    }

    @Test
    void aReadDuringCompactionReturnsTheEntriesThatRemain() throws Exception {
        assertThat(readWhileCompacting(4)).extracting(LogEntry::index).containsExactly(4L, 5L);
    }

    @Test
    void aReadOfEntriesThatAreBeingCompactedReturnsNothing() throws Exception {
        assertThat(readWhileCompacting(3)).isEmpty();
    }

    @Test
    void aReadDetectsAMissingBody() throws Exception {
        RecordLog log = LogFixture.fresh(disk).appendNamed(1).idle().opened.log();
        LogFixture.tamper(disk, new KeyValueStore.Change.Delete(RecordFormat.key(0, RecordKind.BODY, 2)));
        assertThatThrownBy(() -> log.read(2, 2, 1 << 20)).hasMessageContaining("its body is missing");
    }

    /** Entries up to 3 are removed after the scan has found its first record. */
    private List<LogEntry> readWhileCompacting(long from) throws Exception {
        List<RecordOp> compaction = new ArrayList<>();
        RecordLog writing = LogFixture.fresh(disk)
                .appendNamed(1)
                .appendNamed(1)
                .appendNamed(1)
                .appendNamed(1)
                .idle()
                .opened
                .log();
        KeyValueStore racing = proxy(KeyValueStore.class, (self, method, arguments) -> {
            if (method.getName().equals("get") && !compaction.isEmpty()) {
                writing.write(compaction);
            }
            return method.invoke(disk.store(), arguments);
        });
        Disk shared = proxy(
                Disk.class,
                (self, method, arguments) ->
                        method.getName().equals("store") ? racing : method.invoke(disk, arguments));
        RecordLog reading = LogFixture.open(shared, 0).log();
        compaction.add(new RecordOp.Delete(RecordKind.BATCH, 1, 4));
        compaction.add(new RecordOp.Delete(RecordKind.BODY, 1, 4));
        return reading.read(from, 5, 1 << 20);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private void refused(String message) {
        assertThatThrownBy(() -> LogFixture.open(disk, 0))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(message);
    }
}
