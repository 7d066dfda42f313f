package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.protocol.Message.Relevance;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which votes still matter at a backup. */
class EnvelopeFilterTest {
    private static final Hash DIGEST = Hash.of(Bytes.utf8("a batch"));

    private final TestGroup group = new TestGroup(4);

    private boolean matters(Phase phase, long view, long index) {
        Vote vote = new Vote(TestSignatures.signed(phase, view, index, DIGEST, 3));
        return group.member(2).protocol.relevance().matters(vote.kind(), vote.term(), vote.index(), vote.body());
    }

    /** A slot that is prepared at the backup, which receives no COMMITs for it. */
    private long preparedOnly() {
        group.lose(f -> f.to() == 2 && f.matches(Phase.COMMIT));
        group.requests(1);
        return group.member(2).protocol.status().commitIndex() + 1;
    }

    @Test
    void whatIsExecutedNeedsNoVotes() {
        group.requests(2);
        long last = group.member(2).protocol.status().commitIndex();
        assertThat(matters(Phase.COMMIT, 0, last)).isFalse();
        assertThat(matters(Phase.PREPARE, 0, last)).isFalse();
        assertThat(matters(Phase.COMMIT, 7, last)).as("of whatever view").isFalse();
        assertThat(matters(Phase.COMMIT, 0, last + 1)).isTrue();
        assertThat(matters(Phase.PREPARE, 0, last + 1)).isTrue();
    }

    @Test
    void whatIsPreparedNeedsCommitsAndThePreparesOfLaterViews() {
        long prepared = preparedOnly();
        assertThat(matters(Phase.PREPARE, 0, prepared)).isFalse();
        assertThat(matters(Phase.PREPARE, 1, prepared)).isTrue();
        assertThat(matters(Phase.COMMIT, 0, prepared)).isTrue();
        assertThat(matters(Phase.PREPARE, 0, prepared + 1)).isTrue();
    }

    @Test
    void inANewViewPreparesMatterAgain() {
        long prepared = preparedOnly();
        group.lose(f -> f.from() == 1 || !(f.matches(Phase.VIEW_CHANGE) || f.matches(Phase.NEW_VIEW)));
        group.all.forEach(m -> group.deliver(new TestGroup.Flight(4, m.node, TestSignatures.complaints(0, 3, 4))));
        group.settle();
        long view = group.member(2).protocol.status().term();
        assertThat(view).isPositive();
        assertThat(matters(Phase.PREPARE, view, prepared)).isTrue();
    }

    @Test
    void P73_viewsThatAreOverAndSlotsFarBeyondTheWindowAreDropped() {
        group.deliver(new TestGroup.Flight(4, 3, TestSignatures.complaints(0, 3, 4)));
        group.settle();
        Relevance relevance = group.member(3).protocol.relevance();
        for (PbftMessage.Type type : List.of(PbftMessage.Type.VIEW_CHANGE, PbftMessage.Type.NEW_VIEW)) {
            assertThat(relevance.matters(type.code(), 1, 0, Bytes.EMPTY)).isFalse();
            assertThat(relevance.matters(type.code(), 2, 0, Bytes.EMPTY)).isTrue();
        }
        assertThat(relevance.matters(PbftMessage.Type.COMPLAINT.code(), 0, 0, Bytes.EMPTY))
                .isFalse();
        assertThat(relevance.matters(PbftMessage.Type.PRE_PREPARE.code(), 0, 2, Bytes.EMPTY))
                .isFalse();
        assertThat(relevance.matters(PbftMessage.Type.PRE_PREPARE.code(), 1, 200, Bytes.EMPTY))
                .isTrue();
        assertThat(relevance.matters(PbftMessage.Type.PRE_PREPARE.code(), 1, 300, Bytes.EMPTY))
                .isFalse();
        assertThat(matters(Phase.COMMIT, 1, 300)).isFalse();
        assertThat(matters(Phase.COMMIT, 0, 2)).as("it decides in any view").isTrue();
    }

    @Test
    void everythingElseMatters() {
        group.requests(2);
        long last = group.member(2).protocol.status().commitIndex();
        Relevance relevance = group.member(2).protocol.relevance();
        assertThat(IntStream.range(0, 32).filter(kind -> !relevance.matters(kind, 1, last, Bytes.EMPTY)))
                .containsExactly(PbftMessage.Type.DECIDED.code());
    }
}
