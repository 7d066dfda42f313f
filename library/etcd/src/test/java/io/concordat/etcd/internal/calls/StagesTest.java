package io.concordat.etcd.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.grpc.Status;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The statuses by which etcd's clients and Envoy tell a passing failure from a lasting refusal. */
class StagesTest {
    @ParameterizedTest
    @CsvSource({
        "NO_QUORUM, UNAVAILABLE",
        "NOT_READY, UNAVAILABLE",
        "BUSY, RESOURCE_EXHAUSTED",
        "WRONG_IDENTITY, FAILED_PRECONDITION",
        "WRONG_CONFIGURATION, FAILED_PRECONDITION",
        "OF_A_LATER_RELEASE, INTERNAL"
    })
    void theStatusSaysWhetherWaitingHelps(String code, Status.Code status) {
        assertThat(Stages.errorOf(new OutcomeException(new Outcome.Refused(code, "")))
                        .status())
                .isEqualTo(status.value());
    }
}
