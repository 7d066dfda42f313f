package io.concordat.storage;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.config.Limits;
import io.concordat.engine.internal.log.LogAudit;
import io.concordat.engine.internal.log.LogAudit.AuditTerms;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.StoredGroups;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.DamagedSnapshotException;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.LoadedSnapshot.SnapshotStart;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.SnapshotMark;
import io.concordat.storage.DataDirectory.Identity;
import io.concordat.storage.internal.files.DataFiles;
import io.concordat.storage.internal.files.NativeLibrary;
import io.concordat.storage.internal.files.StoredFile;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.history.HistoryAudit;
import io.concordat.storage.internal.legacy.FormatOneSlots;
import io.concordat.storage.internal.segments.SegmentDamage;
import io.concordat.storage.internal.segments.StoppedSegments;
import io.concordat.storage.internal.store.StoppedStores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the data directory of a stopped node, or a copy of it, without changing a byte. */
public final class OfflineVerify {
    private static final String UNSEALED = "no seal, the node was not stopped cleanly: not covered are ";
    private static final int MAX_NOTE_BYTES = 256 << 20;
    private static final Pattern IN_TABLE = Pattern.compile("in \\S*?(\\d+\\.sst) offset (\\d+)");

    /** RocksDB passes on only the text of a system error. */
    private static final Pattern REFUSED_BY_SYSTEM = Pattern.compile("Permission denied|Too many open files");

    private final Path directory;
    private final StoppedStores stores;
    private final ObjIntConsumer<String> progress;
    private final AuditTerms terms;
    private final Collection<Integer> expected;
    private final List<Mismatch> mismatches = new ArrayList<>();
    private final List<LogAudit.Report> groups = new ArrayList<>();

    /** The end of a log file that cannot be read: damage if RocksDB refuses it, else what a crash may leave. */
    private @Nullable Mismatch torn;

    private final List<String> tornEnds = new ArrayList<>();
    private final Map<Integer, States> states = new TreeMap<>();
    private int node;

    private OfflineVerify(
            Path directory,
            AuditTerms terms,
            Collection<Integer> expected,
            StoppedStores stores,
            ObjIntConsumer<String> progress) {
        this.stores = stores;
        this.progress = progress;
        this.directory = directory;
        this.terms = terms;
        this.expected = expected;
    }

    /**
     * Verifies {@code directory}: identity, seal, watermarks, every record of every group, the chain, certificates
     * and signatures.
     *
     * @param groups that must be there; others that are found are checked as well
     * @throws StorageException DIRECTORY_IN_USE when a process runs on it; USAGE when it is no data directory;
     *     another code when this process cannot read it, which says nothing about the data
     */
    public static Verification verify(Path directory, AuditTerms terms, Collection<Integer> groups) throws IOException {
        return verify(directory, terms, groups, null, (group, percent) -> {});
    }

    /**
     * As {@link #verify(Path, AuditTerms, Collection)}.
     *
     * @param stores the member's durable stores that are not in {@code directory}
     * @param progress gets a group, and the percentage of a checkpoint of its store that has been read
     */
    public static Verification verify(
            Path directory,
            AuditTerms terms,
            Collection<Integer> groups,
            @Nullable Path stores,
            ObjIntConsumer<String> progress)
            throws IOException {
        try (DirectoryLock lock = DirectoryLock.borrow(directory)) {
            return new OfflineVerify(directory, terms, groups, new StoppedStores(directory, stores), progress).run();
        }
    }

    /** As {@link #verify(Path, AuditTerms, Collection)}, of the groups that are found, without their proofs. */
    public static Verification verify(Path directory, Limits limits) throws IOException {
        return verify(directory, AuditTerms.of(limits), List.of());
    }

