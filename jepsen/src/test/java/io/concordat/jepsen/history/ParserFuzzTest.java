package io.concordat.jepsen.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.check.Interpretation;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.model.internal.Models;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jazzer mutates the recorded histories. -Dconcordat.fuzz.seconds sets its time; findings stay in target/fuzz. */
@Tag("nightly")
public class ParserFuzzTest {
    private static final int SECONDS = Integer.getInteger("concordat.fuzz.seconds", 120);

    /** Jazzer calls this. Any other exception, a hang or a full heap is a finding. */
    public static void fuzzerTestOneInput(byte[] file) throws IOException {
        try {
            Recording recording = HistoryFile.load(new ByteArrayInputStream(file), Duration.ofMinutes(1));
            Interpretation.builder(recording, Models.NAMES.get(file.length % Models.NAMES.size()))
                    .build();
        } catch (MalformedHistoryException | EOFException | ZipException refusal) {
            Objects.requireNonNull(refusal.getMessage(), "a refusal names its cause");
        }
    }

    @Test
    void everyInputIsReadOrRefused() throws IOException, InterruptedException {
        Path work = Path.of("target", "fuzz").toAbsolutePath();
        Path corpus = Files.createDirectories(work.resolve("corpus"));
        Path log = work.resolve("log");
        Process jazzer = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + ParserFuzzTest.class.getName(),
                        "--instrumentation_includes=io.concordat.jepsen.**",
                        "-max_total_time=" + SECONDS,
                        "-timeout=30",
                        corpus.toString(),
                        Path.of("src/test/resources/histories").toAbsolutePath().toString())
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(jazzer.waitFor(SECONDS + 120L, TimeUnit.SECONDS))
                    .as("Jazzer ended; see %s", log)
                    .isTrue();
            assertThat(jazzer.exitValue()).as("see %s", log).isZero();
            assertThat(Files.readString(log, StandardCharsets.ISO_8859_1)).containsPattern("Done \\d+ runs");
        } finally {
            jazzer.destroyForcibly();
        }
    }
}
