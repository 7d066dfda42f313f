package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.protocol.Event;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica that has just restarted, and whose requests wait because it lags. */
class StartGraceTest {
    private final TestGroup group = new TestGroup(4);

    @BeforeEach
    void restartTheLastReplica() {
        group.requests(2);
        group.pass(200);
        group.member(4).crash();
        group.member(4).start();
    }

    private void fallBehind(int slots) {
        group.lose(f -> f.to() == 4 && !(f.message() instanceof Beat));
        group.requests(slots);
    }

    @Test
    void itStaysInTheViewWhileItCatchesUp() {
        fallBehind(40);
        group.pass(10_000);
        group.loseNothing();
        group.pass(3_000);
        assertThat(group.equal()).isTrue();
        assertThat(group.all).allSatisfy(m -> assertThat(m.view()).isZero());
    }

    @Test
    void itStaysInTheViewUntilItHasHeardTheOthers() {
        group.lose(f -> f.to() == 4 || f.from() == 4);
        group.member(4).step(new Event.BundlePending(TestMember.request(99)));
        group.pass(5_000);
        group.loseNothing();
        group.pass(3_000);
        assertThat(group.equal()).isTrue();
        assertThat(group.all).allSatisfy(m -> assertThat(m.view()).isZero());
    }

    @Test
    void aPrimaryCannotKeepItBehindForEver() {
        fallBehind(40);
        group.pass(35_000);
        assertThat(group.member(4).view()).isEqualTo(1);
    }

    @Test
    void itChecksNoVoteOrProposalFarBeyondItsWindow() {
        fallBehind(40);
        group.pass(1_000);
        for (PbftMessage.Type type : new PbftMessage.Type[] {PbftMessage.Type.VOTE, PbftMessage.Type.PRE_PREPARE}) {
            Bytes body = Bytes.utf8("x");
            assertThat(group.member(4).protocol.relevance().matters(type.code(), 0, 41, body))
                    .isTrue();
            assertThat(group.member(4).protocol.relevance().matters(type.code(), 0, 10_000, body))
                    .isFalse();
        }
    }
}
