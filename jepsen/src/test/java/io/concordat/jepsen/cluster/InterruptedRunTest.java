package io.concordat.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.internal.process.PortAllocator;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class InterruptedRunTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @Test
    @Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aNodeThatIsStillStartingEndsWithItsRun(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process run = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        CLASS_PATH,
                        getClass().getName(),
                        pipe.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader node = Files.newBufferedReader(pipe)) {
            assertThat(node.readLine()).isEqualTo("starting");

            run.destroy();

            assertThat(node.readLine())
                    .as("what the node says after the end of its run")
                    .isNull();
        } finally {
            run.destroyForcibly().waitFor();
        }
    }

    /** Starts a node that never gets as far as locking its directory, and that holds the pipe {@code args[0]} open. */
    public static void main(String[] args) throws Exception {
        TestedCluster.Layout layout = new TestedCluster.Layout(
                "raft",
                1,
                PortAllocator.freeRun(20),
                0,
                1,
                CLASS_PATH,
                Map.of(),
                TestedCluster.Addresses.LOOPBACK,
                LinkConditions.GOOD);
        String slowNode = "exec > \"$0\"; echo starting; for i in $(seq 60); do sleep 1; done; echo alive";
        TestedCluster.make(
                        Path.of(args[0]).resolveSibling("cluster"),
                        layout,
                        (node, process) -> process.command("/bin/sh", "-c", slowNode, args[0]),
                        null)
                .processes()
                .startAll(Duration.ofMinutes(1));
    }
}
