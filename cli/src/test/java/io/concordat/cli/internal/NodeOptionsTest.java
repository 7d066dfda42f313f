package io.concordat.cli.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.files.NodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeOptionsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "jvm = { heap = '2GiB' }",
                "jvm.heap = '2 gib'",
                "jvm.heap = 2147483648",
                "'jvm.heap' = '2g'",
                "[jvm] # memory\nheap = \"2GiB\""
            })
    void theLauncherGetsTheHeapThatTheNodeReads(String setting, @TempDir Path home) throws IOException {
        Files.writeString(home.resolve(NodeFile.NAME), "node = 1\n" + setting);
        assertThat(NodeOptions.of("node", "-o", "json", home.toString())).contains("-Xmx2147483648");
    }

    @Test
    void aNodeThatFormsHasItsHeapBeforeItHasAFile(@TempDir Path empty) {
        assertThat(NodeOptions.of("node", "--self", "a", empty.toString())).contains("-Xmx" + (512 << 20));
        assertThat(NodeOptions.of("node", empty.toString(), "--self=a", "--set", "jvm.heap=256MiB"))
                .contains("-Xmx" + (256 << 20));
    }
}
