package io.concordat.net.internal.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class OutboundQueueTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Budget held = new Budget(Long.MAX_VALUE);
    private final OutboundQueue queue = new OutboundQueue(channel, () -> 8 << 20, held);

    @Test
    void aLargeFrameLeavesInSlicesAndArrivesWholeBeforeTheNext() {
        byte[] large = new byte[3_500_000];
        new Random(1).nextBytes(large);
        queue.offer(Frame.of(Frame.Kind.PEER, 1, Bytes.EMPTY, Bytes.wrap(large)));
        queue.offer(Frame.of(Frame.Kind.PEER, 2, Bytes.EMPTY, Bytes.utf8("small")));
        for (int turn = 0; turn < 10; turn++) {
            channel.runPendingTasks();
        }

        EmbeddedChannel receiver = new EmbeddedChannel(new FrameCodec.FrameDecoder(8 << 20, 8 << 20));
        for (ByteBuf slice = channel.readOutbound(); slice != null; slice = channel.readOutbound()) {
            assertThat(slice.readableBytes()).isLessThanOrEqualTo(1 << 20);
            receiver.writeInbound(slice);
        }
        assertThat(receiver.<Frame>readInbound().joinedPayload()).isEqualTo(Bytes.wrap(large));
        assertThat(receiver.<Frame>readInbound().group()).isEqualTo(2);
        assertThat(held.taken()).isZero();
    }

    @Test
    void aFrameThatIsStuckIsNotSplitAndIsGivenBackWhenTheConnectionCloses() {
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {
                // The other side does not read.
            }
        });
        queue.offer(Frame.of(Frame.Kind.PEER, 1, Bytes.EMPTY, Bytes.wrap(new byte[3 << 20])));
        channel.runPendingTasks();
        AtomicBoolean written = new AtomicBoolean();
        queue.betweenFrames(() -> written.set(true));
        assertThat(written).isFalse();
        assertThat(held.taken()).isGreaterThan(3 << 20);

        assertThatThrownBy(channel::finishAndReleaseAll).isInstanceOf(ClosedChannelException.class);

        assertThat(held.taken()).isZero();
    }

    @Test
    void eachPieceThatTheSocketTakesOfALargeFrameIsProgress() {
        List<ChannelPromise> pieces = new ArrayList<>();
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext ctx, Object piece, ChannelPromise taken) {
                ReferenceCountUtil.release(piece);
                pieces.add(taken);
            }
        });
        queue.offer(Frame.of(Frame.Kind.QUERY_REPLY, 1, Bytes.EMPTY, Bytes.wrap(new byte[900_000])));
        channel.runPendingTasks();

        assertThat(pieces).hasSizeGreaterThan(900_000 / FrameCodec.PROGRESS_BYTES);
        for (ChannelPromise piece : pieces) {
            long before = System.nanoTime();
            piece.trySuccess();
            assertThat(queue.stalledNanos(before)).isNotPositive();
        }
        assertThat(held.taken()).isZero();
    }
}
