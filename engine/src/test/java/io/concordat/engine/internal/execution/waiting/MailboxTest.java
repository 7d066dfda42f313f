package io.concordat.engine.internal.execution.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.engine.conformance.DrivenLoop;
import io.concordat.error.ErrorCode;
import io.concordat.feed.internal.HintQuestion;
import io.concordat.feed.internal.Hints;
import io.concordat.transport.Transport.ClientConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private static final int CALLS = HintQuestion.CALLS_OF_A_KEY;

    private final DrivenLoop loop = new DrivenLoop();
    private final List<Hints> answers = new ArrayList<>();
    private long repeated;
    private final Mailbox<Long> mailbox = new Mailbox<>(
            Bytes.EMPTY,
            loop,
            loop,
            call -> {
                repeated++;
                return new Hints.Notice(call, 1, Hints.News.WATCHED);
            },
            () -> {});

    private void askAfresh() {
        mailbox.asked(new OpenHintQuestion() {
            @Override
            public ClientConnection from() {
                return null;
            }

            @Override
            public HintQuestion question() {
                return new HintQuestion(1, true, List.of());
            }

            @Override
            public void answer(Hints hints) {
                answers.add(hints);
            }

            @Override
            public void refuse(ErrorCode code, String why) {
                throw new AssertionError(why);
            }
        });
        mailbox.send();
    }

    @Test
    void aFloodOfQuestionsCostsOnePassOverTheCallsEachSecond() {
        LongStream.range(0, CALLS).forEach(call -> mailbox.calls.put(call, call));
        for (int question = 0; question < 1_000; question++) {
            askAfresh();
        }
        assertThat(repeated).isEqualTo(CALLS);
        assertThat(answers).hasSize(999).filteredOn(Hints::afresh).hasSize(1);

        loop.advance(1_000_000_000);
        loop.runAll();
        assertThat(repeated).isEqualTo(2 * CALLS);
        assertThat(answers.get(999).afresh()).isTrue();
        assertThat(answers.get(999).notices()).hasSize(HintQuestion.PAGE);
    }
}
