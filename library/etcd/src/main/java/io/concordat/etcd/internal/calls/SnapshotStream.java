package io.concordat.etcd.internal.calls;

import com.google.protobuf.UnsafeByteOperations;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Piece;
import io.concordat.etcd.internal.answer.Slicer;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.snapshot.SnapshotText;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.Permit;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Kv.ResponseHeader;
import io.concordat.etcd.internal.wire.Maintenance.SnapshotResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** One call of {@code Snapshot}: the {@link SnapshotText} in blobs, and its hash as the last one. */
final class SnapshotStream implements Receiver<Empty> {
    private static final int BLOB_BYTES = 32 << 10;

    private final Responder out;
    private final Caller caller;
    private final Executor scans;
    private final MessageDigest digest;
    private long remaining;
    private boolean complete;

    SnapshotStream(Responder out, Caller caller, Executor scans) {
        this.out = out;
        this.caller = caller;
        this.scans = scans;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    @Override
    public void received(Empty request) {
        if (!out.reserve(BLOB_BYTES)) {
            out.end(EtcdError.TOO_MANY_REQUESTS.exception());
            return;
        }
        Stages.whenDone(
                caller.linearizable(Permit::requireRoot).thenAcceptAsync(this::send, scans),
                (nothing, error) -> out.end(error));
    }

    private void send(StoreView view) {
        Piece lines = SnapshotText.of(view);
        long length = lines.length();
        int padding = (int) (SnapshotText.ALIGNMENT - length % SnapshotText.ALIGNMENT);
        remaining = length + padding;
        Slicer text = new Slicer(Piece.all(lines, Piece.text("\n".repeat(padding))));
        ResponseHeader header = caller.store.header(view.revision());
        out.sendAll(() -> next(text, header));
    }

    private @Nullable Answer next(Slicer text, ResponseHeader header) {
        ByteBuffer blob;
        if (complete) {
            return null;
        } else if (remaining == 0) {
            complete = true;
            blob = ByteBuffer.wrap(digest.digest());
        } else {
            ByteBuf slice = Unpooled.wrappedBuffer(new byte[BLOB_BYTES]).clear();
            text.fill(slice, BLOB_BYTES - Slicer.EXCESS);
            remaining -= slice.readableBytes();
            digest.update(slice.nioBuffer());
            blob = slice.nioBuffer();
        }
        return Answer.of(SnapshotResponse.newBuilder()
                .setHeader(header)
                .setRemainingBytes(remaining)
                .setBlob(UnsafeByteOperations.unsafeWrap(blob))
                .build());
    }

    @Override
    public void closed() {}
}
