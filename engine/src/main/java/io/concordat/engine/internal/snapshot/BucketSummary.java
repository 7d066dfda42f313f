package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.state.BucketDigests;

/**
 * The summary of a state that {@link BucketChunks} has written. Its sections are numbered in order.
 *
 * @param perSection how many neighbouring buckets each section holds
 */
public record BucketSummary(BucketDigests buckets, int perSection) implements KeyedSummary {
    public static final Bytes MAGIC = Bytes.utf8("concordat/snapshot/1\n");

    public static final Decoder DECODER = new Decoder() {
        @Override
        public int digestBytes() {
            return BucketDigests.LENGTH;
        }

        @Override
        public KeyedSummary decode(Bytes digests, ByteReader in) throws MalformedException {
            int perSection = in.u32();
            if (perSection < 1 || perSection > BucketDigests.BUCKETS || Integer.bitCount(perSection) != 1) {
                throw new MalformedException("sections of " + perSection + " buckets");
            }
            return new BucketSummary(new BucketDigests(digests), perSection);
        }
    };

    int sections() {
        return BucketDigests.BUCKETS / perSection;
    }

    /** The digests of a state that holds only the entries of {@code section}. */
    BucketDigests section(int section) {
        byte[] part = new byte[BucketDigests.LENGTH];
        int length = perSection * Hash.LENGTH;
        buckets.all().slice(section * length, length).copyTo(part, section * length);
        return new BucketDigests(Bytes.wrap(part));
    }

    @Override
    public Hash root() {
        return buckets.root();
    }

    @Override
    public int ownSection() {
        return sections();
    }

    @Override
    public boolean mayFollow(int section, int previous) {
        return section >= previous && section < sections();
    }

    @Override
    public Bytes magic() {
        return MAGIC;
    }

    @Override
    public Bytes digests() {
        return buckets.all();
    }

    @Override
    public Bytes layout() {
        return new ByteWriter(4).u32(perSection).toBytes();
    }
}
