package io.concordat.net.internal.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PeerProcessesTest {
    private static final SignedStart ORIGINAL = new SignedStart(5, 100, Bytes.EMPTY);
    private static final SignedStart COPY = new SignedStart(5, 200, Bytes.EMPTY);
    private static final SignedStart SECOND_COPY = new SignedStart(5, 300, Bytes.EMPTY);
    private static final SignedStart RESTARTED = new SignedStart(6, 400, Bytes.EMPTY);
    private static final SignedStart ON_A_NEW_DISK = new SignedStart(1, 500, Bytes.EMPTY);

    private final PeerProcesses processes = new PeerProcesses();

    @Test
    void allEarlierProcessesAreReplacedButNoNewOne() {
        List.of(ORIGINAL, COPY, SECOND_COPY, ORIGINAL).forEach(start -> processes.linked(start, 0));
        assertThat(List.of(COPY, SECOND_COPY)).allMatch(start -> processes.awaitsTurn(start, 0));
        assertThat(List.of(ORIGINAL, RESTARTED, ON_A_NEW_DISK)).noneMatch(start -> processes.awaitsTurn(start, 0));
    }

    @Test
    void aDelayedHelloDoesNotKeepOutTheRestartedMember() {
        List.of(RESTARTED, ORIGINAL).forEach(start -> processes.linked(start, 0));
        assertThat(processes.awaitsTurn(RESTARTED, 0)).isFalse();
    }

    @Test
    void aVisitorIsASecondProcessIfTheLinkedOneKeepsSending() {
        processes.linked(ORIGINAL, 0);
        assertThat(LongStream.rangeClosed(1, 4).mapToObj(frames -> processes.visitedBySecond(COPY, frames)))
                .containsExactly(false, false, false, true);
    }

    @Test
    void aVisitorBesideADeadLinkHasRestarted() {
        processes.linked(ORIGINAL, 0);
        for (int visit = 0; visit < 20; visit++) {
            assertThat(processes.visitedBySecond(RESTARTED, 77)).isFalse();
        }
    }

    @Test
    void theLinkedProcessMayVisitToo() {
        processes.linked(ORIGINAL, 0);
        for (int frames = 0; frames < 20; frames++) {
            assertThat(processes.visitedBySecond(ORIGINAL, frames)).isFalse();
            assertThat(processes.visitedBySecond(SignedStart.NONE, frames)).isFalse();
        }
    }

    @Test
    void twoProcessesTakeTurnsThatAreTooShortToAttractLeaders() {
        long second = 1_000_000_000;
        processes.linked(ORIGINAL, 0);
        processes.linked(COPY, 60 * second);
        processes.linked(COPY, 62 * second);
        assertThat(processes.awaitsTurn(ORIGINAL, 63 * second)).isTrue();
        assertThat(processes.awaitsTurn(ORIGINAL, 64 * second)).isFalse();

        processes.linked(ORIGINAL, 64 * second);
        assertThat(processes.awaitsTurn(COPY, 67 * second)).isTrue();
        assertThat(processes.awaitsTurn(RESTARTED, 64 * second)).isFalse();
    }
}
