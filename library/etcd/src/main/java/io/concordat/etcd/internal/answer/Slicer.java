package io.concordat.etcd.internal.answer;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;

/** Writes the bytes of a {@link Piece} in slices of any size. Between two slices it holds only its position. */
public final class Slicer {
    /** A slice may exceed its limit by so many bytes, because base64 comes in groups of four. */
    public static final int EXCESS = 3;

    private final Deque<Cursor<Piece>> open = new ArrayDeque<>(4);
    private ByteString current = ByteString.EMPTY;
    private boolean inBase64;
    private int written;

    public Slicer(Piece piece) {
        open.push(Cursor.of(List.of(piece)));
    }

    /** Appends to {@code out} until it has {@code limit} bytes. Returns true if the piece is complete. */
    public boolean fill(ByteBuf out, int limit) {
        while (hasMore()) {
            int room = limit - out.readableBytes();
            if (room <= 0) {
                return false;
            }
            int count = Math.min(current.size() - written, inBase64 ? (room + EXCESS) / 4 * 3 : room);
            ByteString part = current.substring(written, written + count);
            if (inBase64) {
                out.writeBytes(Base64.getEncoder().encode(part.toByteArray()));
            } else {
                out.writeBytes(part.asReadOnlyByteBuffer());
            }
            written += count;
        }
        return true;
    }

    private boolean hasMore() {
        while (written == current.size() && !open.isEmpty()) {
            Piece next = open.element().next();
            if (next instanceof Piece.Sequence sequence) {
                open.push(sequence.pieces().get());
            } else if (next instanceof Piece.Raw raw) {
                begin(raw.bytes(), false);
            } else if (next instanceof Piece.Base64Of encoded) {
                begin(encoded.bytes(), true);
            } else {
                open.pop();
            }
        }
        return written < current.size();
    }

    private void begin(ByteString bytes, boolean base64) {
        current = bytes;
        inBase64 = base64;
        written = 0;
    }
}
