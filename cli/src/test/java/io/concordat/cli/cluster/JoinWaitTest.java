package io.concordat.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.error.ErrorCode;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class JoinWaitTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private int asked;

    private JoinWait failingTwice(ErrorCode code, boolean runs) {
        return new JoinWait(
                () -> {
                    if (++asked <= 2) {
                        throw new CommandFailed(code, "not accepted in time", "");
                    }
                    return StatusReply.newBuilder().setLeader(1).build();
                },
                () -> runs);
    }

    @Test
    void aNodeThatIsTooBusyForAConnectionIsAskedAgain() {
        failingTwice(ErrorCode.CONNECTION_LOST, true).await(LONG);
        assertThat(asked).isEqualTo(3);
    }

    @Test
    void aNodeThatHasEndedIsNotAwaited() {
        assertThatThrownBy(() -> failingTwice(ErrorCode.CONNECTION_LOST, false).await(LONG))
                .hasMessage("not accepted in time");
    }

    @Test
    void aNodeWithOtherSettingsIsNotAwaited() {
        assertThatThrownBy(
                        () -> failingTwice(ErrorCode.WRONG_CONFIGURATION, true).await(LONG))
                .hasMessage("not accepted in time");
    }

    @Test
    void afterTheTimeoutTheLastFailureIsNamed() {
        assertThatThrownBy(() -> failingTwice(ErrorCode.CONNECTION_LOST, true).await(Duration.ofSeconds(-1)))
                .hasMessage("not accepted in time");
    }
}
