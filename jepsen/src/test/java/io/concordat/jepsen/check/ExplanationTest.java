package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.history.Recording;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the checker says of a violation, and where in the file it points. */
class ExplanationTest {
    private static Optional<Explanation> explain(String file) throws IOException {
        Recording recording = HistoryFile.load(new StringReader(file));
        SearchBudget budget = SearchBudget.of(TimeUnit.MINUTES.toNanos(1));
        Interpretation read = Interpretation.builder(recording).build();
        Judgement judgement = read.judge(budget);
        assertThat(judgement.validity()).isNotEqualTo(Validity.UNKNOWN);
        return read.explain(judgement, budget);
    }

    /** Calls such as "write 1" and "read nil > 1". A slash makes them concurrent, and "!" makes one fail. */
    static Optional<Explanation> explainCalls(String calls) throws IOException {
        StringBuilder file = new StringBuilder();
        for (String phase : calls.split("; ", -1)) {
            StringBuilder answers = new StringBuilder();
            int process = 0;
            for (String call : phase.split(" / ", -1)) {
                String[] words = call.replace("!", "").split(" ", 2);
                String[] values = words[1].split(" > ", -1);
                String event = "{:process " + process++ + " :f :" + words[0] + " :value ";
                file.append(event + values[0] + " :type :invoke}\n");
                answers.append(
                        event + values[values.length - 1] + (call.contains("!") ? " :type :fail}\n" : " :type :ok}\n"));
            }
            file.append(answers);
        }
        return explain(file.toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            write 1; read nil > 1; write 2; read nil > 1        | 7 5 1 | read 1, but B had written 2
            read [7 nil]; write [7 1]; read [7 nil]             | 5 3   | read [7 nil] -> [7 nil]
            write [7 1]!; write [8 1]!; read [7 nil] > [7 1]    | 5 1   | write [7 1] (failed)
            write 1; write 2; cas [1 3]                         | 5 3 1 | found 1
            write 1; write 3; cas [1 1]; read nil > 3           | 5 3 1 | found 1, but B had written 3
            add 1; add 2; read nil > 1                          | 5 3   | the state could only be 3
            add 1; add 2; read nil > #{2}                       | 5 1   | lacks 1
            acquire nil / acquire nil                           | 2 1   | both A and B
            acquire :a; acquire :b; release :b                  | 3 1   | two holders
            enqueue 1; enqueue 2; drain nil > [2]               | 5 1   | should have found 1
            read nil > {0 50M}; read nil > {0 4}; read nil > {0 4} | 3 1 | {0 50M}
            read nil > {0 9}; read nil > {0 4, 77 5}            | 3     | unknown account 77
            read nil > {0 4, 1 5}; read nil > {0 4}             | 3 1   | add up to 4
            broadcast 1; read nil > [1]; read nil > []          | 5 1   | Message 1 was lost
            broadcast 1; read nil > [1 2]                       | 3     | no successful broadcast
            txn [[:append 0 1]]!; txn [[:r 0 [1]]]              | 3 1   | its writer B failed
            """)
    void textJsonAndPageBlameTheSameLines(String calls, String lines, String words) throws IOException {
        Explanation explanation = explainCalls(calls).orElseThrow();
        assertThat(List.of(explanation.text(), explanation.fields().toString(), explanation.page("")))
                .allSatisfy(shown -> assertThat(shown.replace("&gt;", ">"))
                        .contains(words)
                        .doesNotContain(":absent")
                        .containsPattern("(?s)lines? " + lines.replace(" ", "\\b.*lines? ")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "broadcast 1; read nil > []; read nil > [1]",
                "broadcast 1 / read nil > []",
                "read nil > {0 0.1, 1 0.2}; read nil > {0 0.30M, 1 0, 2 0}",
                "read nil > {0 9}; transfer {:from 0 :to 1 :amount 0.5}; read nil > {0 8.5, 1 0.5}"
            })
    void lateMessagesDecimalsAndOpenedAccountsAreValid(String calls) throws IOException {
        assertThat(explainCalls(calls)).isEmpty();
    }

    @Test
    void anAmountWithAHugeExponentIsRefused() {
        assertThatThrownBy(() -> explainCalls("read nil > {0 1, 1 1e-999999999M}"))
                .hasMessageContaining("a decimal number");
    }

    @Test
    void everyKindOfAnomalyIsReportedAndTheGravestComesFirst() throws IOException {
        Explanation explanation = explainCalls("txn [[:r 0 nil] [:append 1 1]] / txn [[:r 1 nil] [:append 0 1]]; "
                        + "txn [[:r 0 nil]]; txn [[:append 4 1]]!; txn [[:append 4 2]]; txn [[:r 4 [1 2]]]; "
                        + "txn [[:append 2 1] [:append 3 1]] / txn [[:append 2 2] [:append 3 2]]; "
                        + "txn [[:r 2 [1 2]] [:r 3 [2 1]]]")
                .orElseThrow();
        assertThat(explanation.fields()).containsEntry("anomaly", "G0");
        assertThat(explanation.text())
                .containsSubsequence(
                        "G0 rules out read-committed",
                        "G1a",
                        "dirty-update",
                        "G2-item rules out serializable",
                        "G-single-realtime rules out strict-serializable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.90", "10000000.50", "0x1F", "1.50M", "2/4", "#uuid \"a;  b\""})
    void valuesAreQuotedAsWritten(String value) throws IOException {
        for (String event : List.of("{:process 0 :type :TYPE :f :read :value VALUE}\n", "0\t:TYPE\t:read\tVALUE\n")) {
            Explanation explanation = explain(call(event, "nil", value)).orElseThrow();
            assertThat(List.of(explanation.text(), explanation.fields().toString(), explanation.page("")))
                    .allSatisfy(shown -> assertThat(shown.replace("&gt;", ">").replace("&quot;", "\""))
                            .contains("A read " + value + ",", "read -> " + value));
        }
    }

    private static String call(String event, String argument, String result) {
        return event.replace("TYPE", "invoke").replace("VALUE", argument)
                + event.replace("TYPE", "ok").replace("VALUE", result);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{:process 0 :type :TYPE :f :write :key 1.50 :value VALUE}",
                "{\"process\":0,\"type\":\"TYPE\",\"f\":\"write\",\"key\":1.50,\"value\": VALUE}"
            })
    void everyEventOfALongFileKeepsItsText(String event) throws IOException {
        List<String> forms = List.of("N.50", "-N", "[N, 1e3,true]", "\"\\tN\"", "false");
        List<String> values = IntStream.range(0, 5_000)
                .mapToObj(i -> forms.get(i % forms.size()).replace("N", String.valueOf(i)))
                .toList();
        StringBuilder file = new StringBuilder(call(event, "1", "[" + "1.10,".repeat(30_000) + "2]"));
        values.forEach(value -> file.append(call(event, value, value)));
        Recording recording = HistoryFile.load(new StringReader(file.toString()));
        assertThat(recording.valueText(1)).startsWith("[1.10,1.10,").endsWith("…");
        assertThat(recording.keyText(2)).isEqualTo("1.50");
        assertThat(IntStream.rangeClosed(1, values.size())
                        .mapToObj(i -> recording.valueText(2 * i))
                        .toList())
                .isEqualTo(values);
    }

    @Test
    void aValueOfSeveralLinesIsQuotedInOne() throws IOException {
        assertThat(explainCalls("read nil > #my.Cell{:a (1.0) ;note\n  :b 2}")
                        .orElseThrow()
                        .text())
                .contains("read -> #my.Cell{:a (1.0) :b 2} (");
    }

    @Test
    void aMildAnomalyDoesNotHideAGraveOneOfAnotherKey() throws IOException {
        Explanation explanation = explainCalls("txn [1 [[:append 0 1]]]; txn [1 [[:r 0 []]]]; "
                        + "txn [2 [[:append 0 1]]]!; txn [2 [[:r 0 [1]]]]; txn [3 [[:r 0 [9]]]]")
                .orElseThrow();
        assertThat(explanation.fields()).containsEntry("anomaly", "G1a");
        assertThat(explanation.text())
                .containsOnlyOnce("G1a")
                .containsSubsequence("its writer B failed", "G-single-realtime");
    }

    @Test
    void aLostUpdateIsAlsoACycleAsInElle() throws IOException {
        assertThat(explainCalls("txn [[:r 0 []] [:append 0 1]] / txn [[:r 0 []] [:append 0 2]]")
                        .orElseThrow()
                        .text())
                .containsSubsequence("lost-update", "G2-item");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            txn [[:append 0 1]] / txn [[:append 0 2]] / txn [[:r 5 []] [:r 0 [1]]] / txn [[:r 0 [2]]] | [:r 0 [1]]
            txn [[:r 5 []] [:append 0 0x1] [:r 0 []]]   | [:append 0 0x1]
            txn [7 [[:r 5 []] [:append 0 1] (:r 0 [])]] | (:r 0 [])
            """)
    void thePageNamesTheLevelAndMarksTheStepsThatDisagree(String calls, String step) throws IOException {
        assertThat(explainCalls(calls).orElseThrow().page(""))
                .contains("checked is <b>strict-serializable", "<mark>" + step + "</mark>")
                .doesNotContain("<mark>[:r 5");
    }

    @Test
    void thePageMayBreakAJsonListAfterEachComma() throws IOException {
        String event = "{\"process\":0,\"type\":\"TYPE\",\"value\":[[\"append\",1,1],[\"r\",0,VALUE]]}";
        assertThat(explain(call(event, "null", "[100,200]")).orElseThrow().page(""))
                .contains("[100,<wbr>200]]</mark>");
    }

    @Test
    void jsonIsQuotedAsJsonWithItsIndexAndTime() throws IOException {
        String file =
                """
                {"index":10,"type":"info","process":"nemesis","f":"start"}
                {"index":11,"time":500,"type":"invoke","process":3,"value":[["append",0,1],["r",0,null]]}

                {"index":12,"time":900,"type":"ok","process":3,"value":[["append",0,1],["r",0,null]]}
                """;
        assertThat(explain(file).orElseThrow().text())
                .contains("[\"r\",0,null]] (lines 2 and 4, :index 11 and 12, :time 500 and 900, process 3)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void everyLineEndingEndsACommentAndCountsOnce(String ending) throws IOException {
        String file =
                """
                {:process 0 :type :invoke :f :read} ; a comment

                {:process 0 :type :ok :f :read :value 7}
                """;
        assertThat(explain(file.replace("\n", ending)).orElseThrow().text()).contains("lines 1 and 3");
    }

    @Test
    void withoutProcessesAnAnswerFindsItsCall() throws IOException {
        String file =
                """
                {:type :invoke :value [[:append 0 1]]}
                {:type :invoke :value [[:r 0 nil]]}
                {:type :info :value [[:append 0 1]]}
                {:type :ok :value [[:r 0 [1 1]]]}
                """;
        assertThat(explain(file).orElseThrow().text()).contains("twice", "lines 2 and 4");
        assertThatThrownBy(() -> explain("{:type :invoke :value [[:r 0 nil]]}" + file))
                .hasMessage("line 4: the events have no :process, and this answer fits 2 open calls");
    }
}
