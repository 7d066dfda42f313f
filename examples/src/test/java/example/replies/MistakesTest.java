package example.replies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.TypedStateMachine;
import io.concordat.engine.internal.execution.diagnosis.RecordFormats;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.TreeState;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each case makes one mistake in the source of a correct machine, and states where the mistake is caught. */
@NullMarked
@Tag("slow")
class MistakesTest {
    private static final String SOURCE =
            """
            import io.concordat.api.*;
            import io.concordat.records.*;
            import java.util.*;

            sealed interface Reply {}
            record Added(long number) implements Reply {}
            record Size(long jobs) implements Reply {}
            record Foreign() implements Query.Returning<Size> {}

            sealed interface Request {}
            record Add() implements Request, Command.Returning<Added> {}
            record Count() implements Request, Query.Returning<Size> {}
            record Peek() implements Request, Query.Returning<Long> {}
            @Since("2") record Clear() implements Request, Command.Returning<Void> {}

            class Jobs extends RecordMachine<Request> {
                Jobs() { super(RecordCodec.calls(Request.class)); }

                protected void open(KeyedState state, Handlers on) {
                    on.command(Add.class, (add, context) -> new Added(1));
                    on.query(Count.class, (count, context) -> new Size(1));
                    on.query(Peek.class, (peek, context) -> null);
                }

                public void expire(Expiry due) { publish(due, new Add(), new Added(2)); }

                static Added add(TypedGroup<Request, Object> jobs) { return jobs.call(new Add()).join(); }
            }

            public class Machines implements java.util.function.Supplier<Object> {
                public Object get() { return new Jobs(); }
            }
            """;

    @TempDir
    Path home;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            new Added(1)    | new Size(1)
            new Added(2)    | new Size(2)
            static Added    | static Size
            on.command      | on.query
            on.command      | on.voidCommand
            jobs.call       | jobs.query
            call(new Add()) | callStale(new Add(), 0)
            """)
    void aWrongReplyOrKindDoesNotCompile(String right, String wrong) throws IOException {
        assertThat(compileErrors(SOURCE.replace(right, wrong)))
                .containsAnyOf("compiler.err.prob.found.req", "compiler.err.cant.apply.symbol");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            on.query(Count            | //                            | version 1 has no handler for [query Count]
            @Since("2")               | ''                            | version 1 has no handler for [command Clear]
            Peek.class                | Count.class                   | Count has two handlers
            Count.class               | Foreign.class                 | Foreign is not among
            sealed interface Request  | interface Request             | sealed interface
            , Command.Returning<Void> | ''                            | Clear must implement exactly one
            <Void>                    | <Void>, Query.Returning<Void> | Clear must implement exactly one
            <Void>                    | ''                            | Clear must name the whole type
            <Void>                    | <List>                        | Clear must name the whole type
            <Void>                    | <List<Runnable>>              | the reply to the command Clear
            calls(Request             | pair(Request.class, Reply     | but the codec writes only Reply
            """)
    void aMissingOrWrongDeclarationFailsAtTheStart(String right, String wrong, String message) {
        assertThatThrownBy(() -> openAndCompareFormats(SOURCE.replace(right, wrong), List.of()))
                .isInstanceOf(RuntimeException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            <Long>                 | <String>        | query Peek
            long jobs              | long length     | query Count
            sealed interface Reply | interface Reply | command Add
            """)
    void aChangedReplyDiffersFromTheRecordedFormats(String before, String after, String request) throws Exception {
        List<String> recorded = openAndCompareFormats(SOURCE, List.of());

        assertThatThrownBy(() -> openAndCompareFormats(SOURCE.replace(before, after), recorded))
                .hasMessageContainingAll("version 1 have changed", request);
    }

    private List<String> openAndCompareFormats(String source, List<String> recorded) throws Exception {
        assertThat(compileErrors(source)).doesNotContain("compiler.err");
        try (var loader =
                new URLClassLoader(new URL[] {home.toUri().toURL()}, getClass().getClassLoader())) {
            var machines =
                    (Supplier<?>) loader.loadClass("Machines").getConstructor().newInstance();
            var machine = (TypedStateMachine<?, ?>) machines.get();
            machine.open(new MerkleState(TreeState.EMPTY));
            RecordFormats formats = new RecordFormats();
            formats.opened(machine, List.of());
            return formats.compare(recorded, TypedStateMachine.codecsOf(machine));
        }
    }

    private String compileErrors(String source) throws IOException {
        Path file = Files.writeString(home.resolve("Machines.java"), source);
        List<String> options = List.of("-proc:none", "-XDrawDiagnostics", "-cp", System.getProperty("java.class.path"));
        StringWriter errors = new StringWriter();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            compiler.getTask(errors, files, null, options, null, files.getJavaFileObjects(file))
                    .call();
        }
        return errors.toString();
    }
}
