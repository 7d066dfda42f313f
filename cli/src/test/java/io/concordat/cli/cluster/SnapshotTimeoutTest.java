package io.concordat.cli.cluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SnapshotTimeoutTest {
    private static void failWith(ErrorCode code) {
        AllSnapshots.await(
                CompletableFuture.failedFuture(new ClientException(code, "no answer")), Duration.ofMinutes(1));
    }

    @Test
    void aSnapshotThatTakesLongerThanTheTimeoutIsNotReportedAsAFailure() {
        assertThatThrownBy(() -> failWith(ErrorCode.TIMEOUT))
                .hasMessageContainingAll("may still be in progress", "--timeout");
    }

    @Test
    void aRefusalKeepsItsMessage() {
        assertThatThrownBy(() -> failWith(ErrorCode.SNAPSHOT_REFUSED)).hasMessage("no answer");
    }
}
