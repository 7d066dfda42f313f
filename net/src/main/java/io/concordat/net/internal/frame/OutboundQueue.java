package io.concordat.net.internal.frame;

import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;

/**
 * Frames that wait to be sent through one connection, bounded in bytes until the socket has taken them. However many
 * threads offer, the event loop is woken once per drain and flushes once. Thread-safe.
 */
public final class OutboundQueue {
    /** About what a waiting frame needs besides its bytes, so that many small ones cannot exceed the bound. */
    private static final int OBJECT_BYTES = 100;

    /** Handed to the socket before asking whether it takes more. */
    private static final int AT_ONCE = 256 << 10;

    /**
     * The most bytes of a longer frame that are handed over in one turn of the event loop. Encrypting all of it would
     * hold up the heartbeats of other connections, and take as much memory again.
     */
    private static final int SLICE = 1 << 20;

    private static final long NOTHING = Long.MIN_VALUE;

    private final Channel channel;
    private final IntSupplier bound;
    private final Budget held;
    private final boolean always;
    private final Queue<Frame> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final FrameEncoder encoder;
    /** The rest of the frames that are being handed to the socket; the event loop's. */
    private final Queue<ByteBuf> encoded = new ArrayDeque<>();
    /** What these frames have taken from the budget. */
    private long encodedBytes;

    private final Queue<Runnable> betweenFrames = new ArrayDeque<>();
    /** Drains that the socket has not taken; the event loop's. */
    private int drains;

    private volatile long leavingSince = NOTHING;

    /**
     * With a bound of its own. One frame is always taken, so that a frame larger than the bound is slow and not stuck.
     */
    public OutboundQueue(Channel channel, IntSupplier bound) {
        this(channel, bound, new Budget(Long.MAX_VALUE), true);
    }

    /** With a bound of its own and a part of a common one. */
    public OutboundQueue(Channel channel, IntSupplier bound, Budget part) {
        this(channel, bound, part, false);
    }

    private OutboundQueue(Channel channel, IntSupplier bound, Budget held, boolean always) {
        this.channel = channel;
        this.bound = bound;
        this.held = held;
        this.always = always;
        this.encoder = new FrameEncoder(channel.alloc(), encoded::add);
        channel.closeFuture().addListener(closed -> drain());
    }

    /** False, and nothing taken, when a bound would be passed. On a closed connection frames vanish. */
    public boolean offer(Frame frame) {
        int length = frame.length() + OBJECT_BYTES;
        if (always && held.taken() == 0) {
            held.add(length);
        } else if (held.taken() + length > bound.getAsInt() || !held.take(length)) {
            return false;
        }
        waiting.add(frame);
        if (!scheduled.getAndSet(true)) {
            channel.eventLoop().execute(this::drain);
        }
        return true;
    }

    /** Runs {@code task} as soon as it can write to the channel without splitting a frame. On the event loop. */
    public void betweenFrames(Runnable task) {
        if (encoded.isEmpty()) {
            task.run();
        } else {
            betweenFrames.add(task);
        }
    }

    /** For how many nanoseconds the socket has taken none of the waiting bytes; 0 when none wait. Any thread. */
    public long stalledNanos(long now) {
        long since = leavingSince;
        return since == NOTHING ? 0 : now - since;
    }

    /**
     * What the socket does not take stays here as frames, which share their bytes with other queues. Once encrypted,
     * they would need memory of their own, outside the heap.
     */
    private void drain() {
        // Cleared before polling: a frame added after the last poll must find the flag down and schedule again.
        scheduled.set(false);
        boolean more = true;
        while (more && (channel.isWritable() || !channel.isActive())) {
            more = drainSome();
        }
    }

    /** Returns whether more may follow in this turn. */
    private boolean drainSome() {
        if (encoded.isEmpty()) {
            encodeSome();
        }
        if (!channel.isActive()) {
            encoded.forEach(ByteBuf::release);
            encoded.clear();
        }
        if (encoded.isEmpty()) {
            held.giveBack(encodedBytes);
            encodedBytes = 0;
        } else {
            writeSlice();
        }
        while (encoded.isEmpty() && !betweenFrames.isEmpty()) {
            betweenFrames.remove().run();
        }
        return encoded.isEmpty() && !waiting.isEmpty();
    }

    private void encodeSome() {
        Frame frame;
        while (encodedBytes < AT_ONCE && (frame = waiting.poll()) != null) {
            encodedBytes += frame.length() + OBJECT_BYTES;
            if (channel.isActive()) {
                encoder.add(frame);
            }
        }
        encoder.finish();
    }

    private void writeSlice() {
        ByteBuf last = next(SLICE);
        int room = SLICE - last.readableBytes();
        while (room > 0 && !encoded.isEmpty()) {
            ByteBuf before = last;
            last = next(room);
            room -= last.readableBytes();
            channel.write(before).addListener(done -> {
                // A connection that has ended has no handlers left, and Netty would log the failure of each slice.
                if (!done.isSuccess() && channel.isRegistered()) {
                    channel.pipeline().fireExceptionCaught(done.cause());
                }
                progressed();
            });
        }
        // A frame stays in the heap until its last slice has left.
        long leaving = encoded.isEmpty() ? encodedBytes : 0;
        encodedBytes -= leaving;
        if (drains++ == 0) {
            leavingSince = System.nanoTime();
        }
        ChannelFuture written = channel.writeAndFlush(last);
        written.addListener(done -> left(leaving));
    }

    private ByteBuf next(int room) {
        int most = Math.min(room, FrameCodec.PROGRESS_BYTES);
        return encoded.element().readableBytes() > most ? encoded.element().readRetainedSlice(most) : encoded.remove();
    }

    private void progressed() {
        leavingSince = drains == 0 ? NOTHING : System.nanoTime();
    }

    private void left(long bytes) {
        held.giveBack(bytes);
        drains--;
        progressed();
        if (!encoded.isEmpty() && !scheduled.getAndSet(true)) {
            // Unlike a plain task, a scheduled one lets the event loop read its sockets first.
            Future<?> unused = channel.eventLoop().schedule(this::drain, 0, TimeUnit.NANOSECONDS);
        } else if (!waiting.isEmpty() && !scheduled.getAndSet(true)) {
            // Later, because these bytes still count against the channel while it reports that they have left.
            channel.eventLoop().execute(this::drain);
        }
    }
}
