package io.concordat.acceptance.gates;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.internal.launch.NodeProcesses.NodeMemory;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** A node runs alike, whether a command started its process or {@code bin/concordat node} did. */
class NodeFlagsTest {
    @Test
    void theScriptSetsTheEnvironmentOfANode() throws IOException {
        String script = Files.readString(SourceTree.root().resolve("bin/concordat"));
        assertThat(NodeMemory.environment()).isNotEmpty().allSatisfy((name, value) -> assertThat(script)
                .contains("${" + name + ":-" + value + "}"));
    }
}
