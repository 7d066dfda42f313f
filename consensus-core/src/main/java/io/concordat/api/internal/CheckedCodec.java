package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import org.jspecify.annotations.Nullable;

/** A user's codec whose null results become errors that name it. A codec that has bytes for null may use null. */
public final class CheckedCodec<T> {
    public final Codec<T> codec;
    private final String role;

    /** {@code role} completes "the codec of". */
    public CheckedCodec(Codec<T> codec, String role) {
        this.codec = codec;
        this.role = role;
    }

    /** What the codec throws for a value reaches the caller unchanged, because callers catch it by its class. */
    public Bytes encode(@Nullable T value) {
        Bytes bytes = value == null ? encodedNull() : codec.encode(value);
        if (bytes == null) {
            throw new NullPointerException(this
                    + (value == null
                            ? " cannot encode null; use a value that stands for nothing"
                            : " returned null from encode for a "
                                    + value.getClass().getName()));
        }
        return bytes;
    }

    public @Nullable T decode(Bytes bytes) throws MalformedException {
        T value = bytes.equals(codec.nullBytes()) ? null : codec.decode(bytes);
        if (value == null && !bytes.equals(encodedNull())) {
            throw new MalformedException(this + " returned null from decode");
        }
        return value;
    }

    /** Null is passed on, because logged commands that have read it must keep their results. */
    public @Nullable T decodeStored(Bytes bytes) throws MalformedException {
        return decodeStored(bytes, new SkippedValues());
    }

    public @Nullable T decodeStored(Bytes bytes, SkippedValues skipped) throws MalformedException {
        return bytes.equals(codec.nullBytes()) ? null : codec.decodeReportingSkips(bytes, skipped);
    }

    @SuppressWarnings("NullAway") // Only a call shows whether the codec accepts null.
    private @Nullable Bytes encodedNull() {
        Bytes declared = codec.nullBytes();
        try {
            return declared != null ? declared : codec.encode(null);
        } catch (RuntimeException refused) {
            return null;
        }
    }

    @Override
    public String toString() {
        return "the codec of " + role + " (" + codec.getClass().getName() + ")";
    }
}
