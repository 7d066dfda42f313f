package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a session with a backlog of large commands uses {@code limits.session-pending-bytes}. */
class FullBundlesTest {
    private static final int LIMIT = 2 << 20;

    private final ClientFixture world = new ClientFixture(
            7, Limits.DEFAULTS.with(Map.of("bundleBytes", 1_540 << 10, "sessionPendingBytes", LIMIT)));
    private final FakeNodes nodes = world.nodes;
    private ClientSession session;

    /** One command of 100 kB has shown the speed of the link. */
    private void start(Duration answerTime) {
        session = world.openSession();
        submit(1, 100_000);
        world.runtime.run(answerTime);
        answerOldest();
        submit(1, 200_000);
        world.runtime.run(answerTime);
        answerOldest();
    }

    private void submit(int commands, int bytes) {
        for (int i = 0; i < commands; i++) {
            CompletableFuture<Outcome> unused = session.submit(Bytes.wrap(new byte[bytes]), ClientFixture.LONG);
        }
        world.settle();
    }

    private void answerOldest() {
        FakeNodes.Arrived oldest = nodes.next();
        nodes.reply(
                oldest,
                oldest.bundle().firstNumber(),
                oldest.commands().stream().map(each -> "").toList());
        world.settle();
    }

    private List<Integer> commandsInFlight() {
        return nodes.arrived.stream().map(each -> each.bundle().count()).toList();
    }

    private int bytesInFlight() {
        return nodes.arrived.stream()
                .mapToInt(each -> each.bundle().encoded().length())
                .sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 100_000, 500_000, 1_000_000, 1_500_000})
    void aBacklogFillsTheLimitAndNeverExceedsIt(int bytes) {
        start(Duration.ZERO);
        submit(12_000_000 / bytes, bytes);
        for (int answers = 0; answers < 4; answers++) {
            assertThat(bytesInFlight()).isBetween(LIMIT - bytes - 2_000, LIMIT);
            answerOldest();
        }
    }

    @Test
    void fullBundlesLeaveAtOnceAndTheRestWaitsForCompany() {
        start(Duration.ZERO);
        submit(9, 100_000);
        assertThat(commandsInFlight()).containsExactly(2, 2, 2, 2);
    }

    @Test
    void aSlowLinkGetsLittleMoreThanItCarriesInOneAttempt() {
        start(Duration.ofMillis(1_200));
        submit(20, 100_000);
        assertThat(commandsInFlight()).containsExactly(2, 2);
    }
}
