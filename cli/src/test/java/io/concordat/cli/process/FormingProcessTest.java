package io.concordat.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.net.internal.keys.SecretFile;
import io.concordat.node.internal.process.PortAllocator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and commands that have only a list of peers and a secret. */
@Tag("process")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FormingProcessTest {
    @TempDir
    Path home;

    private final List<Process> nodes = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (Process node : nodes) {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void optionsAndTheEnvironmentFormOneClusterThatCommandsFind() throws Exception {
        SecretFile.create(home.resolve("secret"), "0123456789abcdef0123456789abcdef\n");
        SecretFile.create(home.resolve("other"), "fedcba9876543210fedcba9876543210\n");
        int port = PortAllocator.freeRun(20);
        String peers = "a=127.0.0.1:" + port + ",b=127.0.0.1:" + (port + 10);
        String exported =
                "export XDG_STATE_HOME=$PWD/state CONCORDAT_SECRET_FILE=secret CONCORDAT_PEERS=" + peers + "; ";
        String program = " exec '" + Shell.PROGRAM + "' ";
        Shell shell = new Shell(home);
        nodes.add(shell.begin(program + "node a --peers " + peers + " --self a --secret secret --set jvm.heap=256MiB"));
        nodes.add(shell.begin(exported + "CONCORDAT_SELF=b CONCORDAT_SETTINGS=jvm.heap=256MiB" + program + "node b"));
        for (int i = 0; i < 2; i++) {
            assertThat(nodes.get(i).inputReader(UTF_8).readLine()).startsWith("ready node=" + (i + 1));
        }

        String add = "counter add hits --timeout 60s -o json";
        assertThat(shell.run(exported + program + add).exits(0).out()).contains("\"value\":1");
        assertThat(shell.run(exported + program + "backup saved --timeout 60s")
                        .exits(0)
                        .out())
                .startsWith("wrote saved");
        assertThat(shell.run(exported + "CONCORDAT_SECRET_FILE=other" + program + add)
                        .exits(8)
                        .err())
                .contains("the secrets differ");
        assertThat(shell.run(exported + program + "client add --role admin --timeout 60s")
                        .exits(2)
                        .err())
                .contains("--out DIR");
        assertThat(shell.inProcess("node ./c --peers " + peers + " --self c --secret ./secret")
                        .exits(2)
                        .err())
                .contains("c=HOST:PORT to join");
    }
}
