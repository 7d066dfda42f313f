package io.concordat.net.internal.frame;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Frames to bytes and back. */
public final class FrameCodec {
    /** A long frame makes progress with each piece of this size. Single bytes must not keep its memory for days. */
    static final int PROGRESS_BYTES = 64 << 10;

    private FrameCodec() {}

    /**
     * Cuts the stream into frames. Each byte is copied once, into a heap array that header and payload share as slices.
     *
     * <p>An announced length is compared with a limit before memory is allocated. Beyond {@code trusted} bytes, memory
     * is allocated only as bytes arrive, so that connections that announce much and send nothing cost little. The first
     * malformed frame ends the stream.
     */
    public static final class FrameDecoder extends ChannelInboundHandlerAdapter {
        /** Incomplete frames from this length on count towards the budget; shorter ones are bounded by their number. */
        private static final int COUNTED = 16 << 10;

        private static final long WHOLE = Long.MIN_VALUE;
        private static final Frame.@Nullable Kind[] KINDS = kindsByCode();

        private final ByteBuffer fixed = ByteBuffer.allocate(Frame.FIXED_LENGTH);
        private final CRC32C crc = new CRC32C();
        private final int trusted;
        private final LongSupplier clock;
        private long frames;
        private @Nullable Budget held;
        private long counted;
        private long partialSince = WHOLE;
        private IntSupplier limit;
        private byte @Nullable [] body;
        private int bodyLength;
        private int bodyFilled;
        private boolean ended;

        /**
         * @param limit longest whole frame, bytes
         * @param trusted up to which length memory is taken at once
         */
        public FrameDecoder(int limit, int trusted) {
            this(limit, trusted, System::nanoTime);
        }

        FrameDecoder(int limit, int trusted, LongSupplier clock) {
            this.clock = clock;
            this.limit = () -> limit;
            this.trusted = trusted;
        }

        /** The limit of the frames after the current one. On the event loop. */
        public void limit(IntSupplier bytes) {
            limit = bytes;
        }

        /** From now on, the memory of incomplete frames is taken from {@code part}. On the event loop. */
        public void account(Budget part) {
            held = part;
        }

        /** The nanoseconds since an incomplete frame last made progress; 0 between frames. On the event loop. */
        public long partialNanos(long now) {
            return partialSince == WHOLE ? 0 : now - partialSince;
        }

