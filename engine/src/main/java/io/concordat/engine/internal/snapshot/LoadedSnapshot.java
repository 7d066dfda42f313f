package io.concordat.engine.internal.snapshot;

import io.concordat.api.View;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.ExecutionTerms;
import io.concordat.engine.internal.execution.GroupEntries;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.execution.StoreRecord;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.internal.Invariant;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A snapshot read back and verified: every chunk against the manifest, the whole against the state hash.
 *
 * @param own the state machine's own structure, read from the disk as it is consumed; null when all state is keyed
 * @param newRules as {@link MachineSource#newRules}
 */
public record LoadedSnapshot(Manifest manifest, MerkleState state, @Nullable InputStream own, boolean newRules) {
    /** Reads all of it; takes as long as the disk and the hashing need, so not for loops that serve clients. */
    public static LoadedSnapshot load(SnapshotStore store, Manifest manifest) throws IOException {
        MerkleState state = sections(store, manifest).load();
        mustBe(manifest, manifest.keyed().root(), state.root());
        mustBe(manifest, manifest.own(), ownDigest(store, manifest));
        store.requireCheckpoint(manifest);
        InputStream own = manifest.own() == null ? null : store.ownBytes(manifest);
        return new LoadedSnapshot(manifest, state, own, false);
    }

    /** Loads a snapshot that was verified before, so that a failure is a defect of the disk or the engine. */
    public static LoadedSnapshot load(SnapshotStore store, SnapshotId id) {
        Manifest manifest = store.manifest(id);
        if (manifest == null) {
            throw new Invariant.Violation("the snapshot at " + id.index() + " does not exist any more");
        }
        return loadVerified(store, manifest);
    }

    /** As above. */
    public static LoadedSnapshot loadVerified(SnapshotStore store, Manifest manifest) {
        try {
            return load(store, manifest);
        } catch (IOException e) {
            throw new Invariant.Violation("a snapshot cannot be swapped in: " + e.getMessage());
        }
    }

    /** As {@link #keepIfIntact}, once the node has started: the files of a damaged snapshot go with the old ones. */
    public static boolean keepOrCondemn(SnapshotStore store, Manifest manifest) throws IOException {
        boolean intact = keepIfIntact(store, manifest);
        store.condemnPassedOver();
        return intact;
    }

    /** For a start. Returns false if the snapshot is damaged, and then takes it out of use, but keeps its files. */
    public static boolean keepIfIntact(SnapshotStore store, Manifest manifest) throws IOException {
        try {
            verify(store, manifest);
            store.requireCheckpoint(manifest);
            return true;
        } catch (DamagedSnapshotException e) {
            SnapshotStart.LOG.error("a snapshot cannot be used: {}", e.getMessage());
            store.passOver(manifest);
            return false;
        }
    }

    /**
     * For a group that does not run: the state of the last orderly stop, if it is intact, later than {@code after}, and
     * part of the log. Beginning there, changed code cannot give earlier commands new results.
     */
    public static @Nullable LoadedSnapshot saved(SnapshotStore store, long after, SnapshotStart.Entries log)
            throws IOException {
        Manifest saved = store.saved();
        if (saved == null || saved.index() <= after || !log.hash(saved.index()).equals(saved.hash())) {
            return null;
        }
        try {
            return load(store, saved);
        } catch (DamagedSnapshotException e) {
            SnapshotStart.LOG.error(
                    "the saved state cannot be used, so the log is executed again and compared with its hash: {}",
                    e.getMessage());
            return null;
        }
    }

    public LoadedSnapshot underNewRules() {
        return new LoadedSnapshot(manifest, state, own, true);
    }

    /** The group in this state, with a new state machine. The state machine's own structure can be read once. */
    public GroupMachine restore(ExecutionTerms terms, MachineSource machines) {
        try {
            GroupMachine machine = new GroupMachine(terms, machines, state);
            if (own != null) {
                machine.restoreOwn(own);
            }
            Invariant.check(
                    machine.appliedIndex() == manifest.index(),
                    "a snapshot at %d holds the state at %d",
                    manifest.index(),
                    machine.appliedIndex());
            return machine;
        } catch (MalformedException e) {
            throw new Invariant.Violation("a verified snapshot cannot be restored: " + e.getMessage());
        }
    }

    /**
     * Checks all files that {@link #load} checks, and what the manifest says beside the state against the state, whose
     * root proves it. Holds little of it at a time: the replica still has the state that this one replaces.
     */
    public static void verify(SnapshotStore store, Manifest manifest) throws IOException {
        MerkleState facts = new MerkleState();
        verifyContent(store, manifest, GroupEntries.copyingFacts(facts));
        String wrong =
                GroupEntries.contradiction(facts, manifest.index(), manifest.clusterNanos(), manifest.membership());
        if (wrong == null && !Objects.equals(manifest.store(), StoreRecord.read(facts))) {
            wrong = "another durable store than its state names";
        }
        if (wrong != null) {
            throw DamagedSnapshotException.disproved(manifest.index(), wrong);
        }
    }

    /** Finds the damage in the chunks that {@link #load} finds, but holds few entries at a time. */
    public static void verifyContent(SnapshotStore store, Manifest manifest) throws IOException {
        verifyContent(store, manifest, (key, value) -> true);
    }

    private static void verifyContent(SnapshotStore store, Manifest manifest, View.Visitor copy) throws IOException {
        sections(store, manifest).verify(copy);
        mustBe(manifest, manifest.own(), ownDigest(store, manifest));
    }

    /** Checks the chunks as {@link #load} does, but holds only what {@code keys} need. */
    static StateExcerpt excerpt(SnapshotStore store, Manifest manifest, NavigableSet<Bytes> keys) throws IOException {
        StateExcerpt excerpt = sections(store, manifest).excerpt(keys);
        mustBe(manifest, manifest.keyed().root(), excerpt.root());
        mustBe(manifest, manifest.own(), ownDigest(store, manifest));
        return excerpt;
    }

    /** Streams all keyed entries, whatever the visitor returns. Each chunk is checked against the manifest first. */
    public static void each(SnapshotStore store, Manifest manifest, View.Visitor entries) throws IOException {
        sections(store, manifest).each(entries);
    }

    private static KeyedSections sections(SnapshotStore store, Manifest manifest) {
        return manifest.keyed() instanceof BucketSummary buckets
                ? new BucketSections(store, manifest, buckets)
                : new TreeSections(store, manifest);
    }

    private static Hash ownDigest(SnapshotStore store, Manifest manifest) throws IOException {
        MessageDigest digest = Hash.newDigest();
        for (int i = manifest.keyedChunks(); i < manifest.chunks().size(); i++) {
            Bytes content = store.wholeChunk(manifest, i);
            digest.update(content.backingArray(), content.backingOffset(), content.length());
        }
        return new Hash(Bytes.wrap(digest.digest()));
    }

    /** {@code expected} is null where the manifest names nothing. */
    public static void mustBe(Manifest manifest, @Nullable Hash expected, Hash found) throws DamagedSnapshotException {
        if (expected != null && !expected.equals(found)) {
            throw DamagedSnapshotException.disproved(
                    manifest.index(), "its content has state hash " + found + ", not " + expected);
        }
    }

    /** Chooses the snapshot from which a restart continues: the newest intact one that the log continues. */
    public static final class SnapshotStart {
        private static final Logger LOG = Logs.of(SnapshotStart.class);

        private SnapshotStart() {}

        /**
         * Reads and verifies a snapshot, the marked one if it is intact, else an older one that the log still
         * continues. Null when execution starts from the first entry.
         *
         * @throws StorageException STORAGE_FAILED when neither snapshots nor log reach back far enough
         */
        public static @Nullable LoadedSnapshot load(SnapshotStore store, OpenedLog log) throws StorageException {
            SnapshotMark marked = log.snapshot();
            if (marked == null) {
                return null;
            }
            boolean whole = log.boundary().index() == 0;
            String reason = "its manifest is missing or damaged";
            LoadedSnapshot loaded = null;
            Entries held = entriesOf(log);
            try {
                for (Manifest manifest : store.manifests()) {
                    if (loaded == null
                            && manifest.index() <= marked.index()
                            && leadsOn(log.boundary(), marked, manifest, held)) {
                        try {
                            loaded = LoadedSnapshot.load(store, manifest);
                        } catch (DamagedSnapshotException e) {
                            reason = String.valueOf(e.getMessage());
                            LOG.error("a snapshot cannot be used: {}", reason);
                            store.passOver(manifest);
                        }
                    }
                }
            } catch (IOException e) {
                ErrorCode code = e instanceof StorageException named ? named.code() : ErrorCode.STORAGE_FAILED;
                throw new StorageException(code, "snapshots cannot be read: " + e.getMessage(), e);
            }
            if (loaded == null && !whole) {
                throw StorageException.failed(
                        "the log begins after " + log.boundary().index()
                                + ", and no intact snapshot covers the earlier entries (" + reason
                                + "). Correct that cause if you can. " + Advice.FETCH_AGAIN
                                + " Otherwise restore a backup",
                        null);
            }
            if (loaded == null) {
                LOG.warn("no snapshot can be used, so the log is executed from its first entry");
            }
            return loaded;
        }

        public static Entries entriesOf(OpenedLog log) {
            return index -> {
                List<LogEntry> entry = log.log().read(index, index, 1);
                return entry.isEmpty() ? Hash.ZERO : entry.get(0).hash();
            };
        }

        /** The hash of an entry that the log holds, else {@link Hash#ZERO}. */
        public interface Entries {
            Hash hash(long index) throws StorageException;
        }

        /** Whether a log that begins after {@code boundary} continues the state of {@code manifest}. */
        public static boolean leadsOn(LogTail boundary, SnapshotMark marked, Manifest manifest, Entries held)
                throws StorageException {
            long index = manifest.index();
            if (index == marked.index()) {
                return manifest.id().equals(marked.id());
            }
            if (index <= boundary.index()) {
                return index == boundary.index() && manifest.hash().equals(boundary.hash());
            }
            return held.hash(index).equals(manifest.hash());
        }
    }
}
