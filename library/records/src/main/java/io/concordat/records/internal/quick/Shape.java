package io.concordat.records.internal.quick;

import io.concordat.bytes.ByteWriter;
import io.concordat.records.internal.cbor.CborInput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** How the values of one declared type are written and read. Null is the business of the enclosing shape. */
public interface Shape {
    /** Deeper values go to Jackson, which gets a stack that is large enough. */
    int MAX_DEPTH = 24;

    /**
     * Returns what {@link #read} would make of the written bytes, or null if the value is left to Jackson. That copy
     * shares no more with the value than a decoded one, because a record's constructor may change its arguments, or
     * compare them by identity.
     */
    @Nullable
    Object write(Object value, ByteWriter out, int depth) throws ReflectiveOperationException;

    /** Returns null if the bytes are left to Jackson. */
    @Nullable
    Object read(CborInput in, int depth) throws IOException, ReflectiveOperationException;
}
