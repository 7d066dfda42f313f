package io.concordat.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.gates.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The stored list describes a release and never changes. If this test fails, add and deprecate instead. */
class ReleasedApiTest {
    @Test
    void everyReleasedSignatureStillExists() throws IOException {
        String stored = Files.readString(Path.of("src/test/resources/released/067ddcb0/api.txt"));
        Map<String, Set<String>> modules = ExportedApi.modules(SourceTree.root());
        List<String> breaks = new ArrayList<>();
        for (String block : stored.split("\n(?=\\S)", -1)) {
            List<String> lines = block.lines().map(String::strip).toList();
            String name = lines.get(0);
            List<String> released = lines.subList(1, lines.size());
            if (name.startsWith("module ")) {
                assertThat(modules.get(name)).as(name).containsAll(released);
                continue;
            }
            try {
                Signatures.breaks(released, ExportedApi.load(name)).forEach(why -> breaks.add(name + ": " + why));
            } catch (ClassNotFoundException e) {
                breaks.add(name + ": removed");
            }
        }
        assertThat(stored).contains("\nio.concordat.api.StateMachine");
        assertThat(breaks).isEmpty();
    }

    @Test
    void defaultMethodsAndMovesToASupertypeAreCompatible() {
        assertThat(breaks(Reader.class, WithDefault.class)).isEmpty();
    }

    @Test
    void removedChangedAndNewAbstractMethodsAreBreaks() {
        assertThat(breaks(WithDefault.class, Reader.class)).contains("removed or changed: int size()");
        assertThat(breaks(Reader.class, WithException.class)).contains("removed or changed: abstract int read()");
        assertThat(breaks(Reader.class, WithAbstract.class))
                .containsExactly("existing implementations lack: abstract void run()");
    }

    @Test
    void newConstantsComponentsAndCasesAreBreaks() {
        assertThat(breaks(One.class, Two.class)).contains("removed or changed: constants A");
        assertThat(breaks(Single.class, Pair.class)).contains("removed or changed: components (a)");
        assertThat(breaks(Narrow.class, Wide.class)).singleElement().asString().contains("permits");
    }

    private static List<String> breaks(Class<?> before, Class<?> after) {
        return Signatures.breaks(Signatures.of(before), after);
    }

    public interface Reader {
        int read();
    }

    public interface WithDefault extends Reader {
        default int size() {
            return 0;
        }
    }

    public interface WithAbstract extends Reader, Runnable {}

    public interface WithException {
        int read() throws IOException;
    }

    public enum One {
        A
    }

    public enum Two {
        A,
        B
    }

    public sealed interface Narrow {}

    public sealed interface Wide {}

    public record Single(int a) implements Narrow, Wide {}

    public record Pair(int a, int b) implements Wide {}
}
