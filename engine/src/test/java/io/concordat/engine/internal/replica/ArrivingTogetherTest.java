package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.crypto.Signer;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.transport.wire.ClientWire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests that the I/O thread finds at the same time share their agreement. */
class ArrivingTogetherTest {
    private final StepStage stage = new StepStage();
    private final ContractNode leader = new ContractNode(stage);
    private final List<Runnable> afterReading = new ArrayList<>();
    private final FakeClient one = onTheIoThread(ContractNode.CLIENT);
    private final FakeClient other = onTheIoThread(ContractNode.OTHER_CLIENT);

    @BeforeEach
    void lead() {
        leader.lead(leader.main());
    }

    @Test
    void bundlesShareABatch() {
        leader.submit(one, ContractNode.open(ContractNode.CLIENT));
        leader.submit(other, ContractNode.open(ContractNode.OTHER_CLIENT));
        finishReading();

        assertThat(leader.main().events(Event.Proposed.class))
                .extracting(proposed -> proposed.bundles().size())
                .containsExactly(2);
    }

    @Test
    void anIoThreadThatNeverFinishesReadingDoesNotStopTheReplica() {
        leader.submit(one, ContractNode.open(ContractNode.CLIENT));
        stage.advance(Duration.ofMillis(10));

        assertThat(leader.main().events(Event.Proposed.class)).hasSize(1);
    }

    @Test
    void queriesShareARoundAndLaterOnesReachTheLeadersProtocolAtOnce() {
        leader.query(one, 1, "?");
        leader.query(one, 2, "?");
        finishReading();
        for (long id = 3; id <= 5; id++) {
            leader.query(one, id, "?");
            finishReading();
        }

        assertThat(leader.main().events(Event.ReadRequested.class)).hasSize(4);
        leader.emit(leader.main(), new Effect.ServeRead(1, 0));
        assertThat(one.answers()).extracting(ClientWire.QueryReply::getId).containsExactly(1L, 2L);
        leader.emit(leader.main(), new Effect.ServeRead(2, 0), new Effect.ServeRead(3, 0), new Effect.ServeRead(4, 0));
        assertThat(one.answers()).extracting(ClientWire.QueryReply::getId).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    private void finishReading() {
        afterReading.forEach(Runnable::run);
        afterReading.clear();
        stage.settle();
    }

    private FakeClient onTheIoThread(Signer key) {
        return new FakeClient(key) {
            @Override
            public void afterReading(Runnable task) {
                afterReading.add(task);
            }
        };
    }
}
