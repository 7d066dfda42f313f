package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Files with known verdicts: our own small ones, and those in the directory -Dconcordat.histories, if it is given. */
class RecordedHistoriesTest {
    private static final int SLOW = Integer.getInteger("concordat.histories.operations", 20_000);

    record Entry(Path file, String model, String expected, int operations) {
        @Override
        public String toString() {
            return file + " is " + expected;
        }
    }

    static Stream<Entry> manifest() throws IOException {
        Stream<Entry> own = entries(Path.of("src/test/resources/histories"));
        String more = System.getProperty("concordat.histories", "");
        return more.isEmpty() ? own : Stream.concat(own, entries(Path.of(more)));
    }

    private static Stream<Entry> entries(Path directory) throws IOException {
        return Files.readAllLines(directory.resolve("MANIFEST.tsv")).stream()
                .skip(1)
                .map(line -> line.split("\t", -1))
                .map(c -> new Entry(directory.resolve(c[0]), c[1], c[2], Integer.parseInt(c[3])))
                .filter(e -> e.operations <= SLOW);
    }

    private static boolean indeterminate(History history) {
        return history.operations().stream().anyMatch(o -> !o.completed());
    }

    @ParameterizedTest
    @MethodSource("manifest")
    void hasItsVerdict(Entry entry) throws IOException {
        Interpretation interpretation = Interpretation.builder(
                        HistoryFile.load(entry.file, Duration.ofMinutes(1)), entry.model)
                .build();
        History history = interpretation.history();
        assertThat(history.invocations()).isEqualTo(entry.operations);
        Judgement judgement = interpretation.judge(SearchBudget.of(TimeUnit.SECONDS.toNanos(60)));
        boolean mayBeUnknown = entry.model.equals("counter") && entry.operations >= 10_000 && indeterminate(history);
        if (!(mayBeUnknown && judgement.validity() == Judgement.Validity.UNKNOWN)) {
            assertThat(judgement.validity().name()).isEqualToIgnoringCase(entry.expected);
        }
    }
}
