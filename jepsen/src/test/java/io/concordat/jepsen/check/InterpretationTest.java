package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.history.Recording;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Histories are written as "F; ARGUMENT; RESULT", one operation after another, separated by slashes. */
class InterpretationTest {
    private static Interpretation.Builder history(String model, String operations) throws IOException {
        return Interpretation.builder(recording(operations), model);
    }

    private static Recording recording(String operations) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String operation : operations.split(" / ", -1)) {
            String[] parts = operation.split("; ", -1);
            String start = "{:process 0 :f :" + parts[0] + " :type ";
            text.append(start + ":invoke :value " + parts[1] + "}");
            text.append(start + (parts[2].equals("fail") ? ":fail" : ":ok :value " + parts[2]) + "}");
        }
        return HistoryFile.load(new StringReader(text.toString()));
    }

    private static SearchBudget budget() {
        return SearchBudget.of(TimeUnit.MINUTES.toNanos(1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            cas-register   | true  | INVALID | cas; [0 [0 3]]; [0 [0 3]]
            cas-register   | true  | VALID   | write; [0 1]; [0 1] / write; [1 2]; [1 2] / read; [0 nil]; [0 1]
            cas-register   | true  | VALID   | read; [0 nil]; fail / cas; [[1 2] [nil 3]]; [[1 2] [nil 3]]
            cas-register   | false | VALID   | cas; [0 1]; [0 1] / cas; [1 nil]; [1 nil] / cas; [nil 2]; [nil 2]
            cas-register   | false | VALID   | write; [0 1]; [0 1] / cas; [[0 1] [2 3]]; [[0 1] [2 3]]
            register       | false | INVALID | write; [0 1]; [0 1] / write; [1 2]; [1 2] / read; nil; [0 1]
            register       | false | VALID   | write; nil; 4 / read; nil; 4
            register       | false | INVALID | write; nil; nil / read; nil; 0
            multi-register | false | VALID   | txn; [[:w :x 1] [:r :y nil]]; [[:w :x 1] [:r :y 0]]
            multi-register | true  | INVALID | read; [7 [[:r :y nil]]]; [7 [[:r :y 0]]]
            cas-register   | true  | VALID   | cas; [1 [nil 2]] :key 1; [1 [nil 2]] / read; [1 nil] :key 1; [1 2]
            cas-register   | false | VALID   | cas; [0 1] :key 0; [0 1]
            cas-register   | true  | VALID   | write; [7 1]; [7 1] / cas; [7 1 2]; [7 1 2] / read; [7 nil]; [7 2]
            cas-register   | true  | INVALID | write; [7 1]; [7 1] / cas; [7 1 2]; [7 1 2] / read; [7 nil]; [7 1]
            cas-register   | true  | INVALID | write; [7 1]; [7 1] / cas; [8 1 2]; [8 1 2] / read; [7 nil]; [7 1]
            cas-register   | true  | VALID   | cas; [7 nil 2]; [7 nil 2] / cas; [7 1 3]; fail / read; [7 nil]; [7 2]
            kv             | false | VALID   | put; 1; 1 / get; nil; 1
            kv             | false | INVALID | put; 1; 1 / get; nil; 2
            mutex          | true  | VALID   | acquire; [0 nil]; [0 nil] / acquire; [1 nil]; [1 nil]
            fenced-mutex   | false | INVALID | acquire; [0 1]; [[0 1] 1] / acquire; [1 1]; [[1 1] 2]
            set            | false | VALID   | add; 1; 1 / contains; [1 nil]; [1 true] / contains; nil; [1 true]
            set            | false | INVALID | add; 1; 1 / contains; [1 nil]; [1 false]
            set            | true  | VALID   | add; [0 5]; [0 5] / read; [0 nil]; [5]
            """)
    void pairsAreKeysUnlessTheyAreValues(String model, boolean keyed, Validity verdict, String operations)
            throws IOException {
        Interpretation read = history(model, operations).build();
        assertThat(read.independent()).isEqualTo(keyed);
        assertThat(read.judge(budget()).validity()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            register       | read; nil; 0                                  | --initial nil the history is invalid
            cas-register   | cas; [nil 1]; [nil 1]                         | --initial 0 the history is invalid
            register       | read; [1 nil]; [1 0]                          | --initial 0 the history is valid
            multi-register | txn; [[:r :z nil]]; [[:r :z 0]]               | --initial nil the history is invalid
            register       | write; [1 2]; [1 2] / read; [1 nil]; [1 nil]  | --nil absent the history is invalid
            register       | write; 2; 2 / read; nil; nil                  | --nil absent the history is invalid
            register       | write; nil; nil / read; nil; nil              | no successful operation has a :value
            owner-mutex    | acquire; [0 1]; [0 1] / acquire; [1 1]; [1 1] | --independent no the history is invalid
            register       | write; 1; {1 7} / read; nil; {1 7}            | taken from the results
            register       | read; nil; fail                               | no operation succeeded
            register       | write; 1; 1 / write; 2; fail / read; nil; 2   | only operations that ended with :fail
            register       | write; [7 1]; [7 1] / write; [8 2]; [8 2] / read; 7; [7 1] | as 7, is not taken for a key
            """)
    void aNoteNamesWhatTheVerdictDependsOn(String model, String operations, String note) throws IOException {
        assertThat(notes(history(model, operations))).singleElement().asString().contains(note);
    }

    @Test
    void aFailedUpdateIsNamedOnlyIfNothingElseExplainsTheRead() throws IOException {
        String first = "write; [7 1]; [7 1] / write; [8 2]; [8 2] / ";
        String read = " / read; [7 nil]; [7 2]";
        assertThat(notes(history("cas-register", first + "cas; [7 [1 2]]; fail" + read)))
                .singleElement()
                .asString()
                .contains("-> [7 2] (line", "reported as failed");
        assertThat(notes(history("cas-register", first + "write; [8 2]; fail" + read)))
                .isEmpty();
        assertThat(notes(history("cas-register", "write; [7 2]; [7 2] / " + first + "write; [7 2]; fail" + read)))
                .isEmpty();
    }

    @Test
    void aNoteSaysThatAWriteWithoutAnswerLacksTheVersionOfItsResult() throws IOException {
        String text =
                """
                0 :invoke :write 1
                0 :ok :write {1 7}
                0 :invoke :read nil
                0 :ok :read {1 7}
                1 :invoke :write 2
                1 :info :write 2
                0 :invoke :read nil
                0 :ok :read {2 8}
                """;
        assertThat(notes(Interpretation.builder(HistoryFile.load(new StringReader(text)), "register")))
                .anyMatch(note -> note.contains("an update without an answer"));
    }

    @Test
    void transactionsOnListsAreRefusedEvenIfTheFirstOnlyReads() {
        String operations = "txn; [[:r 1 nil]]; [[:r 1 []]] / txn; [[:append 1 1]]; [[:append 1 1]]";
        assertThatThrownBy(() -> history("multi-register", operations).build().judge(budget()))
                .hasMessageContaining("[:read k v] or [:write k v]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            VALID   | #:a{b 1 :_/c 2 _/d 3 e/f 4} | {a/b 1 :c 2 d 3 e/f 4}
            INVALID | #:a{b 1}                    | #:z{b 1}
            """)
    void theNamespaceOfAMapAppliesToSymbolsToo(Validity verdict, String written, String read) throws IOException {
        String operations = "write; " + written + "; nil / read; nil; " + read;
        assertThat(history("register", operations).build().judge(budget()).validity())
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            VALID   | write; 1; {1 7} / cas; [{1 7} 2]; [{1 7} {2 8}] / read; nil; {2 8}
            INVALID | write; 1; {1 7} / write; 1; {1 8} / read; nil; {1 7}
            VALID   | cas; nil; [0 2] / read; nil; 2
            VALID   | write; 1; :done / read; nil; 1
            INVALID | write; 1; 0 / read; nil; 0
            INVALID | write; 1; 0 / write; 2; 1 / read; nil; 1
            """)
    void theResultOfAnUpdateIsItsValueUnlessItIsAnAcknowledgementOrThePreviousValue(Validity verdict, String operations)
            throws IOException {
        assertThat(history("cas-register", operations).build().judge(budget()).validity())
                .isEqualTo(verdict);
    }

    @Test
    void thereIsNoNoteWhenNoDefaultMatters() throws IOException {
        assertThat(notes(history("register", "write; 0; 0 / read; nil; 0"))).isEmpty();
        assertThat(notes(history("register", "read; nil; 0").initial("0"))).isEmpty();
        assertThat(notes(history("register", "read; nil; nil / write; 1; nil"))).isEmpty();
        assertThat(notes(history("multi-register", "txn; [[:r 0 nil]]; [[:r 0 nil]]")))
                .isEmpty();
    }

    /** Events are written as "PROCESS TYPE TIME". */
    @ParameterizedTest
    @CsvSource({
        "1, 0 invoke 5 / 0 ok 6 / 1 invoke 1 / 1 ok 2",
        "1, 0 invoke 1 / 0 ok 3 / 1 invoke 2 / 1 ok 4",
        "0, 0 invoke 2 / 1 invoke 1 / 0 ok 5 / 1 ok 7 / 0 invoke 6 / 0 ok 8",
        "0, 0 invoke 1 / 0 ok 1 / 1 invoke 1 / 1 info 2"
    })
    void aNoteSaysWhenTheFileIsNotInTheOrderOfTime(int count, String events) throws IOException {
        String text = events.replace("/", "")
                .replaceAll("(\\d) (\\w+) (\\d)", "{:process $1 :type :$2 :time $3 :f :write :value 1}");
        assertThat(notes(Interpretation.builder(HistoryFile.load(new StringReader(text)), "register")))
                .hasSize(count)
                .allMatch(note -> note.contains("contradicts :time"));
    }

    @ParameterizedTest
    @CsvSource({
        "{:process 0 :type :invoke :f :add :Value 1}, expected the key \"value\"",
        "'{\"process\":0,\"type\":\"invoke\",\"f\":\"add\",\"Key\":1}', expected the key \"key\"",
        "{:process 0 :type :invoke :f :write :val 1} {:process 0 :type :ok :f :write}, no event has the key",
        "{:history []}, expected an event with :process",
        "Running {:process 0 :type :invoke :f :read}, no other text before the events",
        "{:process 0 :type :invoke :f :add :value 0.5} {:process 0 :type :ok :f :add}, expected an integer"
    })
    void aRefusalNamesTheCause(String text, String cause) {
        assertThatThrownBy(() -> Interpretation.builder(HistoryFile.load(new StringReader(text)), "counter")
                        .build())
                .hasMessageContaining(cause);
    }

    @Test
    void aReadOfNilDoesNotForceASearch() throws IOException {
        Judgement judgement = history("register", "read; nil; nil / write; 1; 1 / read; nil; nil")
                .nilIsAbsent(false)
                .build()
                .judge(budget());
        assertThat(judgement.validity()).isEqualTo(Validity.VALID);
        assertThat(judgement.engines()).containsExactly("register-zones");
    }

    private static List<String> notes(Interpretation.Builder choices) {
        Interpretation read = choices.build();
        return read.notes(read.judge(budget()).validity(), budget());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            VALID   | read; nil; 0 / write; 2; 2 / read; nil; 2
            VALID   | read; nil; nil / write; 2; 2 / read; nil; 2
            VALID   | write; 2; 2 / read; nil; nil
            INVALID | read; nil; nil / write; 2; 2 / read; nil; nil
            INVALID | write; 2; 2 / read; nil; 0
            VALID   | cas; [0 1]; [0 1] / read; nil; 1
            INVALID | put; 1; 1 / get; nil; nil
            INVALID | add; 1; 1 / read; nil; nil
            INVALID | enqueue; 1; 1 / dequeue; nil; nil
            VALID   | enqueue; 1; 1 / drain; nil; [1] / drain; nil; nil
            """)
    void theFormOfTheFileDecidesNeitherVerdictNorNotes(Validity verdict, String operations) throws IOException {
        String operation = "(\\w+); ([^;]+); ([^/]+?)(?: / |$)";
        String json = operations.replaceAll(
                operation,
                "{'process':0,'type':'invoke','f':'$1','value':$2}{'process':0,'type':'ok','f':'$1','value':$3}");
        for (String text : List.of(
                operations.replaceAll(operation, "0\t:invoke\t:$1\t$2\n0\t:ok\t:$1\t$3\n"),
                json.replace('\'', '"').replace("nil", "null").replace(' ', ','))) {
            Interpretation.Builder choices = Interpretation.builder(HistoryFile.load(new StringReader(text)));
            assertThat(choices.build().judge(budget()).validity()).as(text).isEqualTo(verdict);
            assertThat(notes(choices)).isEqualTo(notes(Interpretation.builder(recording(operations))));
        }
        assertThat(Interpretation.builder(recording(operations))
                        .build()
                        .judge(budget())
                        .validity())
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            read; nil; 7
            read; nil; nil / write; 2; 2 / read; nil; nil
            read; nil; nil / write; 0; 0 / read; nil; 0 / read; nil; nil
            read; nil; nil / read; nil; 0
            txn; [[:r 0 nil]]; [[:r 0 0]] / txn; [[:w 0 1]]; nil / txn; [[:r 0 nil]]; [[:r 0 nil]]
            write; [0 4]; [0 4] / read; [1 nil]; [1 4]
            txn; [[:w 0 1]]; nil / txn; [[:r 0 nil]]; [[:r 0 nil]]
            """)
    void noNoteOffersAnOptionThatWouldHideAViolation(String operations) throws IOException {
        Interpretation read = Interpretation.builder(recording(operations)).build();
        assertThat(read.judge(budget()).validity()).isEqualTo(Validity.INVALID);
        assertThat(read.notes(Validity.INVALID, budget())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            register       | write; 1; 1 / read; nil; 1
            cas-register   | read; [0 nil]; [0 nil] / cas; [0 [1 2]]; fail
            multi-register | txn; [[:write :x 1]]; nil
            multi-register | write; [7 [[:w 0 1]]]; nil / write; [7 [[:w 0 1]]]; nil
            rw-register    | txn; [[:w :x 1] [:r :x nil]]; [[:w :x 1] [:r :x 1]]
            list-append    | txn; [[:r 1 nil]]; [[:r 1 nil]] / txn; [[:append 1 1]]; fail
            kv             | append; "a"; "a" / get; nil; "a"
            counter        | add; 1; 1 / read; nil; 1
            set            | add; 1; 1 / read; nil; [1]
            set            | add; 1; 1 / remove; 1; 1
            mutex          | acquire; [3 nil]; [3 nil] / release; [3 nil]; [3 nil]
            owner-mutex    | acquire; "a"; "a"
            fenced-mutex   | acquire; "a"; ["a" 1]
            rw-lock        | acquire-shared; "a"; "a"
            fifo-queue     | enqueue; 1; 1 / drain; nil; [1]
            stack          | push; 1; 1 / pop; nil; 1
            bank           | read; nil; {0 5, 1 5}
            """)
    void theOperationsNameTheModel(String model, String operations) throws IOException {
        assertThat(Interpretation.builder(recording(operations)).build().modelName())
                .isEqualTo(model);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            --model fifo-queue or --model stack | add; 1; 1 / remove; nil; 1
            --model set, --model broadcast      | read; nil; [] / read; nil; []
            a semaphore; give --initial         | acquire; 1; 1 / acquire; 2; 2
            a limiter; give --initial           | take; 1; {:allowed true}
            a bounded-counter; give --initial   | add; 1; :refused
            no model has the operations [send]  | send; 1; 1
            """)
    void noModelIsGuessed(String cause, String operations) {
        assertThatThrownBy(() -> Interpretation.builder(recording(operations)).build())
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            VALID   | bank        |                            | {0 6, 1 4}
            VALID   | bank        |                            | [5 5]
            INVALID | strict-bank |                            | {0 6, 1 4}
            VALID   | strict-bank |                            | {:0 5, :1 5}
            INVALID | bank        |                            | {0 5, 1 4}
            INVALID | bank        | 100                        | {0 5, 1 5}
            INVALID | bank        |                            | {0 10, 1 nil}
            INVALID | bank        |                            | nil
            INVALID | bank        |                            | {0 11, 1 -1}
            VALID   | bank        | {:negative-balances? true} | {0 11, 1 -1}
            """)
    void aBankKeepsItsTotalAndAStrictOneItsTransfers(Validity verdict, String model, String initial, String read)
            throws IOException {
        String operations = "read; nil; {0 6, 1 4} / transfer; {:from 0 :to 1 :amount 1}; nil / read; nil; " + read;
        assertThat(history(model, operations)
                        .initial(initial)
                        .build()
                        .judge(budget())
                        .validity())
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{} | true", "nil | true", "{0 0, 1 0} | true", "{0 6, 1 4} | false"})
    void aBankInWhichNoReadShowsMoneyGetsANote(String read, boolean noted) throws IOException {
        String operations = "transfer; {:from 0 :to 1 :amount 1}; nil / read; nil; " + read;
        List<String> notes = history("bank", operations).build().notes(Validity.VALID, budget());
        assertThat(notes.stream().anyMatch(note -> note.contains("--initial"))).isEqualTo(noted);
    }

    @ParameterizedTest
    @CsvSource({"kv, put, get", "set, add, read", "counter, add, read", "fifo-queue, enqueue, dequeue"})
    void anAbsentResultFitsOnlyAnEmptyObject(String model, String update, String query) throws IOException {
        String nothing = query + "; nil; nil";
        assertThat(Stream.of(history(model, nothing), history(model, update + "; 1; nil / " + nothing))
                        .map(choices -> choices.nilIsAbsent(true)
                                .build()
                                .judge(budget())
                                .validity()))
                .containsExactly(Validity.VALID, Validity.INVALID);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            read; [0 nil]; [0 1] / write; 1; 1 | --independent no
            read; [0 nil]; [1 1]               | the key of the call
            read; nil; 5 / add; 1; 1           | no operation :add
            """)
    void whatDoesNotFitIsRefused(String operations, String cause) {
        assertThatThrownBy(() -> history("register", operations).build())
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageContaining(cause);
    }
}
