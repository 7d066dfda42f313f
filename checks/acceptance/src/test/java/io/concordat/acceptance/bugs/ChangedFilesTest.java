package io.concordat.acceptance.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangedFilesTest {
    private static final String QUORUM = "votes/src/main/java/a/Quorum.java";
    private static final String NAMESAKE = "other/src/main/java/b/Quorum.java";
    private static final String TERM_TEST = "other/src/test/java/b/TermTest.java";
    private static final String BUGS = "votes/src/test/bugs/votes.bugs";

    @TempDir
    Path root;

    @BeforeEach
    void writeProject() throws IOException {
        write(QUORUM, "");
        write(NAMESAKE, "");
        write("votes/src/main/java/a/Term.java", "");
        write("votes/src/test/java/a/QuorumTest.java", "void holds() {}");
        write(TERM_TEST, "void holds() {}");
        write(BUGS, bug("V1", "Quorum") + bug("V2", "Term"));
    }

    @Test
    void aBugIsSelectedByItsSourceItsTestOrItsOwnFile() throws IOException {
        assertThat(selectedBy(QUORUM)).containsExactly("V1");
        assertThat(selectedBy(TERM_TEST)).containsExactly("V2");
        assertThat(selectedBy(BUGS)).containsExactly("V1", "V2");
        assertThat(selectedBy(BUGS, QUORUM)).containsExactly("V1", "V2");
    }

    @Test
    void unrelatedAndDeletedFilesSelectNothing() throws IOException {
        assertThat(selectedBy(NAMESAKE, "votes/src/main/java/a/Deleted.java")).isEmpty();
        assertThat(selectedBy()).isEmpty();
    }

    private List<String> selectedBy(String... changed) throws IOException {
        return new Checkout(root)
                .bugsConcerning(List.of(changed)).stream().map(Bug::id).toList();
    }

    private static String bug(String id, String type) {
        return "bug " + id + ": It differs.\ntest: " + type + "Test.holds\n--- " + type
                + ".java\n<<<\n1\n===\n2\n>>>\n";
    }

    private void write(String path, String text) throws IOException {
        Path file = root.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
