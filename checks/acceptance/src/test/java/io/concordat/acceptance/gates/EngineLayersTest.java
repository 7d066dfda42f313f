package io.concordat.acceptance.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The subjects of the engine are layers: each imports only those before it in the table of its README. */
class EngineLayersTest {
    /** The name of the layer that {@code HostSetup} forms, which stands outside {@code internal}. */
    private static final String SETUP = "HostSetup";

    private static final Pattern ROW = Pattern.compile("(?m)^\\| \\*\\*`(\\w+)`\\*\\*");
    private static final Pattern USE =
            Pattern.compile("io\\.concordat\\.engine\\.(?:internal\\.(\\w+)|(" + SETUP + "))");
    private static final Pattern COMMENT = Pattern.compile("(?s)/\\*\\*.*?\\*/");

    private final Path engine = SourceTree.root().resolve("engine");
    private final List<String> layers = ROW.matcher(SourceTree.read(engine.resolve("README.md")))
            .results()
            .map(row -> row.group(1))
            .toList();

    @Test
    void importsPointDown() {
        List<Path> files = SourceTree.files(engine.resolve("src/main/java/io"), ".java");
        assertThat(files).hasSizeGreaterThan(300).allSatisfy(file -> assertThat(usesAbove(SourceTree.read(file)))
                .as(file.toString())
                .isEmpty());
    }

    @Test
    void anImportOfAHigherOrUnknownLayerIsFound() {
        assertThat(
                        usesAbove(
                                """
                        package io.concordat.engine.internal.state.store;
                        import io.concordat.engine.internal.log.disk.Disk;
                        import io.concordat.engine.internal.replica.Replica;
                        import io.concordat.engine.internal.unlisted.Part;
                        import io.concordat.engine.HostSetup;
                        """))
                .containsExactly("replica", "unlisted", SETUP);
    }

    private List<String> usesAbove(String source) {
        String code = COMMENT.matcher(source).replaceAll("");
        List<String> named = USE.matcher(code)
                .results()
                .map(use -> use.group(1) == null ? SETUP : use.group(1))
                .toList();
        int own = layers.indexOf(code.contains("package io.concordat.engine.internal.") ? named.get(0) : SETUP);
        return named.stream()
                .filter(layer -> !layers.contains(layer) || layers.indexOf(layer) > own)
                .toList();
    }
}
