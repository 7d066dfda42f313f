package io.concordat.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import io.concordat.engine.conformance.DrivenLoop;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A node with a real disk: opened, written to, closed or abandoned. */
final class StoredNode implements AutoCloseable {
    static final Bytes CLUSTER = Bytes.fromHex("000102030405060708090a0b0c0d0e0f");
    static final Membership GENESIS = new Membership(
            1, List.of(new Member(1, Bytes.wrap(new byte[32])), new Member(2, Bytes.wrap(new byte[32]))), List.of());
    static final GroupContext CONTEXT = new GroupContext(CLUSTER, 0, 1);

    /** Small, so that a few entries fill several segments. */
    static final int SEGMENT_BYTES = 16 << 10;

    final RocksDisk disk;
    final OpenedLog opened;
    final DrivenLoop loop = new DrivenLoop();
    final LogWriter writer;
    LogTail tail;
    private long ioSeq;
    private long written;
    private boolean closed;

    private StoredNode(DataDirectory directory) throws IOException {
        disk = RocksDisk.open(directory, true, 0, fresh -> RecordLog.format(fresh, CONTEXT, GENESIS, 1));
        try {
            opened = RecordLog.open(new LogSetup(disk, CONTEXT, GENESIS, 1, Limits.DEFAULTS));
        } catch (IOException e) {
            disk.close();
            throw e;
        }
        tail = opened.tail();
        writer = new LogWriter(loop, disk, loop, () -> {});
    }

    static StoredNode first(Path data) throws IOException {
        DataDirectory.create(data, CLUSTER, 1);
        return next(data);
    }

    static StoredNode first(Path data, LogStore store) throws IOException {
        DataDirectory.create(data, CLUSTER, 1);
        return next(data, store);
    }

    /** With the store that the directory has. */
    static StoredNode next(Path data) throws IOException {
        return new StoredNode(DataDirectory.open(data, CLUSTER, 1));
    }

    static StoredNode next(Path data, LogStore store) throws IOException {
        return new StoredNode(directoryWith(data, store));
    }

    static DataDirectory directoryWith(Path data, LogStore store) throws IOException {
        DataDirectory directory = DataDirectory.open(data, CLUSTER, 1);
        try {
            new StoreChange(directory, SEGMENT_BYTES, () -> {}).run(store);
            return directory;
        } catch (IOException e) {
            directory.close();
            throw e;
        }
    }

    StoredNode append(int count) {
        return append(count, 20);
    }

    /** {@code length}: times a dozen bytes each. */
    StoredNode append(int count, int length) {
        for (int i = 0; i < count; i++) {
            Bundle.Identity client =
                    new Bundle.Identity(CLUSTER, 0, Bytes.wrap(new byte[16]), Bytes.wrap(new byte[32]));
            List<Bytes> commands = List.of(Bytes.utf8(("command " + tail.index() + " ").repeat(length)));
            Bundle bundle = Bundle.commands(client, tail.index(), commands, 0, 0, header -> Bytes.EMPTY);
            Batch batch = Batch.of(tail.index() + 1, tail.index(), 0, List.of(bundle));
            LogEntry entry = LogChain.append(tail.hash(), Math.max(1, tail.term()), batch, CONTEXT);
            tail = new LogTail(entry.term(), entry.index(), entry.hash());
            submit(new LogWrite(++ioSeq, List.of(RecordOp.Put.of(entry)), null, tail));
        }
        return this;
    }

    /** Removes all entries so far: what they made of the state is in the snapshot at {@code mark}. */
    StoredNode compact(SnapshotMark mark) {
        RecordOp start = new LogStart(tail, GENESIS, GENESIS.epoch(), mark).toRecord();
        RecordOp entries = new RecordOp.Delete(RecordKind.BATCH, 1, tail.index() + 1);
        submit(new LogWrite(++ioSeq, List.of(start, entries), null, tail));
        return this;
    }

    StoredNode promise(long term, int vote) {
        submit(new LogWrite(++ioSeq, List.of(), new HardState(term, vote), null));
        return this;
    }

    private void submit(LogWrite write) {
        writer.submit(opened.log(), write, new LogWriter.Listener() {
            @Override
            public void written(long seq) {
                written = seq;
            }

            @Override
            public void failed(long seq, String reason) {
                throw new AssertionError(reason);
            }
        });
    }

    StoredNode written() {
        loop.runUntil(() -> written == ioSeq);
        return this;
    }

    /** Closes the writer, so that the watermark is up to date, and leaves the disk to the caller. */
    StoredNode settled() {
        written();
        Awaited stopped = new Awaited();
        writer.close(List.of(opened.log()), stopped);
        loop.runUntil(stopped::finished);
        closed = true;
        return this;
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            settled();
        }
        disk.close();
    }

    /** The newest of RocksDB's files whose name ends with {@code suffix}. */
    static Path newest(Path data, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("log"))) {
            return files.filter(f -> f.toString().endsWith(suffix))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    interface Opening {
        Object run() throws Exception;
    }

    static void refused(ErrorCode code, String message, Opening opening) {
        assertThatThrownBy(() -> {
                    if (opening.run() instanceof AutoCloseable opened) {
                        opened.close();
                    }
                })
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(message);
    }
}
