package io.concordat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputDirectoryTest {
    private final Path home;

    OutputDirectoryTest(@TempDir Path home) {
        this.home = home;
    }

    private static Path fillUntilTheDiskIsFull(Path directory) throws IOException {
        return OutputDirectory.fill(directory, () -> {
            Files.createFile(Files.createDirectories(directory.resolve("node-1/data/log"))
                    .resolve("file"));
            Files.createFile(directory.resolve("admin.toml"));
            throw new IOException("No space left on device");
        });
    }

    @Test
    void aFailureRemovesTheDirectoryAndTheParentsThatWereCreatedForIt() {
        Path directory = home.resolve("a/b/c");
        assertThatThrownBy(() -> fillUntilTheDiskIsFull(directory))
                .hasMessage("cannot write " + directory + ": No space left on device");
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void aFailureLeavesWhatWasThere() throws IOException {
        Path mounted = Files.createDirectories(home.resolve("node-1/data/lost+found"));
        Path hidden = Files.createFile(home.resolve(".hidden"));

        assertThatThrownBy(() -> fillUntilTheDiskIsFull(home)).isInstanceOf(IOException.class);

        assertThat(home.toFile().list()).containsExactlyInAnyOrder("node-1", ".hidden");
        assertThat(home.resolve("node-1/data").toFile().list()).containsExactly("lost+found");
        assertThat(mounted).isDirectory();
        assertThat(hidden).exists();
    }

    @Test
    void aLinkThatLeadsNowhereGetsItsTarget() throws IOException {
        Path link = Files.createSymbolicLink(home.resolve("link"), Path.of("volume/cluster"));
        assertThat(OutputDirectory.location(link.resolve("c"))).isEqualTo(home.resolve("volume/cluster/c"));

        OutputDirectory.fill(link, () -> Files.createFile(link.resolve("file")));

        assertThat(link).isSymbolicLink();
        assertThat(home.resolve("volume/cluster").toFile().list()).containsExactly("file");
    }

    @Test
    void aSecondCommandIsRefusedAndRemovesNothing() throws IOException {
        Path directory = home.resolve("c");
        OutputDirectory.fill(directory, () -> {
            Path file = Files.createFile(directory.resolve("file"));
            assertThatThrownBy(() -> OutputDirectory.create(directory)).hasMessageContaining("another command");
            return file;
        });
        assertThat(directory.toFile().list()).containsExactly("file");
    }
}
