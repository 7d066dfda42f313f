package io.concordat.net.internal.tls;

import io.concordat.bytes.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.concurrent.Future;
import javax.net.ssl.SSLException;
import org.bouncycastle.crypto.digests.SHA256Digest;

/**
 * Stands between the socket and TLS, and hashes what each side sends before its first encrypted record. In TLS 1.3
 * that is its hello, with its fresh half of the key exchange (RFC 8446 §2), and the keys of the connection follow from
 * those two halves. So two ends that have equal hashes share keys that nobody else has. The hashes take the place of
 * an exporter (RFC 9266), which JDK 17 lacks.
 *
 * <p>Every byte counts, also the headers of the records. So TLS cannot have read another hello than the one that was
 * hashed, however it parses.
 */
final class KeyExchangeTap extends ChannelDuplexHandler {
    private final PlainRecords sent = new PlainRecords();
    private final PlainRecords received = new PlainRecords();

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof ByteBuf bytes) {
            received.add(bytes);
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            sent.add(bytes);
        }
        Future<?> unused = ctx.write(message, promise);
    }

    /** The same at both ends of one connection. Call it once, after the handshake of TLS. */
    Bytes binding(boolean dials) throws SSLException {
        return dials ? Bytes.concat(sent.hash(), received.hash()) : Bytes.concat(received.hash(), sent.hash());
    }

    /** One direction. A record has a type, two bytes of version, two of length, and its content (RFC 8446 §5.1). */
    private static final class PlainRecords {
        private static final int ENCRYPTED = 23;
        private static final int LENGTH_AT = 3;
        private static final int HEADER = 5;

        private final SHA256Digest digest = new SHA256Digest();
        private int position;
        private int length;
        private boolean ended;

        void add(ByteBuf bytes) {
            for (int i = bytes.readerIndex(); i < bytes.writerIndex() && !ended; i++) {
                add(bytes.getByte(i));
            }
        }

        private void add(byte next) {
            if (position == 0 && next == ENCRYPTED) {
                ended = true;
                return;
            }
            digest.update(next);
            if (position >= LENGTH_AT && position < HEADER) {
                length = (length << 8) | (next & 0xff);
            }
            if (++position == HEADER + length) {
                position = 0;
                length = 0;
            }
        }

        Bytes hash() throws SSLException {
            if (!ended) {
                throw new SSLException("the handshake has ended without an encrypted record");
            }
            byte[] hash = new byte[digest.getDigestSize()];
            digest.doFinal(hash, 0);
            return Bytes.wrap(hash);
        }
    }
}
