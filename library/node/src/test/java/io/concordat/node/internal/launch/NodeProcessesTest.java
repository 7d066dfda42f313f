package io.concordat.node.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.ClusterInit;
import io.concordat.node.Eventually;
import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class NodeProcessesTest {
    @TempDir
    private Path temporary;

    private final List<Process> rivals = new ArrayList<>();

    @AfterEach
    void killRivals() {
        rivals.forEach(rival -> rival.destroyForcibly().onExit().join());
    }

    @Test
    void aNodeThatAnotherCommandStartsAtTheSameTimeCountsAsRunning() throws Exception {
        Path cluster = temporary.resolve("c");
        new ClusterInit(cluster, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of(), false).write();
        NodeProcesses processes = new NodeProcesses(
                cluster, System.getProperty("java.class.path"), (node, process) -> startRival(process));

        assertThat(processes.startAll(Duration.ofMinutes(1))).isEmpty();
        assertThat(processes.process(1)).contains(rivals.get(0).toHandle());
    }

    @Test
    void aStopAllowsTheSaveTimeoutOfTheNodeOrElseTheDefault() throws Exception {
        Path cluster = temporary.resolve("c");
        new ClusterInit(cluster, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of(), false).write();
        NodeProcesses processes = new NodeProcesses(cluster);
        Path file = processes.home(1).resolve("node.toml");

        Files.writeString(file, "node = 1\nreplay.save-timeout = \"600s\"\n");
        assertThat(processes.saving(1, 0)).isEqualTo(Duration.ofMinutes(10));

        Files.writeString(file, "node = ");
        assertThat(processes.saving(1, Long.MAX_VALUE)).isEqualTo(Duration.ofMinutes(1));
    }

    /** Runs the same command, and returns when that process holds the directory. */
    private void startRival(ProcessBuilder process) {
        try {
            rivals.add(new ProcessBuilder(process.command())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Eventually.eventually(
                "the rival has the lock",
                () -> NodeProcesses.isInUse(process.directory().toPath()));
    }
}
