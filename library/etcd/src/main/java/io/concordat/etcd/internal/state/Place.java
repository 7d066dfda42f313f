package io.concordat.etcd.internal.state;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;

/** The position of an event in the history: its revision, and its number within that revision, from 0. */
public record Place(long revision, int part) implements Comparable<Place> {
    static final Bytes PREFIX = Bytes.utf8("r");

    /** After all events of {@code revision}. */
    public static Place after(long revision) {
        return new Place(revision + 1, 0);
    }

    static Place of(Bytes stateKey) {
        return new Place(stateKey.u64(1), (int) stateKey.u64(5));
    }

    /** The next one of the same revision. */
    public Place following() {
        return new Place(revision, part + 1);
    }

    @Override
    public int compareTo(Place other) {
        return revision != other.revision ? Long.compare(revision, other.revision) : Integer.compare(part, other.part);
    }

    Bytes stateKey() {
        return new ByteWriter(13).raw(PREFIX).u64(revision).u32(part).toBytes();
    }
}