    private Verification run() throws IOException {
        boolean sealed = Seal.exists(directory);
        Seal.Mismatch broken = sealed ? Seal.verify(directory) : null;
        boolean segments = LogStore.of(directory) == LogStore.SEGMENTS;
        if (!segments) {
            NativeLibrary.loadForReading(directory);
        }
        if (!segments && (!sealed || broken != null)) {
            checkRocksFiles();
        }
        try {
            walk();
        } catch (StorageException e) {
            if (broken == null && mismatches.isEmpty() && blamesTheReader(e)) {
                throw e;
            }
            mismatches.add(located(e));
        }
        if (broken != null) {
            mismatches.add(0, located(broken));
        }
        String note = UNSEALED + (segments ? "the unused parts of segments" : "RocksDB's options and identity files")
                + ", the older watermark slot, and "
                + (tornEnds.isEmpty()
                        ? "a record torn off at the very end without a trace"
                        : String.join(", ", tornEnds));
        return new Verification(sealed, groups, mismatches, sealed ? String.join(", ", tornEnds) : note, node, states);
    }

    /** Whether the data may be sound, and only this process is unable to read it. */
    private static boolean blamesTheReader(StorageException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof AccessDeniedException
                    || REFUSED_BY_SYSTEM
                            .matcher(String.valueOf(cause.getMessage()))
                            .find()) {
                return true;
            }
        }
        return e.code() == ErrorCode.WRONG_VERSION;
    }

    /** Checks the files that RocksDB does not check. */
    private void checkRocksFiles() throws IOException {
        for (Path path : list("log")) {
            if (RocksFileCheck.reads(String.valueOf(path.getFileName()))) {
                String name = "log/" + path.getFileName();
                RocksFileCheck check = RocksFileCheck.of(path);
                check.damaged().forEach(d -> mismatches.add(mismatch(name, d)));
                check.torn().ifPresent(d -> tornAt(mismatch(name, d)));
            }
        }
    }

    private void tornAt(Mismatch end) {
        torn = end;
        tornEnds.add(end.file() + " from offset " + end.offset());
    }

    private Mismatch mismatch(SegmentDamage damage) {
        String file = Volume.name(directory, damage.file());
        return new Mismatch(file, damage.offset(), damage.record(), String.valueOf(damage.getMessage()));
    }

    private static Mismatch mismatch(String file, RocksFileCheck.Damage damage) {
        return new Mismatch(file, damage.offset(), damage.record(), damage.what());
    }

    /** The seal names a block of 64 KiB; what the other checks found in the same file is more exact. */
    private Mismatch located(Seal.Mismatch broken) throws IOException {
        String file = broken.file();
        for (Mismatch found : mismatches) {
            if (found.file().equals(file) && found.offset() >= 0) {
                return found;
            }
        }
        if (torn != null && torn.file().equals(file)) {
            return torn;
        }
        String name = file.substring(file.indexOf('/') + 1);
        String record = "the file " + file;
        if (file.startsWith("slots/")) {
            record = "group " + name + " watermark";
        } else if (file.endsWith(".sst") && Files.exists(directory.resolve(file))) {
            record = RocksFileCheck.damagedInTable(directory.resolve(file), broken.offset());
        } else if (file.startsWith("log/") && !file.startsWith("log/segments")) {
            record = "RocksDB's " + name.replaceAll("-\\d+$", "");
        }
        return new Mismatch(file, broken.offset(), record, broken.what());
    }

    private Mismatch located(StorageException e) throws IOException {
        if (e.getCause() instanceof SegmentDamage damage) {
            return mismatch(damage);
        }
        String message = String.valueOf(e.getMessage());
        Matcher table = IN_TABLE.matcher(message);
        if (table.find()) {
            String file = "log/" + table.group(1);
            long offset = Long.parseLong(table.group(2));
            String record = RocksFileCheck.damagedInTable(directory.resolve(file), offset);
            return new Mismatch(file, offset, record, message);
        }
        int at = message.indexOf("record ");
        if (at >= 0) {
            int end = message.indexOf(':', at);
            return new Mismatch("log", -1, message.substring(at + 7, end < 0 ? message.length() : end), message);
        }
        return torn == null
                ? new Mismatch(
                        "log", -1, LogStore.of(directory) == LogStore.SEGMENTS ? "" : "RocksDB's own files", message)
                : new Mismatch(torn.file(), torn.offset(), torn.record(), message);
    }

    private void walk() throws IOException {
        Identity identity = Identity.read(directory.resolve("IDENTITY"));
        node = identity.node();
        LogAudit.Epochs epochs = terms.epochs();
        if (epochs != null && node != 0 && !epochs.known().cluster().equals(identity.cluster())) {
            mismatches.add(new Mismatch(
                    "IDENTITY",
                    -1,
                    "",
                    "it belongs to cluster " + identity.cluster().toHex() + ", and the keys to "
                            + epochs.known().cluster().toHex()));
            return;
        }
        if (!identity.fresh() || LogStore.holdsLog(directory)) {
            checkGroups(identity);
        }
        checkNotes();
        for (HistoryAudit.Damage damage : HistoryAudit.of(directory, identity.cluster())) {
            Mismatch found = new Mismatch(
                    Volume.name(directory, damage.file()), damage.offset(), damage.record(), damage.what());
            if (damage.cutShort()) {
                tornAt(found);
            } else {
                mismatches.add(found);
            }
        }
    }

    private void checkNotes() throws IOException {
        for (String name : DataFiles.names(directory)) {
            // An ending marks an unfinished file.
            if (StoredFile.named(name).equals(Optional.of(StoredFile.NOTE)) && !name.contains(".")) {
                try (InputStream in = Files.newInputStream(directory.resolve(name))) {
                    Bytes note = Bytes.wrap(in.readNBytes(MAX_NOTE_BYTES));
                    int end = note.length() - Hash.LENGTH;
                    if (end < 0 || !Hash.of(note.slice(0, end)).bytes().equals(note.slice(end, Hash.LENGTH))) {
                        mismatches.add(new Mismatch(name, 0, "the file " + name, "checksum mismatch"));
                    }
                }
            }
        }
    }

    private void checkGroups(Identity identity) throws IOException {
        try (ReadOnlyDisk disk = ReadOnlyDisk.open(directory)) {
            disk.verifyTables();
            SegmentDamage end = disk.store() instanceof StoppedSegments segments ? segments.torn() : null;
            if (end != null) {
                tornAt(mismatch(end));
            }
            TreeSet<Integer> numbers = groupNumbers(disk.store());
            Configuration entered = LogAudit.configuration(disk, terms);
            if (entered != null) {
                entered.groups().forEach(group -> numbers.add(group.id()));
                // The next start erases what a crash has left of them.
                numbers.removeIf(entered::hasRemoved);
            }
            for (int group : numbers) {
                LogAudit.Report report = LogAudit.audit(disk, identity.cluster(), identity.node(), group, terms);
                if (identity.fresh() && report.boots() == 0) {
                    continue; // the first start was interrupted, and the next one begins again
                }
                if (identity.fresh()) {
                    mismatches.add(new Mismatch(
                            "IDENTITY",
                            -1,
                            "",
                            "it says that this node never ran, but its log was opened " + report.boots() + " times"));
                }
                judge(report);
                checkStates(
                        disk,
                        report,
                        identity.cluster(),
                        entered == null ? null : entered.group(group).orElse(null));
                groups.add(report);
            }
        }
    }

    private void judge(LogAudit.Report report) {
        String group = Integer.toUnsignedString(report.group());
        if (report.recovery() instanceof Recovery.ShortLog lost) {
            mismatches.add(new Mismatch(
                    "slots/" + group,
                    -1,
                    "BATCH " + report.tail().index(),
                    "the log ends here, the watermark has seen term " + lost.term() + " index " + lost.index()));
        } else if (report.recovery() instanceof Recovery.StateLoss loss) {
            mismatches.add(new Mismatch("slots/" + group, 0, "group " + group + " watermark", loss.reason()));
        }
    }

    /**
     * The groups that are expected, and all that have a watermark or a record: each of the three may have been lost.
     */
    private TreeSet<Integer> groupNumbers(KeyValueStore store) throws IOException {
        TreeSet<Integer> numbers = new TreeSet<>(Integer::compareUnsigned);
        numbers.addAll(expected);
        for (Path file : list("slots")) {
            String name = file.getFileName().toString();
            if (name.endsWith(FormatOneSlots.PARTIAL)) {
                continue;
            }
            if (!name.matches("\\d{1,10}")) {
                throw new StorageException(ErrorCode.STORAGE_FAILED, "slots/" + name + " is no group's");
            }
            numbers.add(Integer.parseUnsignedInt(name));
        }
        numbers.addAll(StoredGroups.in(store));
        return numbers;
    }

    /** The files of a folder, in order; none if it is missing. */
    private List<Path> list(String folder) throws IOException {
        if (!Files.isDirectory(directory.resolve(folder))) {
            return List.of();
        }
        return Volume.list(directory.resolve(folder));
    }

    /** {@code definition}: null in epoch 0, which the log does not describe. */
    private void checkStates(Disk disk, LogAudit.Report log, Bytes cluster, @Nullable GroupDefinition definition)
            throws IOException {
        String number = Integer.toUnsignedString(log.group());
        SnapshotStore snapshots = SnapshotStore.open(disk.snapshots(log.group()));
        StoreAudit durable = new StoreAudit(
                stores,
                new StoreCheckpoints(cluster, log.group(), node),
                snapshots,
                definition != null && MachineOnDisk.isAmong(definition.versions()),
                percent -> progress.accept(definition == null ? number : definition.name(), percent));
        durable.checkOrigin();
        checkSnapshots(disk, log, snapshots, durable);
        for (Map.Entry<Path, IOException> each : durable.damage().entrySet()) {
            IOException cause = each.getValue();
            String what = cause instanceof NoSuchFileException
                    ? cause.getMessage() + " is missing"
                    : Advice.without(String.valueOf(cause.getMessage()));
            StorageException failure = StorageException.failed(what, cause);
            if (blamesTheReader(failure)) {
                throw failure;
            }
            mismatches.add(new Mismatch(
                    Volume.name(directory, each.getKey()), -1, "group " + number + " durable store", what));
        }
    }

    /**
     * Checks the snapshots and the saved state of a group: manifests, each chunk, and the state hash of the whole. A
     * log that has lost its first entries needs one of the snapshots.
     */
    private void checkSnapshots(Disk disk, LogAudit.Report log, SnapshotStore store, StoreAudit durable)
            throws IOException {
        int group = log.group();
        LogStart start = log.start();
        String number = Integer.toUnsignedString(group);

        List<DamagedSnapshotException> damaged = new ArrayList<>(store.damaged());
        boolean continued = start == null || start.boundary().index() == 0;
        Manifest signed = signedSnapshot(store, log);
        List<Manifest> stored = Stream.concat(store.manifests().stream(), Stream.ofNullable(store.saved()))
                .distinct()
                .toList();
        List<Manifest> lacking = new ArrayList<>();
        for (Manifest manifest : stored) {
            if (!durable.check(manifest, directory.resolve("snapshots").resolve(number))) {
                lacking.add(manifest);
            }
        }
        states.put(
                group,
                new States(signed == null ? null : "snapshots/" + number + "/" + signed.file(), durable.hasUnread()));
        if (store.unreadableSaved() != null) {
            mismatches.add(new Mismatch(
                    "snapshots/" + number + "/" + store.unreadableSaved(),
                    0,
                    "group " + number + " saved state",
                    "its manifest is damaged"));
        }
        for (Manifest manifest : stored) {
            try {
                if (manifest.equals(signed)) {
                    // The signatures cover only the state, so the rest of the manifest must follow from it.
                    LoadedSnapshot.verify(store, manifest);
                } else {
                    LoadedSnapshot.verifyContent(store, manifest);
                }
                continued |= start != null
                        && !lacking.contains(manifest)
                        && store.manifests().contains(manifest)
                        && SnapshotStart.leadsOn(
                                start.boundary(), start.snapshot(), manifest, index -> hash(disk, group, index));
            } catch (DamagedSnapshotException e) {
                damaged.add(e);
            }
        }
        for (DamagedSnapshotException e : damaged) {
            String file = "snapshots/" + number + "/" + e.file();
            mismatches.add(new Mismatch(file, 0, "group " + number + " " + e.record(), String.valueOf(e.getMessage())));
        }
        if (start != null && !continued) {
            mismatches.add(new Mismatch(
                    "snapshots/" + number,
                    -1,
                    "group " + number + " snapshot " + start.snapshot().index(),
                    "the log begins after " + start.boundary().index() + " and no whole snapshot leads there"
                            + (lacking.isEmpty() ? "" : ": the durable store lacks its checkpoint")));
        }
    }

    /**
     * The marked snapshot, if a quorum has signed it. An honest member may lack it, because it discards a damaged
     * snapshot, and may have a differing one beside it after a repair. But it never has another state in its place.
     */
    private @Nullable Manifest signedSnapshot(SnapshotStore store, LogAudit.Report log) {
        LogStart start = log.start();
        if (start == null || !Objects.equals(log.provedFrom(), start.snapshot().index())) {
            return null;
        }
        SnapshotMark marked = start.snapshot();
        List<Manifest> atMark = store.manifests().stream()
                .filter(each -> each.index() == marked.index())
                .toList();
        if (!atMark.isEmpty()
                && atMark.stream()
                        .noneMatch(each -> each.root().equals(marked.id().root()))) {
            String group = Integer.toUnsignedString(log.group());
            mismatches.add(new Mismatch(
                    "snapshots/" + group + "/" + atMark.get(0).file(),
                    0,
                    "group " + group + " snapshot " + marked.index(),
                    "it is not the signed snapshot that the log names"));
        }
        return atMark.stream()
                .filter(each -> each.mark().equals(marked))
                .findFirst()
                .orElse(null);
    }

    private static Hash hash(Disk disk, int group, long index) throws StorageException {
        Bytes key = RecordFormat.key(group, RecordKind.BATCH, index);
        try {
            Bytes value = disk.store().get(key);
            return value == null ? Hash.ZERO : RecordFormat.decode(key, value).hash();
        } catch (IOException | MalformedException e) {
            throw new StorageException(ErrorCode.STORAGE_FAILED, "entry " + index + ": " + e.getMessage(), e);
        }
    }

    /** The evidence that a node keeps, in the protocol's form. */
    public record NodeEvidence(int node, List<Bytes> payloads) {}

    /**
     * Reads the evidence records of {@code group}.
     *
     * @throws StorageException DIRECTORY_IN_USE when a process runs on it; USAGE when it is no data directory;
     *     STORAGE_FAILED when a record is damaged
     */
    public static NodeEvidence evidence(Path directory, int group) throws IOException {
        try (DirectoryLock lock = DirectoryLock.borrow(directory)) {
            Identity identity = Identity.read(directory.resolve("IDENTITY"));
            List<Bytes> payloads = new ArrayList<>();
            if (identity.fresh()) {
                return new NodeEvidence(identity.node(), payloads);
            }
            try (ReadOnlyDisk disk = ReadOnlyDisk.open(directory)) {
                Bytes from = RecordFormat.key(group, RecordKind.EVIDENCE, 0);
                disk.store().scan(from, RecordFormat.endOf(group, RecordKind.EVIDENCE), (key, value) -> {
                    try {
                        return payloads.add(RecordFormat.decode(key, value).payload());
                    } catch (MalformedException e) {
                        throw new StorageException(
                                ErrorCode.STORAGE_FAILED, "evidence under key " + key.toHex() + ": " + e.getMessage());
                    }
                });
            }
            return new NodeEvidence(identity.node(), payloads);
        }
    }

    /**
     * What an offline check of a data directory found.
     *
     * @param sealed the node was stopped cleanly: every byte was compared, else only what records cover
     * @param groups the logs that are whole, in the order of their numbers
     * @param mismatches the first of each kind, empty when all is well
     * @param note what was not covered, empty when everything was
     * @param node the number in the file IDENTITY; 0 if there is none
     * @param states by the numbers of the {@code groups}
     */
    public record Verification(
            boolean sealed,
            List<LogAudit.Report> groups,
            List<Mismatch> mismatches,
            String note,
            int node,
            Map<Integer, States> states) {
        public Verification {
            states = Map.copyOf(states);
            groups = List.copyOf(groups);
            mismatches = List.copyOf(mismatches);
        }

        public boolean ok() {
            return mismatches.isEmpty();
        }
    }

    /**
     * The stored states of one group.
     *
     * @param signed the file of the snapshot that a quorum has signed; null if there is none
     * @param durableStore whether one of them refers to a durable store that was not read
     */
    public record States(@Nullable String signed, boolean durableStore) {}

    /**
     * One damaged or missing part.
     *
     * @param file relative to the data directory
     * @param offset the offset of the damaged block in the file, -1 when only the record is known
     * @param record the record concerned, empty when only the offset in the file is known
     */
    public record Mismatch(String file, long offset, String record, String message) {}
}
