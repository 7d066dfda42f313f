package io.concordat.etcd.internal.port;

import com.google.protobuf.UnsafeByteOperations;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Piece;
import io.concordat.etcd.internal.answer.WireForm;
import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.state.EtcdException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** One gRPC call. Each message has a prefix: whether it is compressed, and its length in four bytes. */
final class GrpcExchange extends Exchange {
    private static final int PREFIX_BYTES = 5;

    private final GrpcStream stream;
    private final boolean gzip;
    private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
    private @Nullable ByteBuffer message;
    /** Bytes for which the client has got no new window, because their requests still wait. */
    private int unconsumed;

    GrpcExchange(Connection connection, Call<?> call, CallHeaders headers, GrpcStream stream, boolean gzip) {
        super(connection, call, headers);
        this.stream = stream;
        this.gzip = gzip;
    }

    /** {@code last}: whether the client has ended its side. */
    void data(ByteBuf data, boolean last) {
        unconsumed += data.readableBytes();
        receive(() -> {
            while (data.isReadable() && wantsMore()) {
                read(data);
            }
            if (last && isReceiving()) {
                throw new EtcdException(EtcdException.INTERNAL, "grpc: the stream ends within a message");
            } else if (last) {
                lastReceived();
            }
        });
    }

    private void read(ByteBuf data) {
        if (message == null) {
            copy(data, prefix);
            if (prefix.hasRemaining()) {
                return;
            } else if (prefix.get(0) != 0 && !(gzip && prefix.get(0) == 1)) {
                throw new EtcdException(EtcdException.INTERNAL, "grpc: a compressed message without its encoding");
            }
            message = ByteBuffer.wrap(inbox.announce(Integer.toUnsignedLong(prefix.getInt(1))));
        }
        copy(data, message);
        if (!message.hasRemaining()) {
            inbox.add(prefix.get(0) == 0 ? message.array() : inflate(message.array()));
            stopReceiving();
        }
    }

    private static void copy(ByteBuf from, ByteBuffer to) {
        int count = Math.min(from.readableBytes(), to.remaining());
        from.readBytes(to.array(), to.arrayOffset() + to.position(), count);
        to.position(to.position() + count);
    }

    private byte[] inflate(byte[] compressed) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            byte[] inflated = in.readNBytes(Inbox.MAX_BYTES + 1);
            inbox.withdraw(compressed);
            return inbox.copyOf(UnsafeByteOperations.unsafeWrap(inflated));
        } catch (IOException e) {
            throw new EtcdException(
                    EtcdException.INTERNAL, "grpc: failed to decompress the message: " + e.getMessage());
        }
    }

    @Override
    boolean isReceiving() {
        return prefix.position() > 0;
    }

    @Override
    void stopReceiving() {
        message = null;
        prefix.clear();
    }

    @Override
    void drained() {
        stream.consumed(unconsumed);
        unconsumed = 0;
    }

    @Override
    Piece frame(Answer answer) {
        long length = WireForm.length(answer);
        if (length > Integer.MAX_VALUE) {
            throw new EtcdException(
                    EtcdException.RESOURCE_EXHAUSTED,
                    "grpc: trying to send message larger than max (" + length + " vs. " + Integer.MAX_VALUE + ")");
        }
        ByteBuffer before = ByteBuffer.allocate(PREFIX_BYTES).putInt(1, (int) length);
        return Piece.all(new Piece.Raw(UnsafeByteOperations.unsafeWrap(before.array())), WireForm.of(answer));
    }

    @Override
    int window() {
        return stream.window();
    }

    @Override
    ChannelFuture write(ByteBuf slice) {
        return stream.write(slice);
    }

    @Override
    void finish(@Nullable EtcdException failure) {
        stream.finish(failure);
    }
}
