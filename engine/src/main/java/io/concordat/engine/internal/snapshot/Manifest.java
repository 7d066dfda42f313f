package io.concordat.engine.internal.snapshot;

import io.concordat.api.DurableStore.Summary;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Membership;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.StoreRecord;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The content of a snapshot. Its encoding is canonical and depends on log and configuration alone, so that replicas
 * with equal state write equal manifests. Only the content of the chunks proves the state's root.
 *
 * @param term the term of the entry at {@code index}, and {@code hash} that entry's
 * @param clusterNanos the cluster time of the state
 * @param own digest of the state machine's own structure, null when all state is keyed
 * @param store the summary of the machine's durable store, whose checkpoint belongs to the snapshot; null if it has
 *     none
 */
public record Manifest(
        long index,
        long term,
        Hash hash,
        Membership membership,
        long clusterNanos,
        Pace pace,
        KeyedSummary keyed,
        @Nullable Hash own,
        List<Chunk> chunks,
        @Nullable Summary store) {
    /** About 24 GiB of keyed state, or 64 GiB of a machine's own; a longer manifest would not fit a frame. */
    static final int MAX_CHUNKS = 1 << 16;

    /** The pieces of a durable store are numbered after the chunks. */
    static final int MAX_PIECES = MAX_CHUNKS + (int) (Summary.MAX_BYTES / Chunk.MAX);

    /** Most bytes of an encoded manifest. */
    public static final int MAX_BYTES = (1 << 18) + BucketSummary.DECODER.digestBytes() + MAX_CHUNKS * Chunk.ENCODED;

    private static final Map<Bytes, KeyedSummary.Decoder> VERSIONS =
            Map.of(TreeSummary.MAGIC, TreeSummary.DECODER, BucketSummary.MAGIC, BucketSummary.DECODER);

    /** What the machine has beside keyed state: nothing, a structure, or a durable store. */
    private static final int ONLY_KEYED = 0;

    private static final int WITH_OWN = 1;
    private static final int WITH_STORE = 2;

    public Manifest {
        chunks = List.copyOf(chunks);
    }

    /** The state hash. */
    public Hash root() {
        return FrozenGroup.root(keyed.root(), own);
    }

    /** How many chunks hold keyed state. Those of the machine's own structure follow. */
    int keyedChunks() {
        return (int) chunks.stream()
                .filter(chunk -> chunk.section() != keyed.ownSection())
                .count();
    }

    public long bytes() {
        return heapBytes() + (store == null ? 0 : store.bytes());
    }

    /** The size without the durable store. */
    public long heapBytes() {
        return chunks.stream().mapToLong(Chunk::length).sum();
    }

    public SnapshotId id() {
        return new SnapshotId(index, term, hash, root(), Hash.of(encode()), bytes(), chunks.size());
    }

    /** The size of its durable store; 0 for none. */
    public long storeBytes() {
        return store == null ? 0 : store.bytes();
    }

    /** What the protocol agrees on and marks in the log. */
    public SnapshotMark mark() {
        return new SnapshotMark(id(), membership, clusterNanos);
    }

    /** Zero-padded, so that names sort by index. */
    public String file() {
        return file(index, Hash.of(encode()));
    }

    static String file(long index, Hash manifest) {
        return String.format(
                Locale.ROOT, "manifest-%020d-%s", index, manifest.toHex().substring(0, 16));
    }

    public Bytes encode() {
        Bytes members = membership.encode();
        ByteWriter out =
                new ByteWriter(keyed.digests().length() + members.length() + 256 + chunks.size() * Chunk.ENCODED);
        out.raw(keyed.magic()).u64(index).u64(term).raw(hash.bytes()).sized(members);
        out.u64(clusterNanos).u64(pace.bytes()).u64(pace.commands());
        out.raw(keyed.digests());
        if (store != null) {
            out.u8(WITH_STORE).raw(StoreRecord.encode(store));
        } else {
            out.u8(own == null ? ONLY_KEYED : WITH_OWN).raw(own == null ? Bytes.EMPTY : own.bytes());
        }
        out.raw(keyed.layout()).u32(chunks.size());
        for (Chunk chunk : chunks) {
            out.u32(chunk.section())
                    .u32(chunk.length())
                    .raw(chunk.hash().bytes())
                    .u32(chunk.crc());
        }
        return out.toBytes();
    }

    public static Manifest decode(Bytes encoded) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        KeyedSummary.Decoder version = VERSIONS.get(in.raw(TreeSummary.MAGIC.length()));
        if (version == null) {
            throw new MalformedException("not a snapshot manifest of version 1 or 2");
        }
        long index = in.u64();
        long term = in.u64();
        Hash hash = new Hash(in.raw(Hash.LENGTH));
        Membership membership = Membership.decode(in.sized(1 << 18));
        long clusterNanos = in.u64();
        Pace pace = new Pace(in.u64(), in.u64());
        Bytes digests = in.raw(version.digestBytes());
        int beside = in.u8();
        if (beside > WITH_STORE) {
            throw new MalformedException("not a kind of state: " + beside);
        }
        Hash own = beside == WITH_OWN ? new Hash(in.raw(Hash.LENGTH)) : null;
        Summary store = beside == WITH_STORE ? StoreRecord.decode(in) : null;
        KeyedSummary keyed = version.decode(digests, in);
        List<Chunk> chunks = chunks(in, keyed, own != null);
        in.end();
        if (index < 1 || term < 0 || clusterNanos < 0 || pace.bytes() < 0 || pace.commands() < 0) {
            throw new MalformedException("a snapshot at index " + index + " of term " + term);
        }
        return new Manifest(index, term, hash, membership, clusterNanos, pace, keyed, own, chunks, store);
    }

    private static List<Chunk> chunks(ByteReader in, KeyedSummary keyed, boolean own) throws MalformedException {
        int count = in.count(Chunk.ENCODED);
        if (count > MAX_CHUNKS) {
            throw new MalformedException(count + " chunks, the limit is " + MAX_CHUNKS);
        }
        List<Chunk> chunks = new ArrayList<>(count);
        int last = 0;
        for (int i = 0; i < count; i++) {
            Chunk chunk = new Chunk(in.u32(), in.u32(), new Hash(in.raw(Hash.LENGTH)), in.u32());
            int section = chunk.section();
            if (section == keyed.ownSection() ? !own : !keyed.mayFollow(section, last)) {
                throw new MalformedException("section " + section + " after " + last);
            }
            if (chunk.length() < 1 || chunk.length() > Chunk.MAX) {
                throw new MalformedException("a chunk of " + chunk.length() + " bytes");
            }
            last = chunk.section();
            chunks.add(chunk);
        }
        return chunks;
    }

    /**
     * One piece of a snapshot, named by its content: equal pieces of two snapshots are one file.
     *
     * @param section a part of the keyed state, or after those the state machine's own structure; a section
     *     fills one chunk or several
     * @param crc CRC32C of the content
     */
    public record Chunk(int section, int length, Hash hash, int crc) {
        /** Most bytes of one chunk. */
        public static final int MAX = SnapshotId.CHUNK_BYTES;

        static final String FILE = "chunk-";
        static final int ENCODED = 4 + 4 + Hash.LENGTH + 4;

        String file() {
            return FILE + hash.toHex();
        }

        boolean matches(Bytes content) {
            return content.length() == length && Hash.of(content).equals(hash);
        }
    }

    /** A manifest on disk: its encoding, then the CRC32C of that. */
    static final class ManifestFile {
        static final int MAX_BYTES = Manifest.MAX_BYTES + 4;

        private ManifestFile() {}

        static Bytes encode(Manifest manifest) {
            Bytes encoded = manifest.encode();
            return new ByteWriter(encoded.length() + 4)
                    .raw(encoded)
                    .u32(RecordFormat.crc(encoded))
                    .toBytes();
        }

        static Manifest decode(String file, Bytes content) throws DamagedSnapshotException {
            String record = "snapshot manifest";
            if (content.length() < 4) {
                throw new DamagedSnapshotException(file, record, "has " + content.length() + " bytes");
            }
            Bytes encoded = content.slice(0, content.length() - 4);
            try {
                if (RecordFormat.crc(encoded) != new ByteReader(content.slice(encoded.length(), 4)).u32()) {
                    throw new DamagedSnapshotException(file, record, "checksum mismatch");
                }
                Manifest manifest = Manifest.decode(encoded);
                if (!manifest.file().equals(file)) {
                    throw new DamagedSnapshotException(file, record, "misdirected: holds " + manifest.file());
                }
                return manifest;
            } catch (MalformedException e) {
                throw new DamagedSnapshotException(file, record, String.valueOf(e.getMessage()));
            }
        }
    }
}
