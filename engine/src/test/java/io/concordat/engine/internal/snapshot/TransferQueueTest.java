package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.replica.StepStage;
import io.concordat.engine.internal.snapshot.TransferQueue.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransferQueueTest {
    private static final int MIB = 1 << 20;

    private final StepStage stage = new StepStage();
    private final TransferQueue queue = new TransferQueue(stage.clock(), stage.newLoop("timers"), 10 * MIB);
    private final List<Integer> answered = new ArrayList<>();

    private void ask(int groups, int bytes) {
        IntStream.range(0, groups)
                .forEach(group -> queue.add(group, stage.pool(), () -> new Answer(bytes, () -> answered.add(group))));
    }

    private void pass(int seconds) {
        stage.settle();
        stage.advance(Duration.ofSeconds(seconds));
    }

    @Test
    void aThousandGroupsWithSmallSnapshotsAreAnsweredWithoutAPause() {
        ask(1_000, 1_000);
        stage.settle();

        assertThat(answered).hasSize(1_000).isSorted();
    }

    @Test
    void allGroupsShareOneRateAndEachIsAnsweredOnceInItsTurn() {
        ask(50, MIB);
        ask(50, MIB);
        pass(2);
        assertThat(answered).as("a burst of 8 MiB, then 10 MiB a second").hasSizeBetween(27, 29);

        pass(4);
        assertThat(answered).hasSize(50).isSorted();
    }

    @Test
    void requestsThatAreNotRepeatedExpire() {
        ask(1_000, MIB);
        pass(60);

        assertThat(answered).hasSizeBetween(107, 109);
    }

    @Test
    void theNumberOfWaitingRequestsIsBounded() {
        ask(2 * TransferQueue.MOST_WAITING, 0);
        stage.settle();

        assertThat(answered).hasSize(TransferQueue.MOST_WAITING + TransferQueue.READS);
    }
}
