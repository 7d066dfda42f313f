package io.concordat.etcd.internal.answer;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Supplier;

/** A recipe for bytes that {@link Slicer} follows. It refers to keys and values, and copies none. */
public sealed interface Piece {
    /** The number of bytes. For a sequence, computing it takes a pass over it. */
    long length();

    static Piece text(String text) {
        return new Raw(ByteString.copyFromUtf8(text));
    }

    static Piece all(Piece... pieces) {
        return new Sequence(() -> Cursor.of(List.of(pieces)));
    }

    /** These bytes. */
    record Raw(ByteString bytes) implements Piece {
        @Override
        public long length() {
            return bytes.size();
        }
    }

    /** These bytes in base64, with padding. */
    record Base64Of(ByteString bytes) implements Piece {
        @Override
        public long length() {
            return (bytes.size() + 2L) / 3 * 4;
        }
    }

    /** {@code pieces} gives the same each time. */
    record Sequence(Supplier<Cursor<Piece>> pieces) implements Piece {
        @Override
        public long length() {
            Cursor<Piece> all = pieces.get();
            long length = 0;
            for (Piece piece = all.next(); piece != null; piece = all.next()) {
                length += piece.length();
            }
            return length;
        }
    }
}
