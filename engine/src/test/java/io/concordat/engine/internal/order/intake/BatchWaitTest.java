package io.concordat.engine.internal.order.intake;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.engine.internal.replica.ContractNode;
import io.concordat.engine.internal.replica.FakeClient;
import io.concordat.engine.internal.replica.StepStage;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a leader's wait for more bundles ends, if nothing happens but its ticks, which come every 10 ms. */
class BatchWaitTest {
    private final StepStage stage = new StepStage();
    private final ContractNode leader = new ContractNode(stage);
    private final FakeClient client = new FakeClient(ContractNode.CLIENT);
    private final List<LogEntry> log = new ArrayList<>();

    private int applied;

    @BeforeEach
    void lead() {
        leader.lead(leader.main());
        log.add(ContractNode.genesis(leader.main()));
        leader.main().behave((event, out) -> {
            if (event instanceof Event.Proposed proposed) {
                LogEntry entry = ContractNode.entry(ContractNode.MAIN, log.get(log.size() - 1), 1, proposed.bundles());
                out.add(ContractNode.write(log.size(), entry));
                out.add(new Effect.Accepted(proposed.proposalId(), entry.index(), 1));
                log.add(entry);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void clientsThatDoNotReturnAreAwaitedAsLongAsTheDecisionTook(int idleMillis) {
        stage.advance(ofMillis(idleMillis));
        proposeTwoSessions();
        stage.advance(ofMillis(1));
        leader.emit(leader.main(), new Effect.Apply(List.copyOf(log)));
        assertThatTheNextBundleWaits(ofMillis(1));
    }

    @Test
    void aDecisionMovesTheEndOfTheWaitForward() {
        leader.submit(client, ContractNode.open(ContractNode.CLIENT));
        decide();
        leader.submit(client, ContractNode.commands(ContractNode.CLIENT, 1, "queued"));
        stage.advance(ofMillis(150));
        decide();
        stage.hold("group-main");
        leader.submit(client, ContractNode.commands(ContractNode.CLIENT, 2, "a"));
        leader.submit(new FakeClient(ContractNode.OTHER_CLIENT), ContractNode.open(ContractNode.OTHER_CLIENT));
        stage.release();
        leader.submit(client, ContractNode.commands(ContractNode.CLIENT, 3, "b"));
        stage.advance(ofMillis(12));
        decide();

        stage.advance(ofMillis(11));
        assertThat(batchSizes()).containsExactly(1, 1, 2);
        stage.advance(ofMillis(1));
        assertThat(batchSizes()).containsExactly(1, 1, 2, 1);
    }

    @Test
    void aQueueHoldsCommandsBackForALimitedTime() {
        leader.submit(client, ContractNode.open(ContractNode.CLIENT));
        decide();
        leader.submit(client, ContractNode.commands(ContractNode.CLIENT, 1, "queued"));
        stage.advance(ofMillis(900));
        decide();
        for (int number = 2; number <= 4; number++) {
            leader.submit(client, ContractNode.commands(ContractNode.CLIENT, number, "a"));
        }

        stage.advance(Duration.ofNanos(Batcher.LONGEST_WAIT_NANOS - 1));
        assertThat(batchSizes()).hasSize(4);
        stage.advance(Duration.ofNanos(1));
        assertThat(batchSizes()).hasSize(5);
    }

    @Test
    void theLatencyOfARequestLeavesOutTheIdleTimeBeforeIt() {
        List<Long> latencies = new ArrayList<>();
        leader.host.onLatency(0, latencies::add, batch -> {});
        stage.advance(ofMillis(7));
        leader.submit(client, ContractNode.open(ContractNode.CLIENT));
        stage.advance(ofMillis(2));
        decide();

        assertThat(latencies).containsExactly(ofMillis(2).toNanos());
    }

    private void decide() {
        leader.emit(leader.main(), new Effect.Apply(List.copyOf(log.subList(applied, log.size()))));
        applied = log.size();
    }

    @Test
    void withoutADecisionTheLongestWaitEndsBetweenTwoTicks() {
        stage.advance(ofMillis(1));
        leader.emit(leader.main());
        proposeTwoSessions();
        assertThatTheNextBundleWaits(Duration.ofNanos(BatchPace.LONGEST_WAIT_NANOS));
    }

    private void proposeTwoSessions() {
        stage.hold("group-main");
        leader.submit(client, ContractNode.open(ContractNode.CLIENT));
        leader.submit(new FakeClient(ContractNode.OTHER_CLIENT), ContractNode.open(ContractNode.OTHER_CLIENT));
        stage.release();
        assertThat(batchSizes()).containsExactly(2);
    }

    private void assertThatTheNextBundleWaits(Duration time) {
        Bundle next = ContractNode.commands(ContractNode.CLIENT, 1, "a");
        leader.submit(client, next);
        stage.advance(time.minusNanos(1));
        assertThat(batchSizes()).containsExactly(2);
        stage.advance(Duration.ofNanos(1));
        assertThat(batchSizes()).containsExactly(2, 1);
    }

    private List<Integer> batchSizes() {
        return leader.main().events(Event.Proposed.class).stream()
                .map(proposed -> proposed.bundles().size())
                .toList();
    }
}
