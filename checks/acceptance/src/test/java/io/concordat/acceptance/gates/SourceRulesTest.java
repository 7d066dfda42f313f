package io.concordat.acceptance.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Two rules of the design that the compiler cannot check. */
class SourceRulesTest {
    private static final Pattern TEST_OF_A_NAME =
            Pattern.compile("(equals(IgnoreCase)?\\(|case )\"(raft|pbft)\"|\"(raft|pbft)\"\\)?\\.(equals|contains)");

    private final Path root = SourceTree.root();

    @Test
    void everyTypeInThePackageThatUsersBrowseIsPublic() {
        Path api = root.resolve("consensus-core/src/main/java/io/concordat/api");
        assertThat(SourceTree.files(api, ".java"))
                .filteredOn(file -> file.getParent().equals(api) && !file.endsWith("package-info.java"))
                .hasSizeGreaterThan(40)
                .allSatisfy(file -> assertThat(SourceTree.read(file)).containsPattern("(?m)^public "));
    }

    /** A property of a protocol belongs to its factory, or to {@code ProtocolTraits} where only the name is known. */
    @Test
    void noClassTestsTheNameOfAProtocol() {
        assertThat("if (name.equals(\"pbft\"))").containsPattern(TEST_OF_A_NAME);
        assertThat(SourceTree.files(root, ".java"))
                .filteredOn(file -> file.toString().contains("/src/main/") && !file.startsWith(root.resolve("checks")))
                .filteredOn(
                        file -> TEST_OF_A_NAME.matcher(SourceTree.read(file)).find())
                .isEmpty();
    }
}
