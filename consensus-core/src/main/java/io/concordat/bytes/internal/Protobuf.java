package io.concordat.bytes.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/** Converts between {@link Bytes} and Protobuf messages. */
public final class Protobuf {
    private Protobuf() {}

    /** The same bytes, not a copy: {@link Bytes} never change. */
    public static ByteString string(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.backingArray(), bytes.backingOffset(), bytes.length());
    }

    public static Bytes bytes(ByteString string) {
        return Bytes.wrap(string.toByteArray());
    }

    public static Bytes encode(MessageLite.Builder message) {
        return Bytes.wrap(message.build().toByteArray());
    }

    /** Discards unknown fields: nested ones would take 85 times their size in memory. */
    public static <M extends Message> M decode(Parser<M> parser, Bytes encoded) throws MalformedException {
        try {
            return DiscardUnknownFieldsParser.wrap(parser)
                    .parseFrom(encoded.backingArray(), encoded.backingOffset(), encoded.length());
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedException("a Protobuf message: " + e.getMessage(), e);
        } catch (StackOverflowError e) {
            // The program may bring a protobuf before 3.25.5, which skips unknown groups without a limit of depth.
            throw new MalformedException("a Protobuf message: it is nested too deeply");
        }
    }

    /** Like {@link #decode}, but rejects unknown fields, and every encoding but that of {@link #encode}. */
    public static <M extends Message> M decodeCanonical(Parser<M> parser, Bytes encoded) throws MalformedException {
        M message = decode(parser, encoded);
        if (!Bytes.wrap(message.toByteArray()).equals(encoded)) {
            throw new MalformedException(
                    "a Protobuf message with unknown fields, or in another form than the shortest");
        }
        return message;
    }
}
