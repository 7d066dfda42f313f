package io.concordat.cli.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import javax.tools.ToolProvider;

/** Jars of state machines whose classes are not on the class path of the tests. */
final class MachineJars {
    private static final String SOURCE =
            """
            package till;
            import io.concordat.api.*;
            import io.concordat.records.*;
            public class Till extends RecordMachine<Till.Request> {
                public static class Provider implements ServiceProvider {
                    public String name() { return "till"; }
                    public StateMachine create(io.concordat.config.Limits limits) { return new Till(); }
                }
                public sealed interface Request {}
                public record Add(long amount) implements Request, Command.Returning<Long> {}
                public record Greet() implements Request, Query.Returning<String> {}
                @Since("2") public record Two() implements Request, Query.Returning<Long> {}
                public Till() { super(RecordCodec.calls(Request.class)); }
                @Override protected void open(KeyedState state, Handlers on) {
                    var sums = new StateMap<>(state, "sums", RecordCodec.of(Long.class));
                    on.command(Add.class, (add, context) -> {
                        long sum = sums.getOrDefault("sum", 0L) + add.amount();
                        sums.put("sum", sum);
                        return sum;
                    });
                    on.query(Greet.class, (greet, context) -> new Late().toString());
                }
            }
            class Late { @Override public String toString() { return "hello"; } }
            class TillV2 extends Till {
                @Override public String version() { return "2"; }
                @Override protected void open(KeyedState state, Handlers on) {
                    super.open(state, on);
                    on.query(Two.class, (two, context) -> 2L);
                }
            }
            abstract class Partial extends Till {}
            class Needy extends Till { Needy(int size) {} }
            class Throwing extends Till { Throwing() { throw new IllegalStateException("no database"); } }
            class Static extends Till { static final int SIZE = Integer.parseInt("large"); }
            class Closed extends Till {
                @Override protected void open(KeyedState state, Handlers on) {
                    throw new IllegalStateException("closed today");
                }
            }
            """;

    /** By the name of the entry. */
    private final SortedMap<String, byte[]> classes = new TreeMap<>();

    MachineJars(Path scratch) throws IOException {
        String source = Files.writeString(scratch.resolve("Till.java"), SOURCE).toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", scratch.toString(), source))
                .isZero();
        for (Path file : Volume.list(scratch.resolve("till"))) {
            classes.put("till/" + file.getFileName(), Files.readAllBytes(file));
        }
    }

    /** A copy that the caller may change. */
    SortedMap<String, byte[]> entries() {
        return new TreeMap<>(classes);
    }

    /** As {@link #entries}, after an edit of the class {@code Late}. */
    SortedMap<String, byte[]> withAnotherGreeting() {
        SortedMap<String, byte[]> entries = entries();
        String late = new String(classes.get("till/Late.class"), ISO_8859_1);
        entries.put("till/Late.class", late.replace("hello", "jello").getBytes(ISO_8859_1));
        return entries;
    }

    /** Overwrites the file in place, as {@code cp} does. */
    static Path write(Path jar, Map<String, byte[]> entries) throws IOException {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.setLevel(0);
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                out.putNextEntry(new JarEntry(entry.getKey()));
                out.write(entry.getValue());
            }
        }
        return jar;
    }
}