        /**
         * Tells {@code whole} after each read whether it has ended with the last byte of a frame. Watches the bytes in
         * front of TLS, which passes on nothing until a record of up to 16 KiB is complete. On the event loop.
         */
        public static void watchReads(ChannelPipeline pipeline, Consumer<Boolean> whole) {
            FrameDecoder decoder = pipeline.get(FrameDecoder.class);
            pipeline.addFirst(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext first, Object bytes) {
                    long before = decoder.frames;
                    first.fireChannelRead(bytes);
                    whole.accept(decoder.frames > before && decoder.partialSince == WHOLE);
                }
            });
        }

        /** Ignores the time so far, in which this side did not read. On the event loop. */
        public void excuse(long now) {
            partialSince = partialSince == WHOLE ? WHOLE : now;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (!(message instanceof ByteBuf in)) {
                ctx.fireChannelRead(message);
                return;
            }
            long framesBefore = frames;
            int piecesBefore = bodyFilled / PROGRESS_BYTES;
            try {
                while (!ended && in.isReadable()) {
                    Frame frame = next(in);
                    if (frame != null) {
                        ctx.fireChannelRead(frame);
                    }
                }
                if (ended || fixed.position() == 0) {
                    partialSince = WHOLE;
                } else if (partialSince == WHOLE
                        || frames > framesBefore
                        || bodyFilled / PROGRESS_BYTES > piecesBefore) {
                    partialSince = clock.getAsLong();
                }
            } catch (MalformedException | NoRoomForFrame e) {
                end();
                ctx.fireExceptionCaught(e);
            } finally {
                in.release();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            end();
            ctx.fireChannelInactive();
        }

        /** Drops what is still buffered, before the connection is closed. On the event loop. */
        public void end() {
            ended = true;
            body = null;
            release();
        }

        private byte[] bodyOf(int length) throws NoRoomForFrame {
            Budget from = held;
            if (from != null && length > COUNTED) {
                if (!from.take(length - counted)) {
                    throw new NoRoomForFrame();
                }
                counted = length;
            }
            return new byte[length];
        }

        private void release() {
            Budget to = held;
            if (to != null && counted > 0) {
                to.giveBack(counted);
                counted = 0;
            }
        }

        private @Nullable Frame next(ByteBuf in) throws MalformedException, NoRoomForFrame {
            if (fixed.hasRemaining()) {
                fixed.limit(Math.min(fixed.capacity(), fixed.position() + in.readableBytes()));
                in.readBytes(fixed);
                fixed.limit(fixed.capacity());
                if (fixed.hasRemaining()) {
                    return null;
                }
                begin();
            }
            byte[] into = body == null ? new byte[0] : body;
            while (bodyFilled < bodyLength && in.isReadable()) {
                if (bodyFilled == into.length) {
                    byte[] longer = bodyOf((int) Math.min(bodyLength, into.length * 4L));
                    System.arraycopy(into, 0, longer, 0, bodyFilled);
                    into = longer;
                    body = into;
                }
                int take = Math.min(in.readableBytes(), into.length - bodyFilled);
                in.readBytes(into, bodyFilled, take);
                bodyFilled += take;
            }
            return bodyFilled < bodyLength ? null : finish(into);
        }

        private void begin() throws MalformedException, NoRoomForFrame {
            if (fixed.getShort(0) != (short) Frame.MAGIC || fixed.get(2) != (byte) Frame.VERSION) {
                throw new MalformedException("expected a frame of version " + Frame.VERSION + ", found other bytes");
            }
            if (KINDS[fixed.get(3) & 0xff] == null) {
                throw new MalformedException("frame kind " + (fixed.get(3) & 0xff) + " is unknown");
            }
            long length = Integer.toUnsignedLong(fixed.getInt(8)) + Integer.toUnsignedLong(fixed.getInt(12));
            int longest = limit.getAsInt();
            if (length + Frame.FIXED_LENGTH > longest) {
                throw new MalformedException(
                        "a frame of " + (length + Frame.FIXED_LENGTH) + " bytes, the limit is " + longest);
            }
            bodyLength = (int) length;
            bodyFilled = 0;
            body = bodyOf(Math.min(bodyLength, trusted));
        }

        private Frame finish(byte[] bytes) throws MalformedException {
            crc.reset();
            crc.update(fixed.array(), 0, 16);
            crc.update(bytes, 0, bodyLength);
            if ((int) crc.getValue() != fixed.getInt(16)) {
                throw new MalformedException("the frame's checksum does not match");
            }
            Frame.Kind kind = Objects.requireNonNull(KINDS[fixed.get(3) & 0xff]);
            int headerLength = fixed.getInt(8);
            Bytes header = Bytes.wrap(bytes, 0, headerLength);
            int payloadLength = bodyLength - headerLength;
            List<Bytes> payload =
                    payloadLength == 0 ? List.of() : List.of(Bytes.wrap(bytes, headerLength, payloadLength));
            frames++;
            fixed.clear();
            body = null;
            release();
            return new Frame(kind, fixed.getInt(4), header, payload);
        }

        private static Frame.@Nullable Kind[] kindsByCode() {
            Frame.@Nullable Kind[] byCode = new Frame.Kind[256];
            for (Frame.Kind kind : Frame.Kind.values()) {
                byCode[kind.code()] = kind;
            }
            return byCode;
        }
    }

    /**
     * Turns frames into buffers for a gathering write. Copies small parts of consecutive frames into one buffer,
     * because that costs less than a buffer each; large payloads are not copied. Not thread-safe.
     */
    public static final class FrameEncoder {
        private static final int CHUNK = 32 << 10;
        private static final int WORTH_A_BUFFER = 4 << 10;

        private final ByteBufAllocator allocator;
        private final Consumer<ByteBuf> out;
        private final CRC32C crc = new CRC32C();
        private final ByteBuffer fixed = ByteBuffer.allocate(Frame.FIXED_LENGTH);
        private ByteBuf packed = Unpooled.EMPTY_BUFFER;

        FrameEncoder(ByteBufAllocator allocator, Consumer<ByteBuf> out) {
            this.allocator = allocator;
            this.out = out;
        }

        /** A frame by itself, for hello and reject. */
        public static ByteBuf encode(ByteBufAllocator allocator, Frame frame) {
            CompositeByteBuf whole = allocator.compositeBuffer();
            FrameEncoder encoder = new FrameEncoder(allocator, part -> whole.addComponent(true, part));
            encoder.add(frame);
            encoder.finish();
            return whole;
        }

        void add(Frame frame) {
            int payloadLength = frame.payloadLength();
            fixed.clear()
                    .putShort((short) Frame.MAGIC)
                    .put((byte) Frame.VERSION)
                    .put((byte) frame.kind().code())
                    .putInt(frame.group())
                    .putInt(frame.header().length())
                    .putInt(payloadLength);
            crc.reset();
            crc.update(fixed.array(), 0, 16);
            update(frame.header());
            frame.payload().forEach(this::update);
            fixed.putInt((int) crc.getValue());
            pack(fixed.array(), 0, fixed.capacity());
            write(frame.header());
            frame.payload().forEach(this::write);
        }

        /** Hands over what is still packed; the encoder may be used again. */
        void finish() {
            ByteBuf last = packed;
            packed = Unpooled.EMPTY_BUFFER;
            if (last.isReadable()) {
                out.accept(last);
            }
        }

        private void update(Bytes part) {
            crc.update(part.backingArray(), part.backingOffset(), part.length());
        }

        private void write(Bytes part) {
            if (part.length() >= WORTH_A_BUFFER) {
                finish();
                out.accept(Unpooled.wrappedBuffer(part.backingArray(), part.backingOffset(), part.length()));
            } else if (!part.isEmpty()) {
                pack(part.backingArray(), part.backingOffset(), part.length());
            }
        }

        private void pack(byte[] bytes, int offset, int length) {
            if (packed.writableBytes() < length) {
                finish();
                packed = allocator.buffer(CHUNK, CHUNK);
            }
            packed.writeBytes(bytes, offset, length);
        }
    }
}
