package io.concordat.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchDirectoryTest {
    @Test
    void whatAKillHasLeftIsDeletedButNothingThatIsInUse(@TempDir Path temporary) throws IOException {
        try (ScratchDirectory running = new ScratchDirectory(temporary);
                ScratchDirectory next = new ScratchDirectory(temporary)) {
            assertThat(temporary).isEmptyDirectory();
            Path used = Files.createDirectory(running.directory());
            Path left = Files.createDirectories(temporary.resolve("concordat-inspect-1/stores"));
            Files.createFile(left.resolveSibling("LOCK"));

            next.directory();

            assertThat(left).doesNotExist();
            assertThat(used).exists();
        }
        assertThat(temporary).isEmptyDirectory();
    }
}
