package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A position among the {@linkplain TreeRecords records} of a tree. Not thread-safe. */
public interface RecordCursor {
    int HEADER = 9;

    boolean isOver();

    /** How many nodes end before this entry. */
    int ended();

    Bytes key();

    Bytes value();

    void advance() throws IOException;

    /** What precedes key and value. */
    default void header(ByteBuffer into) {
        into.clear().put((byte) ended()).putInt(key().length()).putInt(value().length());
    }
}
