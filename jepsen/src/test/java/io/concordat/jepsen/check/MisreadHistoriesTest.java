package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.model.internal.Models;
import java.io.IOException;
import java.io.StringReader;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Histories that a reader can misunderstand: each gets its verdict, or an error that says what is wrong with it. */
class MisreadHistoriesTest {
    private static final String WRITE_1 = ok(0, "write", "1", "1");
    private static final String STALE_READ = ok(1, "read", "nil", "0");

    private static String ok(int process, String f, String argument, String answer) {
        return event(String.valueOf(process), "invoke", f, argument) + event(String.valueOf(process), "ok", f, answer);
    }

    private static String event(String process, String type, String f, String value) {
        return "{:process " + process + ", :type :" + type + ", :f :" + f + ", :value " + value + "}\n";
    }

    private static Validity judge(String model, @Nullable String initial, String text) throws IOException {
        History history = HistoryFile.read(new StringReader(text));
        return Checker.standard()
                .judge(
                        Models.named(model, history.notation(), initial),
                        history,
                        SearchBudget.of(TimeUnit.SECONDS.toNanos(10)))
                .validity();
    }

    private static void refused(String model, @Nullable String initial, String text, String reason) {
        assertThatThrownBy(() -> judge(model, initial, text))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageContaining(reason);
    }

    /** So a workload needs counters with one add each. */
    @Test
    void J1_anAddWithoutAnswerCanReplaceALostOne() throws IOException {
        String lost = ok(0, "add", "1", "1") + event("1", "invoke", "add", "1") + event("1", "info", "add", "1");
        assertThat(judge("counter", null, lost + ok(2, "read", "nil", "1"))).isEqualTo(Validity.VALID);
        assertThat(judge("counter", null, lost + ok(2, "read", "nil", "0"))).isEqualTo(Validity.INVALID);
    }

    @Test
    void J8_whatFollowsTheEndOfAHistoryIsNotIgnored() throws IOException {
        assertThat(judge("register", null, "[" + WRITE_1 + STALE_READ + "] ; the end\n"))
                .isEqualTo(Validity.INVALID);
        refused("register", null, "[" + WRITE_1 + "]\n[" + STALE_READ + "]", "the end of the file");
    }

    @ParameterizedTest
    @ValueSource(strings = {":a", "\"a\"", "1.0", "nil"})
    void J9_aProcessThatIsNoNumberIsNotTakenForTheNemesis(String process) {
        refused(
                "register",
                null,
                WRITE_1 + event(process, "invoke", "read", "nil") + event(process, "ok", "read", "0"),
                "a number or :nemesis as :process");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "{:process :nemesis, :type :info, :f :start, :value nil}"})
    void J9_aHistoryWithoutOperationsIsNotValid(String text) {
        refused("register", null, text, "no client has called an operation");
    }

    @Test
    void J9_aLogLineThatCallsMustBeComplete() throws IOException {
        String log = "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n";
        assertThat(judge("register", null, log + "INFO  jepsen.util - :nemesis\t:info\t:start\tnil\n"))
                .isEqualTo(Validity.VALID);
        refused("register", null, log + "INFO  jepsen.util - p1\t:invoke\t:read\tnil\n", "line 3");
    }

    @Test
    void J10_anInitialStateIsUnderstoodOrRefused() throws IOException {
        String add5 = ok(1, "add", "5", "5");
        assertThat(judge("bounded-counter", "{:value 0 :max 1}", add5)).isEqualTo(Validity.INVALID);
        refused("bounded-counter", "{:value 0 :maximum 1}", add5, ":maximum");
        refused("limiter", "5", ok(1, "take", "1", "{:allowed true}"), ":burst");
        String acquire = ok(1, "acquire", "nil", "nil");
        assertThat(judge("mutex", ":held", acquire)).isEqualTo(Validity.INVALID);
        assertThat(judge("mutex", "held", acquire)).isEqualTo(Validity.INVALID);
        assertThat(judge("mutex", "free", acquire)).isEqualTo(Validity.VALID);
        refused("mutex", "taken", acquire, "free or held");
        refused("owner-mutex", "held", acquire, "begins in one state only");
        refused("counter", "nil", add5, "a number");
        refused("set", "1", ok(1, "add", "1", "1"), "a set");
        assertThat(judge("register", "nil", STALE_READ)).isEqualTo(Validity.INVALID);
        assertThat(judge("cas-register", "nil", ok(1, "cas", "[nil 1]", "[nil 1]")))
                .isEqualTo(Validity.VALID);
    }

    @Test
    void J11_anAnswerToAnotherOperationIsRefused() {
        refused(
                "register",
                null,
                WRITE_1 + event("1", "invoke", "write", "3") + event("1", "ok", "read", "0"),
                "an answer to :read");
    }

    @Test
    void J11_falseIsNotSuccess() {
        refused("cas-register", null, ok(0, "cas", "[0 1]", "false"), ":fail for what was refused");
        refused("fenced-mutex", null, ok(0, "acquire", "\"a\"", "false"), ":fail for what was refused");
    }

    @Test
    void J11_aSetReadTwiceTheSameElementIsWrong() throws IOException {
        String add = ok(0, "add", "1", "1");
        assertThat(judge("set", null, add + ok(1, "read", "nil", "[1]"))).isEqualTo(Validity.VALID);
        assertThat(judge("set", null, add + ok(1, "read", "nil", "[1 1 1]"))).isEqualTo(Validity.INVALID);
    }

    @Test
    void J12_aGrantWithoutATokenMayHaveAnyToken() throws IOException {
        String first = ok(0, "acquire", "\"a\"", "[\"a\" 5]") + ok(0, "release", "\"a\"", "\"a\"");
        assertThat(judge("fenced-mutex", null, first + ok(1, "acquire", "\"b\"", "nil")))
                .isEqualTo(Validity.VALID);
        assertThat(judge("fenced-mutex", null, first + ok(1, "acquire", "\"b\"", "[\"b\" 4]")))
                .isEqualTo(Validity.INVALID);
        refused("fenced-mutex", null, first + ok(1, "acquire", "\"b\"", "{:fence 9}"), "[owner token]");
    }

    @Test
    void aReadOfNothingFitsAnyValueUnlessNilMeansAbsent() throws IOException {
        String lost = WRITE_1 + ok(1, "read", "nil", "nil");
        assertThat(judge("register", null, lost)).isEqualTo(Validity.VALID);
        Interpretation strict = Interpretation.builder(HistoryFile.load(new StringReader(lost)), "register")
                .nilIsAbsent(true)
                .build();
        assertThat(strict.judge(SearchBudget.of(1_000_000)).validity()).isEqualTo(Validity.INVALID);
    }
}
