package io.concordat.net.internal.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.frame.FrameCodec.FrameDecoder;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The two ends of a connection, in virtual time. Their queues have no room, as under an overload. */
class LivenessTest {
    private static final int LONG_SECONDS = 600;

    private final EmbeddedChannel near = end();
    private final EmbeddedChannel far = end();

    private static EmbeddedChannel end() {
        EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(1 << 20, 1 << 20));
        channel.freezeTime();
        return channel;
    }

    private void connect(boolean betweenMembers) {
        if (betweenMembers) {
            watch(near, Liveness.MEMBER_ROUNDS);
            watch(far, Liveness.MEMBER_ROUNDS);
        } else {
            watch(near, Liveness.CLIENT_ROUNDS);
            Liveness.answer(far, fullQueue(far));
        }
    }

    private static void watch(EmbeddedChannel end, int rounds) {
        Liveness.watch(end, fullQueue(end), rounds, why -> end.close().syncUninterruptibly());
    }

    private static OutboundQueue fullQueue(EmbeddedChannel end) {
        return new OutboundQueue(end, () -> 0, new Budget(1));
    }

    private static void advance(EmbeddedChannel end, int seconds) {
        end.advanceTimeBy(seconds, TimeUnit.SECONDS);
        end.runPendingTasks();
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        while (to.isOpen()
                && to.config().isAutoRead()
                && !from.outboundMessages().isEmpty()) {
            to.writeInbound(from.<ByteBuf>readOutbound());
        }
    }

    private void bothWays() {
        deliver(near, far);
        deliver(far, near);
    }

    private void pass(int seconds, Runnable network) {
        for (int i = 0; i < seconds; i++) {
            advance(near, 1);
            advance(far, 1);
            network.run();
        }
    }

    @AfterEach
    void release() {
        near.finishAndReleaseAll();
        far.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anIdleConnectionLastsUntilItFallsSilent(boolean betweenMembers) {
        connect(betweenMembers);
        pass(LONG_SECONDS, this::bothWays);
        pass(betweenMembers ? 30 : 15, () -> {});
        assertThat(near.isOpen()).isTrue();
        pass(3, () -> {});
        assertThat(near.isOpen()).isFalse();
        assertThat(far.isOpen()).isEqualTo(!betweenMembers);
    }

    @Test
    void underNioAConnectionIsGivenUpAboutAsSoonAsByTheKeepAlive() {
        int rounds = Liveness.roundsFor(NioSocketChannel.class, Liveness.MEMBER_ROUNDS);
        watch(near, rounds);
        watch(far, Liveness.MEMBER_ROUNDS);
        pass(LONG_SECONDS, this::bothWays);
        pass(12, () -> {});
        assertThat(near.isOpen()).isTrue();
        pass(3, () -> {});
        assertThat(near.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aVanishedClientGetsNoPulseThatWouldSuspendTheKeepAlive(int secondsIntoRound) {
        connect(false);
        pass(LONG_SECONDS + secondsIntoRound, this::bothWays);
        pass(LONG_SECONDS, () -> {});
        assertThat(far.outboundMessages()).isEmpty();
    }

    @Test
    void aClientDetectsThatOnlyItsOwnBytesAreLost() {
        connect(false);
        pass(LONG_SECONDS, this::bothWays);
        pass(21, () -> deliver(far, near));
        assertThat(near.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void neitherEndDropsAConnectionThatOneOfThemDoesNotRead(boolean betweenMembers) {
        connect(betweenMembers);
        far.config().setAutoRead(false);
        pass(LONG_SECONDS, this::bothWays);
        assertThat(near.isOpen()).isTrue();
        assertThat(far.isOpen()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFrameMayTakeMinutesToCrossAThinLink(boolean betweenMembers) {
        connect(betweenMembers);
        Frame frame = Frame.of(Frame.Kind.BUNDLE, 1, Bytes.EMPTY, Bytes.wrap(new byte[LONG_SECONDS]));
        ByteBuf bytes = FrameEncoder.encode(near.alloc(), frame);
        pass(frame.length(), () -> {
            far.writeInbound(bytes.readRetainedSlice(1));
            deliver(far, near);
        });
        bytes.release();
        assertThat(far.inboundMessages()).containsExactly(frame);
        assertThat(near.isOpen()).isTrue();
    }

    @Test
    void aSuspendedClientKeepsItsConnection() {
        connect(false);
        for (int i = 0; i < LONG_SECONDS; i++) {
            advance(far, 1);
        }
        advance(near, LONG_SECONDS);
        pass(LONG_SECONDS, this::bothWays);
        assertThat(near.isOpen()).isTrue();
    }

    @Test
    void pulsesDoNotPileUpBeforeAFullSocket() {
        connect(true);
        near.pipeline().addFirst("full", new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {}
        });
        far.config().setAutoRead(false);
        pass(LONG_SECONDS, this::bothWays);
        near.pipeline().remove("full");
        near.flush();
        assertThat(near.outboundMessages()).hasSize(1);
    }
}
