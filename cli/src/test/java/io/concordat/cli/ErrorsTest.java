package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Exit statuses are a promise: 3 and 5 say that nothing was executed, 4 that it is unknown whether it was. */
class ErrorsTest {
    private static final List<Integer> STATUSES = List.of(1, 2, 3, 4, 5, 6, 7, 8, 9);

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void eachCodeIsExplainedAndItsStatusKeepsItsPromise(ErrorCode code) {
        Map<String, Object> explained = Ran.json("errors", code.name()).exits(0).object();
        assertThat(explained.keySet()).containsExactly("code", "exit", "outcome", "retryable", "meaning", "next");
        assertThat(explained).containsEntry("code", code.name()).containsEntry("exit", (long) code.exit());
        assertThat((String) explained.get("meaning")).isNotBlank();
        assertThat((String) explained.get("next")).isNotBlank();
        assertThat(Ran.concordat("errors", code.name().toLowerCase(java.util.Locale.ROOT))
                        .exits(0)
                        .out())
                .contains(code.meaning(), "exit status: " + code.exit());

        assertThat(STATUSES).contains(code.exit());
        if (code.outcome() == ErrorCode.Outcome.UNKNOWN) {
            assertThat(code.exit()).as("an unknown outcome is no refusal").isIn(1, 4, 9);
        } else {
            assertThat(code.exit()).as("a refusal is not unknown").isNotEqualTo(4);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "USAGE,2",
        "NO_QUORUM,3",
        "TIMEOUT,4",
        "LOCK_BUSY,5",
        "DEADLOCK,5",
        "CAS_MISMATCH,5",
        "LIMIT_REACHED,5",
        "COUNTER_OVERFLOW,5",
        "VERIFICATION_FAILED,7",
        "WRONG_CLUSTER,8",
        "WRONG_IDENTITY,8",
        "WRONG_CONFIGURATION,8",
        "WRONG_VERSION,8",
        "INTERNAL,1"
    })
    void theContractsCodesHaveTheirStatus(String code, int exit) {
        assertThat(Ran.json("errors", code).exits(0).object()).containsEntry("exit", (long) exit);
    }

    @Test
    void withoutACodeAllAreListed() {
        assertThat(Ran.json("errors").exits(0).objects()).hasSize(ErrorCode.values().length);
        assertThat(Ran.concordat("errors").exits(0).out().lines()).hasSize(ErrorCode.values().length);
    }

    @Test
    void whatTheLayersBelowThrowKeepsItsMeaning() {
        assertThat(CommandFailed.of(new OutcomeException(new Outcome.Unknown("silence")))
                        .exit())
                .isEqualTo(4);
        assertThat(CommandFailed.of(new OutcomeException(new Outcome.Refused("CAS_MISMATCH", "42")))
                        .exit())
                .isEqualTo(5);
        assertThat(CommandFailed.of(new StorageException(ErrorCode.WRONG_CLUSTER, "x"))
                        .exit())
                .isEqualTo(8);
        assertThat(CommandFailed.of(new ExecutionException(
                                new StartRefused(ErrorCode.DIRECTORY_IN_USE, "pid 7", new IllegalStateException())))
                        .exit())
                .isEqualTo(1);
        assertThat(CommandFailed.of(new IllegalStateException("a bug")).line(false))
                .startsWith("error INTERNAL: ")
                .contains("a bug");
        assertThat(CommandFailed.of("FROM_THE_FUTURE", "unheard of").exit())
                .as("a newer node's refusal")
                .isEqualTo(1);
    }

    @Test
    void aMessageThatIsASentenceEndsWithOneFullStop() {
        assertThat(CommandFailed.of("NO_LIMIT", "").line(false))
                .isEqualTo("error NO_LIMIT: No limit is stored for this name. " + ErrorCode.NO_LIMIT.next());
    }

    @ParameterizedTest
    @CsvSource({"USAGE", "WRONG_CONFIGURATION", "WRONG_VERSION", "WRONG_IDENTITY", "STORAGE_FAILED", "CONNECTION_LOST"})
    void aCodeWithManyCausesAddsNoAdvice(String code) {
        assertThat(CommandFailed.of(code, "it went wrong").line(false)).isEqualTo("error " + code + ": it went wrong");
        assertThat(JsonText.object(CommandFailed.of(code, "it went wrong").line(true)))
                .containsEntry("next", "");
    }

    @Test
    void theAdviceOfQuotedMessagesEndsTheErrorOnce() {
        String taken = Advice.with("the port is taken", "Free it.");
        CommandFailed failure = CommandFailed.of("NO_QUORUM", "refused; node 1: " + taken + "; node 2: " + taken);
        String message = "refused; node 1: the port is taken; node 2: the port is taken";

        assertThat(failure.line(false)).isEqualTo("error NO_QUORUM: " + message + ". Free it.");
        assertThat(JsonText.object(failure.line(true)))
                .containsEntry("message", message)
                .containsEntry("next", "Free it.");
    }

    @Test
    void adviceComesBeforeAQuotedLog() {
        assertThat(CommandFailed.of("NOT_READY", "node 2 ended\nits log")
                        .next("Start it.")
                        .line(false))
                .isEqualTo("error NOT_READY: node 2 ended. Start it.\nits log");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "finishConnect(..) failed with error(-111): Refused: /10.0.0.1:7|Refused: 10.0.0.1:7",
                "bind(..) failed: Address already in use|Address already in use",
                "java.io.IOException: No space left on device|No space left on device",
                "cannot open: /var/lib/c|cannot open: /var/lib/c",
                "|closed channel"
            })
    void aCauseNamesNoSystemCallAndNoClass(@Nullable String message, String shown) {
        IOException thrown = message == null ? new ClosedChannelException() : new IOException(message);
        assertThat(CommandFailed.of(thrown).line(false)).isEqualTo("error STORAGE_FAILED: " + shown);
    }

    @Test
    void anErrorIsOneLineAlsoWhenItsMessageIsNot() {
        CommandFailed failure = new CommandFailed(ErrorCode.NOT_READY, "node 2 ended\nline one\n\"two\"\u0007", "");
        assertThat(failure.line(true)).doesNotContain("\n");
        assertThat(JsonText.object(failure.line(true)))
                .containsEntry("error", "NOT_READY")
                .containsEntry("message", "node 2 ended\nline one\n\"two\"\u0007");
    }
}
