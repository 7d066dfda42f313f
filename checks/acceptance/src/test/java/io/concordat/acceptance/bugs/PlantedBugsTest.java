package io.concordat.acceptance.bugs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows on a tiny project that the runner does not report every bug as caught. */
@Tag("nightly")
class PlantedBugsTest {
    @TempDir
    Path root;

    @Test
    void onlyATestThatTheBugBreaksCatchesIt() throws IOException, InterruptedException {
        String source =
                write("src/main/java/Quorum.java", "class Quorum { static int of(int n) { return n / 2 + 1; } }");
        String test = write(
                "src/test/java/QuorumTest.java",
                """
                class QuorumTest {
                    @org.junit.jupiter.api.Test void sound() { assert Quorum.of(4) == 3; }
                    @org.junit.jupiter.api.Test void broken() { assert false; }
                    void neverRun() {}
                }
                """);
        write("target/tests-classpath", System.getProperty("java.class.path"));
        String classes = root.resolve("votes/target/classes").toString();
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", classes, source, test))
                .isZero();
        write(
                "src/test/bugs/quorums.bugs",
                bug("V1", "broken", "")
                        + bug("V2", "neverRun", "")
                        + bug("V3", "sound", "")
                        + bug("V4", "sound", "+ 2 - 1")
                        + bug("V5", "sound", "+"));

        Checkout checkout = new Checkout(root);
        Map<String, Verdict> verdicts = PlantedBugs.run(checkout, checkout.bugs(), root.resolve("out"));

        assertThat(verdicts)
                .containsEntry("V1", new Verdict(false, "QuorumTest.broken does not pass even without the bug"))
                .containsEntry("V2", new Verdict(false, "QuorumTest.neverRun does not pass even without the bug"))
                .containsEntry("V3", new Verdict(true, "QuorumTest.sound fails"))
                .containsEntry("V4", new Verdict(false, "its tests pass"));
        assertThat(verdicts.get("V5").caught()).isFalse();
        assertThat(verdicts.get("V5").reason()).startsWith("does not compile");
        assertThatThrownBy(() -> checkout.test("QuorumTest.renamed")).hasMessageContaining("there is no test");
    }

    private static String bug(String id, String test, String replacement) {
        return String.join(
                "\n",
                "bug " + id + ": The quorum differs.",
                "test: QuorumTest." + test,
                "--- Quorum.java",
                "<<<",
                "+ 1",
                "===",
                replacement,
                ">>>\n");
    }

    private String write(String path, String text) throws IOException {
        Path file = root.resolve("votes").resolve(path);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text).toString();
    }
}
