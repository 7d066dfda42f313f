package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;

/** What a manifest says about the keyed state. Each version of the snapshot format has its own kind. */
public interface KeyedSummary {
    Hash root();

    /** The section of the machine's own structure. */
    int ownSection();

    /** Whether a chunk of keyed state in {@code section} may follow a chunk in {@code previous}. */
    boolean mayFollow(int section, int previous);

    /** The first bytes of the manifest, which name the version. */
    Bytes magic();

    /** The hashes from which the root follows, as the manifest stores them. */
    Bytes digests();

    /** What else a reader needs to find the sections, as the manifest stores it before the list of chunks. */
    Bytes layout();

    /** Reads the summary of one version. */
    interface Decoder {
        int digestBytes();

        /** @param in stands at the layout */
        KeyedSummary decode(Bytes digests, ByteReader in) throws MalformedException;
    }
}
