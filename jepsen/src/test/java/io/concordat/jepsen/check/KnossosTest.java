package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.Knossos.KnossosMissingException;
import io.concordat.jepsen.check.Knossos.NotExpressibleException;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.model.internal.CollectionModels.QueueOrStack;
import io.concordat.jepsen.model.internal.Counter;
import io.concordat.jepsen.model.internal.RegisterModels.MultiRegister;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The way to Clojure and back, with Clojure itself and a stand-in for Knossos. */
@Tag("slow")
class KnossosTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private static Knossos knossos;

    @BeforeAll
    static void load() {
        knossos = new Knossos(CLASS_PATH);
    }

    @AfterAll
    static void close() {
        knossos.close();
    }

    @ParameterizedTest
    @CsvSource({"1, VALID", "99, INVALID", "77, UNKNOWN"})
    void verdictsComeBack(long read, Validity expected) throws IOException {
        assertThat(knossos.judge(new Register(0L, true), history(read), expected == Validity.UNKNOWN ? 200 : 60_000))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, VALID", "1, 99, INVALID", "99, 77, INVALID", "1, 77, UNKNOWN", "77, 99, UNKNOWN"})
    void everyObjectIsJudgedByItself(long first, long second, Validity expected) throws IOException {
        History registers = HistoryFile.read(new StringReader(
                """
                {:process 0, :type :invoke, :f :read, :key 1, :value nil}
                {:process 1, :type :invoke, :f :read, :key 2, :value nil}
                {:process 0, :type :ok, :f :read, :key 1, :value %d}
                {:process 1, :type :ok, :f :read, :key 2, :value %d}
                """
                        .formatted(first, second)));
        assertThat(knossos.judge(new Register(0L, true), registers, expected == Validity.UNKNOWN ? 200 : 60_000))
                .isEqualTo(expected);
    }

    @Test
    void historiesAreWrittenAsKnossosReadsThem() throws IOException {
        assertThat(Knossos.events(new Register(0L, true), history(1)))
                .startsWith("[{:index 0")
                .contains(":type :ok, :process 1, :f :read, :value 1", ":value [\"a\" nil :k]");
        assertThat(Knossos.model(new Register(0L, true), List.of())).isEqualTo("(knossos.model/cas-register 0)");
    }

    @Test
    void queuesAreSpelledAsKnossosDoes() throws IOException {
        QueueOrStack queue = new QueueOrStack(true);
        assertThat(Knossos.events(queue, queue("1")))
                .contains(":type :ok, :process 1, :f :enqueue, :value 1")
                .contains(":type :ok, :process 2, :f :dequeue, :value 1");
        History empty = queue("empty");
        assertThatThrownBy(() -> Knossos.events(queue, empty))
                .isInstanceOf(NotExpressibleException.class)
                .hasMessageContaining("empty");
    }

    @Test
    void nilIsTranslatedAndAProcessEndsWithAnUnknownOutcome() throws IOException {
        History history = HistoryFile.read(
                new StringReader("0 :invoke :write nil\n0 :info :write nil\n0 :invoke :cas [nil 1]\n0 :ok :cas true"));
        assertThat(Knossos.events(new Register(0L, true), history))
                .contains(":process 0, :f :write, :value :absent", ":ok, :process 1, :f :cas, :value [:absent 1]");
    }

    @Test
    void transactionsGetLongNamesAndAnInitialValueForEveryKey() throws IOException {
        History history = HistoryFile.read(new StringReader("0 :invoke :txn [[:w :z 1] [:r 5 nil]]"));
        MultiRegister model = new MultiRegister(Map.of(5L, 2L), 0L);
        assertThat(Knossos.events(model, history)).contains("[[:write :z 1] [:read 5 nil]]");
        assertThat(Knossos.model(model, history.operations())).endsWith("{:z 0, 5 2})");
    }

    @Test
    void aViolationNamesItsOperation() throws IOException {
        assertThat(knossos.analyze(new Register(0L, true), history(99), 60_000)
                        .decisive()
                        .verdict())
                .isEqualTo(new Verdict.Invalid(history(99).operations().get(2), "can't read 99", "knossos"));
    }

    @Test
    void aMissingLibraryIsNamed(@TempDir Path first) throws IOException {
        Path source = Files.createDirectory(first.resolve("knossos")).resolve("linear.clj");
        Files.writeString(source, "(ns knossos.linear (:require lost.library))");
        assertThatThrownBy(() -> new Knossos(first + File.pathSeparator + CLASS_PATH))
                .hasMessageContaining("lost/library");
    }

    @Test
    void numbersThatClojureComparesDifferentlyCannotCauseAContradiction() throws IOException {
        History zero = HistoryFile.read(new StringReader("0 :invoke :write -0.0\n0 :ok :write -0.0"));
        assertThat(zero.operations().get(0).argument()).isEqualTo(0.0);
        History nan = HistoryFile.read(new StringReader("0 :invoke :write [##NaN]"));
        assertThatThrownBy(() -> Knossos.events(new Register(0L, true), nan)).hasMessageContaining("NaN");
    }

    private static History queue(String removed) throws IOException {
        return HistoryFile.read(
                new StringReader("[1] call add(1)\n[1] return\n[2] call remove\n[2] return " + removed + "\n"));
    }

    @Test
    void aMissingModelOrRuntimeIsSaid() {
        assertThatThrownBy(() -> Knossos.requireModel(Counter.from(0)))
                .isInstanceOf(NotExpressibleException.class)
                .hasMessageContaining("no model");
        assertThatThrownBy(() -> new Knossos("nowhere.jar"))
                .isInstanceOf(KnossosMissingException.class)
                .hasMessageContaining("no Clojure");
    }

    private static History history(long read) throws IOException {
        return HistoryFile.read(new StringReader(
                """
                {:process 0, :type :invoke, :f :write, :value 1}
                {:process 0, :type :ok, :f :write, :value 1}
                {:process 2, :type :invoke, :f :write, :value ["a" nil :k]}
                {:process 1, :type :invoke, :f :read, :value nil}
                {:process 1, :type :ok, :f :read, :value %d}
                """
                        .formatted(read)));
    }
}
