package io.concordat.protocol;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Membership;
import io.concordat.protocol.LogWrite.LogTail;

/**
 * What the protocol needs to know about a snapshot that is verified and synced here.
 *
 * @param membership the configuration in force at its index
 * @param clusterNanos the cluster time of its state; later batches must not be earlier
 */
public record SnapshotMark(SnapshotId id, Membership membership, long clusterNanos) {
    static final int MAX_MEMBERSHIP = 1 << 18;

    public long index() {
        return id.index();
    }

    public ByteWriter encode(ByteWriter out) {
        return id.encode(out).sized(membership.encode()).u64(clusterNanos);
    }

    public static SnapshotMark decode(ByteReader in) throws MalformedException {
        SnapshotId id = SnapshotId.decode(in);
        return new SnapshotMark(id, Membership.decode(in.sized(MAX_MEMBERSHIP)), in.u64());
    }

    /**
     * Identifies a snapshot: equal ids mean equal content on all replicas. A replica that trusts an id can fetch the
     * content from any member and verify it.
     *
     * @param index the last executed entry, with its {@code term} (PBFT: view) and {@code hash}
     * @param root the state hash; PBFT's checkpoints sign it together with index and hash
     * @param manifest hash of the manifest, which lists the hashes of all chunks
     * @param bytes the size of all chunks and a durable store together
     */
    public record SnapshotId(long index, long term, Hash hash, Hash root, Hash manifest, long bytes, int chunks) {
        public static final int CHUNK_BYTES = 1 << 20;
        /** At most 1,024 sections of keyed state in buckets, and one for the machine's own structure. */
        public static final int MAX_SECTIONS = 1_024 + 1;

        /** The minimum size of each section of keyed state in a tree, but the last. */
        public static final int LEAST_SECTION_BYTES = CHUNK_BYTES / 8;

        /** The highest number of chunks for this size: the last chunk of each section may be short. */
        public static long mostChunks(long bytes) {
            return bytes / LEAST_SECTION_BYTES + MAX_SECTIONS;
        }

        /** The size of its durable store, less what the chunks have room for; 0 without a store. */
        public long leastStoreBytes() {
            return Math.max(0, bytes - (long) chunks * CHUNK_BYTES);
        }

        /** The position after which a log continues from this snapshot. */
        public LogTail position() {
            return new LogTail(term, index, hash);
        }

        public ByteWriter encode(ByteWriter out) {
            return out.u64(index)
                    .u64(term)
                    .raw(hash.bytes())
                    .raw(root.bytes())
                    .raw(manifest.bytes())
                    .u64(bytes)
                    .u32(chunks);
        }

        public static SnapshotId decode(ByteReader in) throws MalformedException {
            long index = in.u64();
            long term = in.u64();
            Hash hash = new Hash(in.raw(Hash.LENGTH));
            Hash root = new Hash(in.raw(Hash.LENGTH));
            Hash manifest = new Hash(in.raw(Hash.LENGTH));
            SnapshotId id = new SnapshotId(index, term, hash, root, manifest, in.u64(), in.u32());
            if (index < 1 || term < 0 || id.bytes() < 0 || id.chunks() < 0) {
                throw new MalformedException("a snapshot at " + index + " of term " + term);
            }
            return id;
        }
    }
}
