package io.concordat.cli.live;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.files.ClusterFile;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.storage.InspectedDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.rocksdb.RocksDB;

/** A copy of a member's directory for an auditor. Edits concern group 0, renew the checksums and use no private key. */
final class HandedCopy {
    final Path home;
    final Path data;

    HandedCopy(Path original, Path home) throws IOException {
        this.home = copy(original, home);
        this.data = home.resolve("data");
        Files.deleteIfExists(data.resolve("SEAL"));
    }

    static Path copy(Path from, Path to) throws IOException {
        for (Path file : Volume.walk(from)) {
            Files.copy(file, to.resolve(from.relativize(file)));
        }
        return to;
    }

    private RocksDB log() throws Exception {
        return RocksDB.open(data.resolve("log").toString());
    }

    List<StoredRecord> all(RecordKind kind) throws Exception {
        List<StoredRecord> found = new ArrayList<>();
        try (RocksDB log = log();
                var at = log.newIterator()) {
            for (at.seekToFirst(); at.isValid(); at.next()) {
                found.add(RecordFormat.decode(Bytes.wrap(at.key()), Bytes.wrap(at.value())));
            }
        }
        found.removeIf(record -> record.group() != 0 || record.kind() != kind);
        return found;
    }

    StoredRecord get(RecordKind kind, long index) throws Exception {
        return all(kind).stream()
                .filter(record -> record.index() == index)
                .findFirst()
                .orElseThrow();
    }

    private void put(StoredRecord record) throws Exception {
        try (RocksDB log = log()) {
            log.put(
                    RecordFormat.key(0, record.kind(), record.index()).toArray(),
                    RecordFormat.encode(record).toArray());
        }
    }

    void edit(RecordKind kind, long index, UnaryOperator<Bytes> change) throws Exception {
        StoredRecord old = get(kind, index);
        put(new StoredRecord(0, kind, index, old.term(), old.hash(), change.apply(old.payload())));
    }

    void deleteFrom(long index, RecordKind... kinds) throws Exception {
        try (RocksDB log = log()) {
            for (RecordKind kind : kinds) {
                log.deleteRange(
                        RecordFormat.key(0, kind, index).toArray(),
                        RecordFormat.endOf(0, kind).toArray());
            }
        }
    }

    List<Batch> batches() throws Exception {
        List<StoredRecord> bodies = all(RecordKind.BODY);
        return all(RecordKind.BATCH).stream()
                .map(entry -> entry.payload().isEmpty()
                        ? bodies.stream()
                                .filter(body -> body.index() == entry.index())
                                .findFirst()
                                .orElseThrow()
                        : entry)
                .map(record -> batch(record.payload()))
                .toList();
    }

    Batch payment() throws Exception {
        return batches().stream()
                .filter(batch -> text(batch.encoded()).contains("alice"))
                .findFirst()
                .orElseThrow();
    }

    /** Replaces a whole log of epoch 0, with a new chain and watermark. */
    void write(List<Batch> batches, long lastTerm) throws Exception {
        GroupContext context =
                ClusterFile.read(home.resolve(ClusterFile.NAME)).history().context(0);
        deleteFrom(0, RecordKind.BATCH, RecordKind.BODY, RecordKind.OWN_MESSAGE);
        long last = batches.get(batches.size() - 1).index();
        Hash chain = Hash.ZERO;
        for (Batch batch : batches) {
            long term = batch.index() == last ? lastTerm : 0;
            chain = LogChain.append(chain, term, batch, context).hash();
            put(new StoredRecord(0, RecordKind.BATCH, batch.index(), term, chain, batch.encoded()));
        }
        byte[] hash = chain.bytes().toArray();
        editWatermark(slot -> slot.putLong(58, last).putLong(66, lastTerm).put(74, hash));
    }

    void replace(Batch other) throws Exception {
        write(
                batches().stream()
                        .map(old -> old.index() == other.index() ? other : old)
                        .toList(),
                0);
    }

    private void editWatermark(Consumer<ByteBuffer> change) throws IOException {
        Path file = data.resolve("slots/0");
        byte[] all = Files.readAllBytes(file);
        for (int at : List.of(0, 2048)) {
            ByteBuffer slot = ByteBuffer.wrap(all, at, 2048).slice();
            change.accept(slot);
            slot.putInt(2044, RecordFormat.crc(Bytes.wrap(all, at, 2044)));
        }
        Files.write(file, all);
    }

