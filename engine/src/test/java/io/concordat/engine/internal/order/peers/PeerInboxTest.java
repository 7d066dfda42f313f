package io.concordat.engine.internal.order.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.loops.InlineTime;
import io.concordat.engine.internal.replica.PlainFacts;
import io.concordat.engine.internal.replica.StepStage;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One peer sends to many groups, whose loops take nothing until the test lets them. */
class PeerInboxTest implements Flow {
    private static final int GROUPS = 64;
    private static final long MIB = 1 << 20;
    private static final Frame BATCH = frame(1 << 20);
    private static final Frame VIEW_CHANGE = frame(40_000);

    private final StepStage stage = new StepStage();
    private final NodePeers node = new NodePeers(
            new HostSetup(
                    1,
                    Bytes.EMPTY,
                    null,
                    true,
                    EpochStart.PLAIN,
                    Limits.DEFAULTS,
                    null,
                    IntStream.range(0, GROUPS)
                            .mapToObj(id -> new HostSetup.HostedGroup(id, "g" + id, () -> null))
                            .toList(),
                    null,
                    null,
                    stage,
                    null,
                    null,
                    new PlainFacts()),
            null,
            new InlineTime(stage.workClock()));
    private final List<Runnable> atLoops = new ArrayList<>();
    private boolean paused;

    private static Frame frame(int bytes) {
        return Frame.of(Frame.Kind.PEER, 0, Bytes.EMPTY, Bytes.wrap(new byte[bytes]));
    }

    private PeerInbox newGroup(int peer) {
        return new PeerInbox(node.peer(peer), stage, (lane, frame, taken) -> atLoops.add(taken));
    }

    private boolean delivers(PeerInbox group, Frame frame) {
        int before = atLoops.size();
        group.received(Lane.REPLICATION, frame, this);
        stage.settle();
        return atLoops.size() > before;
    }

    private void blockOneGroup() {
        PeerInbox blocked = newGroup(2);
        IntStream.range(0, 20).forEach(each -> delivers(blocked, BATCH));
    }

    @Test
    void theSocketPausesWhenAllGroupsTogetherAwaitVerificationForAWindow() {
        IntStream.range(0, 8).forEach(group -> newGroup(2).received(Lane.REPLICATION, BATCH, this));
        assertThat(paused).isTrue();

        stage.settle();
        assertThat(paused).isFalse();
        assertThat(atLoops).hasSize(8);
    }

    @Test
    void aBlockedGroupLeavesRoomForTheBatchesOfOthers() {
        blockOneGroup();

        assertThat(paused).isFalse();
        assertThat(delivers(newGroup(2), BATCH)).isTrue();
    }

    @Test
    void manyBlockedGroupsFillOneAccountAndLeaveEachGroupItsReserve() {
        IntStream.range(1, GROUPS).forEach(group -> blockOneGroup());

        assertThat(node.bytesHeldFor(2)).isBetween(16 * MIB, 18 * MIB);
        assertThat(delivers(newGroup(2), VIEW_CHANGE)).isTrue();
        assertThat(delivers(newGroup(3), BATCH)).as("of another peer").isTrue();
        atLoops.forEach(Runnable::run);
        assertThat(node.bytesHeldFor(2)).isZero();
    }

    @Test
    void framesOfLaterEpochsShareOneBoundUntilTheirGroupsGetThere() {
        List<EarlyFrames> groups =
                Stream.generate(EarlyFrames::new).limit(GROUPS).toList();
        for (EarlyFrames early : groups) {
            EarlyFrames.Held batch = new EarlyFrames.Held(2, newGroup(2), Lane.BULK, BATCH);
            IntStream.range(0, 10).forEach(each -> early.hold(7, batch));
        }
        assertThat(node.bytesHeldFor(2)).isBetween(8 * MIB, 10 * MIB);

        groups.forEach(early -> early.open(7).forEach(held -> held.from().retry(held.lane(), held.frame())));
        stage.settle();
        assertThat(atLoops).hasSize(8);
        atLoops.forEach(Runnable::run);
        assertThat(node.bytesHeldFor(2)).isZero();
    }

    @Test
    void wrongSignaturesInDifferentGroupsAddUp() {
        IntStream.range(0, 16).forEach(group -> newGroup(2).guard.bad(0));

        assertThat(newGroup(2).guard.cutOff(0)).isTrue();
        assertThat(newGroup(3).guard.cutOff(0)).isFalse();
    }

    @Override
    public void pause() {
        paused = true;
    }

    @Override
    public void resume() {
        paused = false;
    }
}
