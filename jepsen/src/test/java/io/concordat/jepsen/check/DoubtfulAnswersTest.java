package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.history.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers that the model accepts, although they suggest a defect. */
class DoubtfulAnswersTest {
    private static final String CALL = "[[:r 8 nil] [:w 8 1]]";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"[[:r 8 nil]]", "[[:w 8 nil] [:w 8 1]]", "[[:r 9 nil] [:w 8 1]]", "[[:r 8 nil] [:w 8 2]]"})
    void anAnswerWithOtherStepsThanItsCallIsNoted(String answer) throws IOException {
        assertThat(notes(operation(0, "txn", CALL, answer)))
                .anyMatch(note -> note.contains("other steps") && note.contains("lines 1 and 2"));
    }

    @Test
    void anAnswerMayFillInWhatItsCallLeftOpen() throws IOException {
        assertThat(notes(operation(0, "txn", CALL, CALL)
                        + operation(0, "txn", "[[:r 8 nil] [:w 8 nil]]", "[[:r 8 1] [:w 8 2]]")
                        + operation(0, "txn", "nil", "[[:r 8 2]]")))
                .isEmpty();
    }

    @Test
    void aProcessThatNeverCatchesUpWithTheBroadcastsIsNoted() throws IOException {
        String stale = operation(2, "read", "nil", "[]")
                + operation(0, "broadcast", "1", "1")
                + operation(1, "read", "nil", "[]");
        assertThat(notes(stale + operation(0, "read", "nil", "[1]")))
                .singleElement()
                .asString()
                .contains("message 1", "process 1");
        assertThat(notes(stale + operation(1, "read", "nil", "[1]"))).isEmpty();
    }

    @Test
    void broadcastsThatNobodyHasReadAreNoted() throws IOException {
        String unanswered = operation(0, "broadcast", "1", "1").replace(":ok", ":info");
        assertThat(notes(unanswered + operation(1, "read", "nil", "[]")))
                .anyMatch(note -> note.contains("no read has returned any message"));
        assertThat(notes(unanswered + operation(1, "read", "nil", "[1]")))
                .noneMatch(note -> note.contains("no read has"));
    }

    private static String operation(int process, String f, String call, String answer) {
        String event = "{:process %s :type :%s :f :%s :value %s}%n";
        return event.formatted(process, "invoke", f, call) + event.formatted(process, "ok", f, answer);
    }

    private List<String> notes(String events) throws IOException {
        Duration limit = Duration.ofMinutes(1);
        Path file = Files.writeString(directory.resolve("history.edn"), events);
        Interpretation read =
                Interpretation.builder(HistoryFile.load(file, limit)).build();
        SearchBudget budget = SearchBudget.of(limit.toNanos());
        return read.notes(read.judge(budget).validity(), budget);
    }
}
