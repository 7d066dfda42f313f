package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code jepsen check} prints, and how it ends. */
class JepsenCheckTest {
    private static final String KEYED = "0 :invoke :write [7 1]\n0 :ok :write [7 1]\n0 :invoke :read [8 nil]\n";

    @TempDir
    Path directory;

    private String file(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text).toString();
    }

    private static Ran check(String... arguments) {
        return Ran.concordat(Stream.concat(Stream.of("jepsen", "check", "--model=register"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    @Test
    void saysWhatItUnderstoodOfARun() throws IOException {
        String history = file("latest/history.txt", KEYED);
        assertThat(check(directory.toString()).exits(0).err())
                .contains(history, "2 keys in [key value] pairs", "initial state nil", "1 ok, 0 fail, 1 info");
        assertThat(check(history, "-ojson").exits(0).out()).contains("\"keys\":2", "\"initial\":\"nil\"", "\"info\":1");
        assertThat(check(history, "--independent=no").exits(0).err()).contains("1 key,");
    }

    @Test
    void refusedFilesNeitherStopTheOthersNorHideAViolation() throws IOException {
        String good = file("good", KEYED);
        String broken = file("broken", "{:process");
        Ran ran = check(
                file("bad", KEYED + "0 :ok :read [8 0]"),
                broken,
                good + "-missing",
                directory.toString(),
                good,
                "-ojson");
        assertThat(ran.exits(7).objects()).extracting(line -> line.get("valid")).containsExactly(false, true);
        assertThat(ran.err()).contains("--initial 0", "broken: line 1", "no such file", "none of history.edn");
        check(broken, good).exits(2);
    }

    @Test
    void findsTheModelOfEachFileAndShowsTheCycleOfAnAnomaly() throws IOException {
        // Elle's files may lack :f.
        String stale = file(
                "stale",
                """
                {:process 0 :type :invoke :value [[:append 1 10]]} {:process 0 :type :ok :value [[:append 1 10]]}
                {:process 1 :type :invoke :value [[:r 1 nil]]} {:process 1 :type :ok :value [[:r 1 nil]]}
                """);
        String stack = file("stack", "# @object atomic-stack\n[1] call add(1)\n[1] return\n");
        Ran json = Ran.concordat("jepsen", "check", stale, stack, "-ojson").exits(7);
        assertThat(json.objects()).extracting(line -> line.get("model")).containsExactly("list-append", "stack");
        assertThat(json.out()).contains("\"anomaly\":\"G-single-realtime\"", "\"edge\":\"rw\"");

        Ran text = Ran.concordat("jepsen", "check", stale, "--report", directory.toString())
                .exits(7);
        assertThat(text.err()).contains("model list-append");
        assertThat(List.of(text.out(), Files.readString(directory.resolve("stale.html"))))
                .allMatch(shown -> shown.contains("it returned before the next one was called"));
    }

    @Test
    void theTimeLimitIncludesReading() throws IOException {
        String file = file("long", KEYED + "\n".repeat(5_000_000));
        assertThat(check(file, "--time-limit=1ms").exits(9).out()).contains("unknown", file, "while reading");
    }

    @Test
    void everyViolationGetsItsOwnPageWhateverItsText() throws IOException {
        String read = "0 :invoke :read nil\n0 :ok :read ";
        Ran ran = check(
                        file("a/h", read + "\"a" + "😀".repeat(50) + "\""),
                        file("b/h", read + "[\"\\u001b[31m\\ud800\" :a\u009b]"),
                        "--report",
                        directory.toString())
                .exits(7);
        assertThat(Files.readString(directory.resolve("h.html"))).contains("😀…");
        assertThat(List.of(ran.out() + ran.err(), Files.readString(directory.resolve("h-2.html"))))
                .allSatisfy(
                        text -> assertThat(text).contains("\\u001b", "\\ud800").doesNotContain("\u001b", "\u009b"));
    }

    @Test
    void writeSkewIsValidOnlyBelowSerializable() throws IOException {
        String skew = file(
                "skew",
                """
                {:type :invoke :value [[:r 0 nil] [:w 1 1]]} {:type :invoke :value [[:r 1 nil] [:w 0 1]]}
                {:type :ok :value [[:r 0 nil] [:w 1 1]]} {:type :ok :value [[:r 1 nil] [:w 0 1]]}
                """);
        Ran.concordat("jepsen", "check", skew, "--consistency=snapshot-isolation")
                .exits(0);
        assertThat(Ran.concordat("jepsen", "check", skew, "--consistency=serializable", "-ojson")
                        .exits(7)
                        .out())
                .contains(
                        "\"consistency\":\"serializable\"",
                        "\"rulesOut\":[\"serializable\",\"strict-serializable\"]",
                        "\"call\":{\"line\":1},\"return\":{\"line\":2}");
        assertThat(check(skew, "--consistency=causal").exits(2).err()).contains("read-committed");
        assertThat(check(file("register", KEYED), "--consistency=serializable")
                        .exits(2)
                        .err())
                .contains("needs the model list-append or rw-register");
    }
}
