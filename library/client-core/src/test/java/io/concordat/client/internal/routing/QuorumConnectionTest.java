package io.concordat.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.VirtualRuntime;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One of four members may be Byzantine. An answer counts when two members have sent it. */
class QuorumConnectionTest {
    private static final Bytes SESSION = Bytes.wrap(new byte[16]);

    private final VirtualRuntime runtime = new VirtualRuntime(1);
    private final QuorumConnection quorum =
            new QuorumConnection(new PrimaryFirst(2, runtime.newLoop("client"), runtime.clock(), List::of));

    @Test
    void P57_oneMembersAnswerIsNotEnough() {
        assertThat(quorum.received(1, result(1, "yes"))).isEmpty();
        assertThat(quorum.received(1, result(1, "yes"))).isEmpty();
        assertThat(quorum.received(2, result(1, "no"))).isEmpty();
        assertThat(quorum.received(3, result(1, "yes"))).containsExactly(result(1, "yes"));
    }

    @Test
    void P57_equalAnswersIncludeOneOfACorrectMember() {
        for (int members = 1; members <= 13; members++) {
            int faults = (members - 1) / 3;
            assertThat(ReplyRule.MATCHING.matchingReplies(members)).isEqualTo(faults + 1);
            assertThat(ReplyRule.LEADER.matchingReplies(members)).isEqualTo(1);
        }
    }

    @Test
    void decidedAnswersAreReportedOnce() {
        quorum.received(1, result(1, "yes"));
        quorum.received(2, result(1, "yes"));
        assertThat(quorum.received(3, result(1, "yes"))).isEmpty();
        assertThat(quorum.received(4, result(1, "yes"))).isEmpty();
    }

    @Test
    void theNamedPrimaryIsNotCompared() {
        quorum.received(1, result(1, "yes", 1));
        assertThat(quorum.received(2, result(1, "yes", 2))).containsExactly(result(1, "yes"));
    }

    @Test
    void answersToDifferentRequestsAreNotCombined() {
        quorum.received(1, result(1, "yes"));
        assertThat(quorum.received(2, result(2, "yes"))).isEmpty();
        Answer.Failure none = new Answer.Failure("", "", 0, false);
        quorum.received(1, new Answer.QueryAnswer(7, Bytes.utf8("x"), none, true));
        assertThat(quorum.received(2, new Answer.QueryAnswer(8, Bytes.utf8("x"), none, true)))
                .isEmpty();
        assertThat(quorum.received(3, new Answer.QueryAnswer(7, Bytes.utf8("x"), none, true)))
                .hasSize(1);
    }

    @Test
    void aRefusalDoesNotProveThatTheCommandWasNotExecuted() {
        quorum.received(1, refusal("queue full", 1));
        List<Answer> accepted = quorum.received(2, refusal("too much pending", 3));
        assertThat(accepted).hasSize(1);
        Answer.Failure failure = ((Answer.Results) accepted.get(0)).failure();
        assertThat(failure.code()).isEqualTo("BUSY");
        assertThat(failure.nothingHappened()).isFalse();
    }

    @Test
    void eventsAreComparedOneByOne() {
        quorum.received(1, events(1, "a", "b"));
        assertThat(quorum.received(2, events(2, "b"))).containsExactly(events(2, "b"));
        assertThat(quorum.received(3, events(1, "a"))).containsExactly(events(1, "a"));
        quorum.received(4, events(3, "forged"));
        assertThat(quorum.received(1, events(3, "c"))).isEmpty();
        assertThat(quorum.received(2, events(3, "c"))).containsExactly(events(3, "c"));
    }

    @Test
    void aMemberThatSendsTooMuchDisplacesOnlyItsOwnAnswers() {
        quorum.received(1, result(1, "yes"));
        for (int i = 0; i < 10_000; i++) {
            quorum.received(4, result(i + 2, "noise " + i));
        }
        assertThat(quorum.received(2, result(1, "yes"))).hasSize(1);
    }

    private static Answer result(long first, String text) {
        return result(first, text, 0);
    }

    private static Answer result(long first, String text, int leader) {
        return new Answer.Results(
                SESSION,
                first,
                List.of(new Outcome.Reply(Bytes.utf8(text))),
                new Answer.Failure("", "", leader, false));
    }

    private static Answer refusal(String message, int leader) {
        return new Answer.Results(SESSION, 1, List.of(), new Answer.Failure("BUSY", message, leader, true));
    }

    private static Answer events(long first, String... texts) {
        return new Answer.SessionEvents(
                SESSION, first, List.of(texts).stream().map(Bytes::utf8).toList());
    }

    @Test
    void oneMemberCannotLowerThePosition() {
        quorum.received(1, at(0));
        assertThat(quorum.received(2, at(40))).isEmpty();
        assertThat(quorum.received(3, at(40))).containsExactly(at(40));
    }

    @Test
    void oneMemberCannotMakeThePositionUnreachable() {
        quorum.received(1, at(Long.MAX_VALUE));
        assertThat(quorum.received(2, at(40))).isEmpty();
        assertThat(quorum.received(3, at(40))).containsExactly(at(40));
    }

    @Test
    void repeatedRepliesNeedNotNameTheSamePosition() {
        quorum.received(1, at(47));
        quorum.received(2, at(40));
        assertThat(quorum.received(3, at(43))).containsExactly(at(43));
    }

    private static Answer at(long position) {
        Answer.Results plain = (Answer.Results) result(1, "yes");
        return new Answer.Results(SESSION, 1, plain.outcomes(), plain.failure(), position);
    }
}