    void claimToBe(int node) throws Exception {
        editText("IDENTITY", text -> text.replaceAll("node \\d+", "node " + node));
        deleteFrom(0, RecordKind.OWN_MESSAGE);
        editWatermark(slot -> slot.putInt(26, node));
        edit(RecordKind.HARD_STATE, 0, old -> {
            byte[] changed = old.toArray();
            ByteBuffer.wrap(changed).putInt(16, node);
            return Bytes.wrap(changed);
        });
    }

    void editText(String name, UnaryOperator<String> change) throws IOException {
        DurableFiles.write(
                data.resolve(name), change.apply(Objects.requireNonNull(DurableFiles.read(data.resolve(name)))));
    }

    LogStart mark() throws Exception {
        StoredRecord record = get(RecordKind.SNAPSHOT_MARK, 0);
        return LogStart.decode(record.term(), record.hash(), record.payload());
    }

    void mark(Manifest snapshot) throws Exception {
        LogStart old = mark();
        edit(RecordKind.SNAPSHOT_MARK, 0, payload -> new LogStart(
                        old.boundary(), old.membership(), old.genesisEpoch(), snapshot.mark())
                .toRecord()
                .payload());
    }

    SnapshotStore snapshots() throws IOException {
        try (InspectedDirectory directory = new InspectedDirectory(data);
                Disk disk = directory.read(warning -> {})) {
            return SnapshotStore.open(disk.snapshots(0));
        }
    }

    Manifest marked() throws Exception {
        return Objects.requireNonNull(snapshots().manifest(mark().snapshot().id()));
    }

    Manifest saved() throws IOException {
        return Objects.requireNonNull(snapshots().saved());
    }

    Path inSnapshots(String name) {
        return data.resolve("snapshots/0").resolve(name);
    }

    /** Replaces a state by one in which alice has the balance of bobby. {@code prefix}: of its file. */
    Manifest enrich(Manifest old, String prefix) throws IOException {
        var state = LoadedSnapshot.load(snapshots(), old).state();
        Bytes[] entry = new Bytes[2];
        state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            entry[0] = text(key).contains("alice") ? key : entry[0];
            entry[1] = text(key).contains("bobby") ? value : entry[1];
            return true;
        });
        state.writable(true);
        state.put(entry[0], entry[1]);
        Manifest forged = SnapshotWriter.writeNow(
                snapshots(),
                new FrozenGroup(old.index(), old.clusterNanos(), state.freeze(), null),
                new SnapshotWriter.WriteJob.Metadata(old.term(), old.hash(), old.membership(), old.pace()));
        Files.delete(inSnapshots(prefix + old.file()));
        Files.move(inSnapshots(forged.file()), inSnapshots(prefix + forged.file()));
        return forged;
    }

    Path firstHistoryFile() throws IOException {
        return Volume.list(data.resolve("history")).get(0);
    }

    /** Edits the first payment to alice in the history, and returns its index. */
    long editHistory(UnaryOperator<Bytes> change) throws IOException {
        byte[] all = Files.readAllBytes(firstHistoryFile());
        ByteBuffer file = ByteBuffer.wrap(all);
        for (int at = 100 + file.getInt(88); ; at += 12 + file.getInt(at)) {
            Bytes batch = Bytes.wrap(all, at + 52, file.getInt(at) - 40);
            if (text(batch).contains("alice")) {
                file.put(at + 52, change.apply(batch).toArray());
                file.putInt(at + 8, RecordFormat.crc(Bytes.wrap(all, at + 12, file.getInt(at))));
                Files.write(firstHistoryFile(), all);
                return batch(batch).index();
            }
        }
    }

    static void editFile(Path file, UnaryOperator<Bytes> change) throws IOException {
        Files.write(file, change.apply(Bytes.wrap(Files.readAllBytes(file))).toArray());
    }

    static Bytes flipLast(Bytes old) {
        byte[] changed = old.toArray();
        changed[changed.length - 1] ^= 1;
        return Bytes.wrap(changed);
    }

    static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    static Bytes swap(Bytes in, String from, String to) {
        return Bytes.wrap(text(in).replace(from, to).getBytes(StandardCharsets.ISO_8859_1));
    }

    static Bytes toCarol(Bytes old) {
        return swap(old, "alice", "carol");
    }

    static Bytes toCarolWithDigest(Bytes batch) {
        Bytes old = batch(batch).bundles().stream()
                .map(Bundle::payload)
                .filter(each -> text(each).contains("alice"))
                .findFirst()
                .orElseThrow();
        return swap(
                toCarol(batch),
                text(Hash.of(old).bytes()),
                text(Hash.of(toCarol(old)).bytes()));
    }

    static Batch batch(Bytes encoded) {
        try {
            return Batch.decode(encoded, EpochRecords.ANY_SIZE);
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }
}
