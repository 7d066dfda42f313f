package io.concordat.api.internal.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RelayAcknowledgementsTest {
    private final List<Long> submitted = new ArrayList<>();

    @Test
    void theRelayRunsAheadByABoundedNumberOfSmallAcknowledgements() throws Exception {
        var acknowledgements = new RelayAcknowledgements((history, through) -> {
            submitted.add(through);
            return new CompletableFuture<>();
        });
        for (int number = 1; number <= 65_536; number++) {
            acknowledgements.add(Bytes.EMPTY, number, 1);
        }
        acknowledgements.advance();
        assertThat(submitted).hasSize(64).startsWith(1_024L, 2_048L);

        acknowledgements.add(Bytes.EMPTY, 65_537, 128 << 10);

        Thread.currentThread().interrupt();
        assertThatThrownBy(acknowledgements::advance, "it waits").isInstanceOf(InterruptedException.class);
    }

    @Test
    void anOverloadedGroupGetsTheAcknowledgementAgain() throws Exception {
        var acknowledgements = refusingTwice("BUSY");
        acknowledgements.awaitAll();
        assertThat(submitted).containsExactly(7L, 7L, 7L);
        assertThat(acknowledgements.executed()).isEqualTo(7);
    }

    @Test
    void anyOtherRefusalFailsTheRelay() {
        assertThatThrownBy(refusingTwice("FAILED")::awaitAll).hasMessageContaining("FAILED");
    }

    private RelayAcknowledgements refusingTwice(String code) {
        var acknowledgements = new RelayAcknowledgements((history, through) -> {
            submitted.add(through);
            return submitted.size() > 2
                    ? CompletableFuture.completedFuture(through)
                    : CompletableFuture.failedFuture(new OutcomeException(new Outcome.Refused(code, "intended")));
        });
        acknowledgements.add(Bytes.EMPTY, 7, 1);
        return acknowledgements;
    }
}
