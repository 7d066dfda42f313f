package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;

/** The summary of a state that {@link TreeChunks} has written. Its sections are numbered by their first keys. */
record TreeSummary(Hash root) implements KeyedSummary {
    static final Bytes MAGIC = Bytes.utf8("concordat/snapshot/2\n");

    static final Decoder DECODER = new Decoder() {
        @Override
        public int digestBytes() {
            return Hash.LENGTH;
        }

        @Override
        public KeyedSummary decode(Bytes digests, ByteReader in) {
            return new TreeSummary(new Hash(digests));
        }
    };

    @Override
    public int ownSection() {
        return -1;
    }

    @Override
    public boolean mayFollow(int section, int previous) {
        return section >= 0 && previous >= 0;
    }

    @Override
    public Bytes magic() {
        return MAGIC;
    }

    @Override
    public Bytes digests() {
        return root.bytes();
    }

    @Override
    public Bytes layout() {
        return Bytes.EMPTY;
    }
}
