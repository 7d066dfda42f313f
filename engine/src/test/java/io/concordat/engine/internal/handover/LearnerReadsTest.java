package io.concordat.engine.internal.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.handover.EpochMessage.AskReadIndex;
import io.concordat.engine.internal.handover.EpochMessage.ReadIndex;
import io.concordat.protocol.Effect;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.StepOutput;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Which answers of four PBFT voters let a learner serve a read. */
class LearnerReadsTest {
    private final StepOutput out = new StepOutput(List.of(), 1);
    private final LearnerReads reads =
            new LearnerReads(TestEpochs.first("pbft", 4).roster(), new SplittableRandom(1)::nextLong, out);

    private List<Effect> effects() {
        Protocol.Effects effects = new Protocol.Effects();
        out.flush(LogTail.EMPTY, effects);
        return effects.list();
    }

    private long request(long readId) {
        reads.requested(readId, 0);
        return ((AskReadIndex) ((Effect.Send) effects().get(0)).message()).nonce();
    }

    private void answer(long nonce, long... indexes) {
        for (int i = 0; i < indexes.length; i++) {
            reads.answered(i + 1, new ReadIndex(nonce, indexes[i]));
        }
    }

    private List<Effect> withLogUpTo(long index) {
        reads.settle(index, 0);
        return effects();
    }

    @Test
    void aLiarAndALaggardCannotMakeAReadStale() {
        long nonce = request(1);
        answer(nonce, 0, 6);
        assertThat(withLogUpTo(6)).isEmpty();

        answer(nonce, 0, 6, 7);
        assertThat(withLogUpTo(6)).isEmpty();
        assertThat(withLogUpTo(7)).containsExactly(new Effect.ServeRead(1, 7));
    }

    @Test
    void aLiarCannotHoldUpARead() {
        answer(request(1), Long.MAX_VALUE, 7, 6, 7);

        assertThat(withLogUpTo(7)).containsExactly(new Effect.ServeRead(1, 7));
    }

    @Test
    void anAnswerServesOnlyTheReadsThatCameBeforeItsQuestion() {
        request(1);
        long second = request(2);
        request(3);
        answer(second + 1, 5, 5, 5);
        assertThat(withLogUpTo(9)).isEmpty();

        answer(second, 7, 7, 7);
        assertThat(withLogUpTo(9)).containsExactly(new Effect.ServeRead(1, 7), new Effect.ServeRead(2, 7));
    }

    @Test
    void aReadWithoutAnswersIsRefused() {
        request(1);
        reads.settle(9, 2_000_000_000);

        assertThat(effects()).containsExactly(new Effect.RefuseRead(1));
    }
}
