package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The ticks of a busy replica while its node does not get round to reading. */
class LateReadingTest {
    private static final long MILLI = 1_000_000;

    private final StepStage stage = new StepStage();
    private final ContractNode node = new ContractNode(stage);
    private final ScriptedProtocol side = node.side();

    @AfterEach
    void stop() {
        node.host.stop(() -> {});
        stage.close();
    }

    @Test
    void ticksAreAsFarApartAsTheProtocolAllows() {
        side.longestTick(100 * MILLI);
        assertThat(ticksInTheSecondSecond()).isEqualTo(100);

        node.transport.stopReading();

        assertThat(ticksInTheSecondSecond()).isEqualTo(10);
    }

    @Test
    void theProtocolLearnsHowLongMessagesWait() {
        stage.advance(Duration.ofSeconds(1));
        assertThat(side.unreadNanos()).isZero();

        node.transport.stopReading();
        stage.advance(Duration.ofSeconds(1));

        assertThat(side.unreadNanos()).isBetween(900 * MILLI, 1_000 * MILLI);
    }

    @Test
    void aProtocolThatAllowsNothingKeepsItsTicks() {
        node.transport.stopReading();

        assertThat(ticksInTheSecondSecond()).isEqualTo(100);
    }

    @Test
    void theEndOfASessionGetsItsTickOnTime() {
        node.lead(side);
        side.longestTick(100 * MILLI);
        LogEntry first = ContractNode.genesis(side);
        Bundle.Identity client = new Bundle.Identity(
                ContractNode.CLUSTER, 1, ContractNode.session(ContractNode.CLIENT), ContractNode.CLIENT.publicKey());
        Bundle open = Bundle.open(client, Bytes.wrap(new byte[16]), 8_000 * MILLI, ContractNode.CLIENT::sign);
        LogEntry opened = ContractNode.entry(ContractNode.SIDE, first, 1, List.of(open));
        node.emit(side, ContractNode.write(side.start().nextIoSeq(), opened));
        node.emit(side, ContractNode.apply(first, opened));
        node.transport.stopReading();

        // The scripted cluster time stands still, so the end stays 20 ms away.
        side.proposable(opened.batch().proposedNanos() + 7_980 * MILLI);

        assertThat(ticksInTheSecondSecond()).isEqualTo(50);
    }

    private int ticksInTheSecondSecond() {
        stage.advance(Duration.ofSeconds(1));
        int before = side.ticks().size();
        stage.advance(Duration.ofSeconds(1));
        assertThat(node.failures).isEmpty();
        return side.ticks().size() - before;
    }
}
