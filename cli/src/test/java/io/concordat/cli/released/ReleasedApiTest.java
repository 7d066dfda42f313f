package io.concordat.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.gates.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** The stored list holds the API of all releases since 0.2. If this test fails, add and deprecate instead. */
class ReleasedApiTest {
    private static final String MODULE = "module ";

    @Test
    void everyReleasedSignatureStillExists() throws IOException {
        Map<String, List<String>> types = stored(name -> !name.startsWith(MODULE));
        List<String> breaks = new ArrayList<>();
        types.forEach((name, released) -> {
            try {
                Signatures.breaks(released, ExportedApi.load(name)).forEach(why -> breaks.add(name + ": " + why));
            } catch (ClassNotFoundException e) {
                breaks.add(name + ": removed");
            }
        });
        assertThat(types).containsKey("io.concordat.api.StateMachine");
        assertThat(breaks).isEmpty();
    }

    @Test
    void everyReleasedModuleStillExportsItsPackages() throws IOException {
        Map<String, Set<String>> modules = ExportedApi.modules(SourceTree.root());

        assertThat(stored(name -> name.startsWith(MODULE)))
                .isNotEmpty()
                .allSatisfy((name, released) ->
                        assertThat(modules.get(name)).as(name).containsAll(released));
    }

    /** The lines of each chosen module or type, by its name. */
    private static Map<String, List<String>> stored(Predicate<String> chosen) throws IOException {
        Map<String, List<String>> blocks = new TreeMap<>();
        for (String block : Files.readString(Sample.STORED.resolve("api.txt")).split("\n(?=\\S)", -1)) {
            List<String> lines = block.lines().map(String::strip).toList();
            if (chosen.test(lines.get(0))) {
                blocks.put(lines.get(0), lines.subList(1, lines.size()));
            }
        }
        return blocks;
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
