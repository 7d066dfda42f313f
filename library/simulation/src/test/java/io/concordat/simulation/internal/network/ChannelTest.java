package io.concordat.simulation.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChannelTest {
    private static final long MILLI = 1_000_000;

    private final VirtualTime time = new VirtualTime((owner, thrown) -> {
        throw new AssertionError(thrown);
    });
    private final Uplink uplink = new Uplink(time);
    private final Uplink downlink = new Uplink(time);
    private final SimulatedLink link = new SimulatedLink(uplink, new Uplink(time), downlink);
    private final List<Integer> arrived = new ArrayList<>();
    private int timeouts;

    @Test
    void aFrameAboveTheMtuHoldsUpItsLaneAloneUntilTheKernelGivesUp() {
        link.faults().largestFrame = 1_450;
        send(lane(), 100, 2_000, 101);
        send(lane(), 102);

        time.runUntil(9_999 * MILLI);
        assertThat(arrived).containsExactlyInAnyOrder(100, 102);
        assertThat(timeouts).isZero();
        time.runUntil(10_001 * MILLI);
        assertThat(timeouts).isOne();
    }

    @Test
    void aConnectionThatOutlastsASilenceHasNoGap() {
        uplink.silence(true);
        send(lane(), 100, 101);
        time.runUntil(2_000 * MILLI);
        assertThat(arrived).isEmpty();

        uplink.silence(false);
        time.runUntil(20_000 * MILLI);
        assertThat(arrived).containsExactly(100, 101);
        assertThat(timeouts).isZero();
    }

    @Test
    void lanesShareAThinUplinkAndASmallFrameOvertakesLargeOnes() {
        uplink.limit(100_000);
        send(lane(), 100_000);
        send(lane(), 100_001);
        send(lane(), 100);

        time.runUntil(1_900 * MILLI);
        assertThat(arrived).containsExactly(100);
        time.runUntil(2_010 * MILLI);
        assertThat(arrived).containsExactly(100, 100_000, 100_001);
    }

    @Test
    void smallFramesShareOneTurn() {
        uplink.limit(15_000);
        send(lane(), 100_000);
        send(lane(), 100, 101, 102);

        time.runUntil(150 * MILLI);
        assertThat(arrived).containsExactly(100, 101, 102);
    }

    @ParameterizedTest
    @ValueSource(strings = {"uplink", "link", "downlink"})
    void aFrameIsPartialFromItsFirstPacketToItsLast(String thin) {
        uplink.limit(thin.equals("uplink") ? 100_000 : 0);
        link.distance(200 * MILLI, thin.equals("link") ? 100_000 : 0);
        downlink.limit(thin.equals("downlink") ? 100_000 : 0);
        Channel lane = lane();
        send(lane, 50_000, 50_001);

        for (long millis = 5; millis < 1_500; millis += 10) {
            time.runUntil(millis * MILLI);
            assertThat(lane.hasPartialFrame()).as("after %d ms", millis).isEqualTo(millis > 200 && millis < 1_200);
        }
        assertThat(arrived).containsExactly(50_000, 50_001);
    }

    @Test
    void aReliableConnectionKeepsALongBacklogOfAThinLink() {
        link.distance(0, 10_000);
        Channel lane = lane();
        for (int size : List.of(50_000, 50_001)) {
            assertThat(lane.send(frame(size), false)).isTrue();
        }

        time.runUntil(11_000 * MILLI);
        assertThat(arrived).containsExactly(50_000, 50_001);
    }

    private Channel lane() {
        Channel.End end = new Channel.End(
                new Incarnation(2, 1, "receiver"),
                Activity.DELIVER,
                frame -> arrived.add(frame.payloadLength()),
                () -> {},
                () -> timeouts++);
        return new Channel(time, new SeededRandom(1), link, end, 1 << 20);
    }

    private static void send(Channel lane, int... sizes) {
        for (int size : sizes) {
            lane.send(frame(size), true);
        }
    }

    private static Frame frame(int size) {
        return Frame.of(Frame.Kind.PEER, 0, Bytes.EMPTY, Bytes.wrap(new byte[size]));
    }
}
