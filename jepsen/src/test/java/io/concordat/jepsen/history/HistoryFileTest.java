package io.concordat.jepsen.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What tools print is read; what is damaged or beyond a limit is refused with its line. */
class HistoryFileTest {
    private static final String CALL = "{:process 0 :type :invoke :f :write :value ";
    private static final String JSON_CALL = "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":";
    private static final String LINE = "0\t:invoke\t:write\t1\n";

    private static List<String> read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> read(byte[] bytes) throws IOException {
        return HistoryFile.load(new ByteArrayInputStream(bytes), Duration.ofMinutes(1)).history().operations().stream()
                .map(Operation::describe)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "#object[a.Client 0x5f2108b5 \"c\"]",
                "#object[\"[B\" 0x1f \"[B@1f\"]",
                "-1/2",
                "#\"\\u+\\\"\"",
                "#'a/b",
                "#:a{:b 1}",
                "#<Atom@1f: #<Socket a -> b>>",
                "#inst \"2020-01-01\"",
                "#error {:via [{:at [a$b_1 invoke nil -1]}]}",
                "^{:a 1} [1]",
                "##-Inf",
                "[\\] \\\" \\u0041]",
                "10.0.0.1",
                "{:a :timed out}",
                ":timed out",
                ":no such key",
                ":",
                ":value",
                "(1 2 ...)",
                "[#]",
                "<-(1 2)-<"
            })
    void errorsAndTheNemesisMayHoldAnythingThatClojurePrints(String printed) throws IOException {
        assertThat(read("{:value " + printed + ", :process :nemesis, :type :info}" + CALL + "1}{:error " + printed
                        + ", :process 0, :type :ok, :f :write, :value 1}"))
                .containsExactly("0: write 1");
    }

    @ParameterizedTest
    @CsvSource({
        "1N, 1",
        "0x10, 16",
        "2/4, 1/2",
        "4/2, 2",
        "1.50M, 1.5M",
        "#:a{:b 1}, {:a/b 1}",
        "(1 #_2 3), [1 3]",
        "1.00000000000000001M, 1.00000000000000001M"
    })
    void equalValuesHaveOneForm(String printed, String form) throws IOException {
        assertThat(read(CALL + printed + "}")).containsExactly("0: write " + form + " -> ?");
    }

    @ParameterizedTest
    @CsvSource({"1.0, 1", "1.5, 1.5", "1.00000000000000001, 1.00000000000000001M", "1e999999, 1E+999999M"})
    void numbersInJsonLoseNoDigits(String printed, String form) throws IOException {
        assertThat(read(JSON_CALL + printed + "}")).containsExactly("0: write " + form + " -> ?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "INFO  jepsen.util - ", "[main] jepsen.print: ", "[[main]] ", "#12 0.5 "})
    void aLogFromATerminalHasBlanksAndAnyPrefix(String prefix) throws IOException {
        assertThat(read(prefix + "0   :invoke :read   nil\r\n" + prefix + "0   :ok     :read   3   slow\r\n"))
                .containsExactly("0: read -> 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void unicodeIsReadByItsByteOrderMark(String charset) throws IOException {
        String value = "\"" + "ä😀🏿".repeat(10_000) + "\"";
        assertThat(read(("\uFEFF" + CALL + value + "}").getBytes(Charset.forName(charset))))
                .containsExactly("0: write " + value + " -> ?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void utf16WithoutAMarkIsNamed(String charset) {
        assertThatThrownBy(() -> read((CALL + "1}").getBytes(Charset.forName(charset))))
                .hasMessageContaining("without a byte order mark");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{:process %d :type :invoke :f :write :value 1}", "%d :invoke :write 1"})
    void joinedFilesLoseNoEvent(String event) throws IOException {
        String part = "\uFEFF" + event + "\n";
        assertThat(read((part.replace("%d", "0") + part.replace("%d", "1")).getBytes(StandardCharsets.UTF_8)))
                .containsExactly("0: write 1 -> ?", "1: write 1 -> ?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                CALL + "\"Bär\"}",
                CALL + ":Bär}",
                JSON_CALL + "\"Bär\"}",
                "0 :invoke :write \"Bär\"",
                "[0] call add(Bär)"
            })
    void aValueInAnotherEncodingIsRefused(String line) {
        assertThatThrownBy(() -> read(("\n" + line).getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContaining("line 2 is not UTF-8");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                CALL + "1 :error \"Bär\"}",
                JSON_CALL + "1,\"error\":\"Bär\"}",
                LINE + "0\t:info\t:write\t1\tBär\nBä"
            })
    void aMessageInAnotherEncodingIsSkipped(String text) throws IOException {
        assertThat(read(text.getBytes(StandardCharsets.ISO_8859_1))).containsExactly("0: write 1 -> ?");
    }

    @Test
    void colorsOfATerminalAreIgnoredOutsideStrings() throws IOException {
        String red = "\033[1;31m";
        assertThat(read("INFO " + red + "0\t:invoke\t:write\t1\033[m\n")).containsExactly("0: write 1 -> ?");
        assertThat(read("0\t:invoke\t:write\t\"" + red + "\"")).isEqualTo(read(CALL + "\"" + red + "\"}"));
    }

    @Test
    void messagesOfOtherLoggersAreNotEvents() throws IOException {
        assertThat(read("INFO jepsen.util: " + LINE + "INFO my.client: 0 :fail :write 1\n"
                        + "INFO my.client: retry :ok :write\nINFO jepsen.util: 0\t:ok\t:write\t1\n"))
                .containsExactly("0: write 1");
    }

    @Test
    void aBinaryFileIsNamedAsSuch() {
        assertThatThrownBy(() -> read("JEPSEN\0\0\0\1")).hasMessageContaining("binary");
    }

    static Stream<Arguments> refusals() {
        return Stream.of(
                Arguments.of("200 levels", CALL + "#a ".repeat(100_000)),
                Arguments.of("200 levels", "#_".repeat(100_000)),
                Arguments.of("200 levels", CALL + "^".repeat(100_000)),
                Arguments.of("200 levels", CALL + "[".repeat(100_000)),
                Arguments.of("nesting depth", JSON_CALL + "[".repeat(100_000)),
                Arguments.of("at most 1000 characters", CALL + "7".repeat(100_000) + "}"),
                Arguments.of("Number value length", JSON_CALL + "7".repeat(100_000) + "}"),
                Arguments.of("characters in a line", LINE + "a".repeat(ReadLimits.LINE_CHARACTERS + 1)),
                Arguments.of("64 bits", "9".repeat(20) + LINE),
                Arguments.of("64 bits", "[" + "9".repeat(20) + "] call add(1)"),
                Arguments.of("printed in full", CALL + "[1 ...]}"),
                Arguments.of("a keyword as a key", CALL + ":two words}"),
                Arguments.of("a number, not 1/0", CALL + "1/0}"),
                Arguments.of("not the end", "[" + CALL + "1}"),
                Arguments.of("line 2: expected JSON", JSON_CALL + "1}\n" + JSON_CALL),
                Arguments.of("line 2: expected one value", LINE + "0\t:ok\t:write\t1 2"),
                Arguments.of("line 2: process 0 calls", LINE + LINE),
                Arguments.of("line 3: expected one run", LINE + "jepsen.core: Run complete\njepsen.util: " + LINE));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refusals")
    void aRefusalNamesLineAndCause(String cause, String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageStartingWith("line ")
                .hasMessageContaining(cause);
    }

    @Test
    void aLineMayHoldManyBlanks() throws IOException {
        String blanks = " ".repeat(200_000);
        assertThat(read("a" + blanks + "b\n0\t:invoke\t:write\t\"" + blanks + "\""))
                .hasSize(1);
        assertThat(read("[0] call add(a" + blanks + "b)")).hasSize(1);
    }

    @Test
    void aHistoryIsRefusedBeforeItFillsTheHeap() {
        Reader text = new StringReader((LINE + "0\t:ok\t:write\t1\n").repeat(1_000));
        assertThatThrownBy(() -> Format.LOG.read(text, 10_000)).hasMessageContainingAll("too large", "-Xmx");
    }

    @Test
    void endlessInputEndsAtTheTimeLimit() {
        InputStream blanks = new InputStream() {
            @Override
            public int read() {
                return ' ';
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                Arrays.fill(into, offset, offset + length, (byte) ' ');
                return length;
            }
        };
        assertThatThrownBy(() -> HistoryFile.load(blanks, Duration.ofMillis(20)))
                .isInstanceOf(InterruptedIOException.class);
    }

    @Test
    void gzipIsReadOnlyWhenItIsComplete() throws IOException {
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(zipped)) {
            out.write(LINE.getBytes(StandardCharsets.UTF_8));
        }
        assertThat(read(zipped.toByteArray())).hasSize(1);
        assertThatThrownBy(() -> read(Arrays.copyOf(zipped.toByteArray(), zipped.size() - 1)))
                .hasMessageContaining("cut off");
    }
}
