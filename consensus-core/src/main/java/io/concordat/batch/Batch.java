package io.concordat.batch;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unit of agreement: bundles with one index and one proposed time.
 *
 * <p>An empty batch advances cluster time or begins a term. A batch can contain a new configuration instead of bundles.
 * The proposer encodes it once, and all others pass these bytes on. Create it with {@link #of}, {@link #configuration}
 * or {@link #decode}, which make {@code encoded} match the rest.
 *
 * @param proposedNanos cluster time, nanoseconds since the group began
 * @param wallMillis the date that machines get, in milliseconds since 1970; 0 for none
 * @param membership the new configuration, or null
 */
public record Batch(
        long index,
        long proposedNanos,
        long wallMillis,
        List<Bundle> bundles,
        @Nullable Membership membership,
        Bytes encoded) {
    private static final int VERSION = 1;
    private static final int FIXED_LENGTH = 30;
    /** The objects of a bundle: its fields, slices and digest. */
    private static final int DECODED_BUNDLE_BYTES = 500;

    private static final Bytes DOMAIN = Bytes.utf8("concordat/batch/1\n");

    public static Batch of(long index, long proposedNanos, long wallMillis, List<Bundle> bundles) {
        int size = FIXED_LENGTH;
        for (Bundle bundle : bundles) {
            size += 4 + bundle.encoded().length();
        }
        ByteWriter out = head(size, 0, index, proposedNanos, wallMillis, bundles.size());
        bundles.forEach(b -> out.sized(b.encoded()));
        return new Batch(index, proposedNanos, wallMillis, List.copyOf(bundles), null, out.toBytes());
    }

    public static Batch configuration(long index, long proposedNanos, long wallMillis, Membership membership) {
        Bytes body = membership.encode();
        ByteWriter out = head(FIXED_LENGTH + 4 + body.length(), 1, index, proposedNanos, wallMillis, 0);
        return new Batch(
                index,
                proposedNanos,
                wallMillis,
                List.of(),
                membership,
                out.sized(body).toBytes());
    }

    private static ByteWriter head(int size, int kind, long index, long proposed, long wall, int count) {
        return new ByteWriter(size)
                .u8(VERSION)
                .u8(kind)
                .u64(index)
                .u64(proposed)
                .u64(wall)
                .u32(count);
    }

    /** Checks structure and lengths. {@link #intact()} checks payload digests; signatures are verified elsewhere. */
    public static Batch decode(Bytes encoded, Limits limits) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        int version = in.u8();
        int kind = in.u8();
        if (version != VERSION || kind > 1) {
            throw new MalformedException("batch version " + version + " kind " + kind);
        }
        long index = in.u64();
        long proposed = in.u64();
        long wall = in.u64();
        List<Bundle> bundles =
                in.list(4, each -> Bundle.decode(each.sized(limits.bundleBytes() + 1_024), limits, true));
        Membership membership = kind == 1 ? Membership.decode(in.sized(limits.batchBytes())) : null;
        in.end();
        if (index <= 0 || proposed < 0 || (membership != null && !bundles.isEmpty())) {
            throw new MalformedException(
                    "batch with index " + index + ", time " + proposed + ", " + bundles.size() + " bundles");
        }
        return new Batch(index, proposed, wall, bundles, membership, encoded);
    }

    /** Whether every bundle's payload matches the digest in its header. */
    public boolean intact() {
        for (Bundle bundle : bundles) {
            if (!bundle.payloadIntact()) {
                return false;
            }
        }
        return true;
    }

    /**
     * The digest that is agreed on: domain, cluster, group, epoch, index, times and bundle digests. It contains no
     * term, view, previous hash or state root, so that it stays the same when the batch is proposed again.
     */
    public Hash digest(GroupContext context) {
        List<Hash> digests = new ArrayList<>(bundles.size());
        for (Bundle bundle : bundles) {
            digests.add(bundle.digest());
        }
        return digest(context, index, proposedNanos, wallMillis, membership, digests);
    }

    /** As {@link #digest(GroupContext)}, from the digests of the bundles. */
    public static Hash digest(
            GroupContext context, long index, long proposedNanos, long wallMillis, List<Hash> bundles) {
        return digest(context, index, proposedNanos, wallMillis, null, bundles);
    }

    private static Hash digest(
            GroupContext context,
            long index,
            long proposedNanos,
            long wallMillis,
            @Nullable Membership membership,
            List<Hash> bundles) {
        ByteWriter out = new ByteWriter(64 + Hash.LENGTH * bundles.size());
        out.u64(index).u64(proposedNanos).u64(wallMillis).u8(membership == null ? 0 : 1);
        if (membership != null) {
            out.raw(Hash.of(membership.encode()).bytes());
        }
        bundles.forEach(digest -> out.raw(digest.bytes()));
        return Hash.of(DOMAIN, context.prefix(), out.toBytes());
    }

    /** The size of the largest batch that a correct leader cuts. One bundle always fits. */
    public static int maxSize(Limits limits) {
        return FIXED_LENGTH + Math.max(limits.batchBytes(), limits.bundleBytes() + 1_024);
    }

    public int size() {
        return encoded.length();
    }

    /**
     * An estimate of the heap that this batch takes. Its bytes count twice: the proposer also holds the frames of the
     * clients, and collectors round large arrays up to whole regions.
     */
    public long heapBytes() {
        return bundles.isEmpty() ? size() : 2L * size() + (long) DECODED_BUNDLE_BYTES * bundles.size();
    }

    /** For traces: contains nothing random. */
    @Override
    public String toString() {
        return index + " " + (membership == null ? bundles : "configuration");
    }
}
