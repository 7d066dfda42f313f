package io.concordat.node.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.internal.launch.NodeMain.LogRotation;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process writes to its log while the log is rotated. */
@Tag("slow")
class LogRotationTest {
    @TempDir
    Path home;

    @Test
    void F39_aLogThatHasGrownTooLargeStartsAnewUnderTheSameDescriptor() throws Exception {
        Path log = home.resolve("node.log");
        try (OutputStream out = Files.newOutputStream(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            out.write("old\n".getBytes());
            LogRotation.rotate(log, 4);
            assertThat(log).hasContent("old\n");
            LogRotation.rotate(log, 3);
            out.write("new\n".getBytes());
        }
        assertThat(log).hasContent("new\n");
        assertThat(home.resolve("node.log.1")).hasContent("old\n");
    }
}
