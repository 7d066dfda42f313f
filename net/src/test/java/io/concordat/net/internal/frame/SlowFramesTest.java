package io.concordat.net.internal.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.frame.FrameCodec.FrameDecoder;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.transport.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What counts as the progress of a sender, in virtual time. */
class SlowFramesTest {
    private static final Duration CUT_OFF = Duration.ofSeconds(30);

    private long now;
    private final FrameDecoder decoder = new FrameDecoder(1 << 20, 1 << 10, () -> now);
    private final EmbeddedChannel channel = new EmbeddedChannel(decoder);

    @Test
    void aLargeFrameMayTakeMinutes() {
        assertThat(longestStall(frames(1, 900_000), 2_500, 361)).isLessThan(CUT_OFF);
        assertThat(channel.inboundMessages()).hasSize(1);
    }

    @Test
    void aTrickleIsNoProgressEvenAfterAFastStart() {
        ByteBuf bytes = frames(1, 900_000);
        longestStall(bytes, 8 * FrameCodec.PROGRESS_BYTES + 100, 1);
        assertThat(longestStall(bytes, 2_000, 30)).isGreaterThan(CUT_OFF);
    }

    @Test
    void eachFrameIsProgressEvenIfNoReadEndsBetweenTwo() {
        assertThat(longestStall(frames(100, 1_000), 1_001, 90)).isLessThanOrEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void onlyAReadThatEndsWithAFrameIsWhole() {
        List<Boolean> whole = new ArrayList<>();
        FrameDecoder.watchReads(channel.pipeline(), whole::add);
        longestStall(frames(2, 1_000), 700, 3);
        assertThat(whole).containsExactly(false, false, true);
    }

    private ByteBuf frames(int count, int length) {
        ByteBuf all = Unpooled.buffer();
        for (int i = 0; i < count; i++) {
            ByteBuf one = FrameEncoder.encode(
                    channel.alloc(), Frame.of(Frame.Kind.BUNDLE, 1, Bytes.EMPTY, Bytes.wrap(new byte[length])));
            all.writeBytes(one);
            one.release();
        }
        return all;
    }

    private Duration longestStall(ByteBuf bytes, int perSecond, int seconds) {
        long longest = 0;
        for (int i = 0; i < seconds; i++) {
            channel.writeInbound(bytes.readRetainedSlice(Math.min(perSecond, bytes.readableBytes())));
            now += Duration.ofSeconds(1).toNanos();
            longest = Math.max(longest, decoder.partialNanos(now));
        }
        return Duration.ofNanos(longest);
    }
}
