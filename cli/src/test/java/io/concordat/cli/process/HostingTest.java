package io.concordat.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.ServiceProvider;
import io.concordat.cli.Ran;
import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node processes host machines from a jar, through the procedures of docs/use/hosting.md. */
@Tag("process")
class HostingTest {
    private static final String CODE = " --classpath ./till.jar --machine till=till.Till";
    private static final String BOTH = CODE + " --machine till=till.TillV2";
    private static MachineJars jars;

    @TempDir
    Path top;

    private Path home;
    private Shell shell;

    @BeforeAll
    static void compile(@TempDir Path scratch) throws IOException {
        jars = new MachineJars(scratch);
    }

    @BeforeEach
    void writeTheJar() throws IOException {
        home = Files.createDirectory(top.resolve("my shop"));
        shell = new Shell(home);
        MachineJars.write(home.resolve("till.jar"), jars.entries());
    }

    @AfterEach
    void down() {
        Stream.of("c", "again")
                .map(home::resolve)
                .filter(NodeProcesses::hasCluster)
                .forEach(cluster -> new NodeProcesses(cluster).stopAll());
    }

    @Test
    void machinesAreNamedOnceAndASecondVersionMovesThemToDisk() throws Exception {
        var first = jars.entries();
        first.remove("till/TillV2.class");
        MachineJars.write(home.resolve("till.jar"), first);
        String type = " --type shop=till.Till+disk --type stall=till.Till";
        run("init ./c --nodes 1" + ports() + CODE + type);
        up("./c");
        assertThat(call("Add {\"amount\":5}")).isEqualTo("5");
        online("group create --type shop acme");
        assertThat(call("Add {\"amount\":7} --group acme")).isEqualTo("7");

        // The node has not loaded the class Late yet.
        Files.writeString(home.resolve("till.jar"), "half a build");
        assertThat(call("Greet")).isEqualTo("\"hello\"");

        MachineJars.write(home.resolve("till.jar"), jars.entries());
        assertThat(shell.inProcess("cluster up ./c --classpath ./till.jar --machine till=till.TillV2" + type)
                        .exits(8)
                        .err())
                .contains("version '1'", "Nothing was changed");
        assertThat(up("./c" + BOTH + "+disk" + type).err()).contains("[1] still run their earlier code");
        run("cluster down ./c/node-1");
        up("./c");
        assertThat(call("")).as("the requests of the active version").doesNotContain("Two");
        assertThat(online("upgrade").out()).contains("2+disk");
        assertThat(call("Two")).isEqualTo("2");
        assertThat(call("Add {\"amount\":1}")).isEqualTo("6");

        MachineJars.write(home.resolve("till.jar"), jars.withAnotherGreeting());
        shell.inProcess("cluster up ./c --classpath ./till.jar").exits(8);
        up("./c --classpath ./till.jar --same-version");

        online("counter add visits");
        run("cluster down ./c");
        assertThat(run("inspect state ./c/node-1 --entries --readable").out()).contains("visits", "acme", "value=6");
        run("recover ./c/node-1 --yes");
        up("./c");
        assertThat(call("Add {\"amount\":1}")).isEqualTo("7");
        assertThat(call("Add {\"amount\":1} --group acme")).isEqualTo("8");
    }

    @Test
    @Tag("nightly")
    void aNodeKeepsItsOptionsAndNamesTheWayBackFromMachinesThatDoNotStart() throws Exception {
        run("init ./c --nodes 1 --group till" + ports());
        Process node = shell.begin("exec '" + Shell.PROGRAM + "' node c/node-1" + CODE);
        assertThat(node.inputReader().readLine()).startsWith("ready node=1");
        Files.writeString(home.resolve("till.jar"), "half a build");
        assertThat(call("Greet")).isEqualTo("\"hello\"");
        assertThat(call("Add {\"amount\":5}")).isEqualTo("5");
        run("cluster down ./c");

        assertThat(shell.inProcess("cluster up ./c --machine till=till.TillV2")
                        .exits(8)
                        .err())
                .contains("versions [1]", "Nothing was changed");
        String refusal = shell.concordat("node c/node-1 --same-version --machine till=till.Closed")
                .err();
        assertThat(refusal).contains("closed today", "To go back, pass --classpath");
        String wayBack = refusal.replaceFirst("(?s).*To go back, pass (.*?'till=till.Till').*", "$1");
        shell.concordat("cluster up c --timeout 2m " + wayBack).exits(0);
        assertThat(call("Add {\"amount\":1}")).isEqualTo("6");
    }

    @Test
    @Tag("nightly")
    void aLaterMemberARollingDeploymentAndARestore() throws Exception {
        run("init ./c --nodes 2" + ports() + CODE);
        up("./c");
        assertThat(call("Add {\"amount\":5}")).isEqualTo("5");
        String token =
                online("member add --host 127.0.0.1 --all" + ports()).out().strip();
        assertThat(run("join " + token + " ./c/node-3 --timeout 2m").out()).contains("it runs with pid");
        online("member promote 3");

        up("./c" + BOTH);
        for (int node = 1; node <= 3; node++) {
            run("cluster down ./c/node-" + node);
            assertThat(call("Add {\"amount\":1}")).isEqualTo(Integer.toString(5 + node));
            up("./c");
        }
        online("upgrade");
        assertThat(call("Two")).isEqualTo("2");

        online("backup ./backup");
        run("cluster down ./c");
        run("restore ./backup ./again --nodes 1" + ports());
        assertThat(shell.inProcess("cluster up ./again --timeout 2m").exits(1).err())
                .contains("--machine till=CLASS");
        up("./again --classpath ./till.jar --machine till=till.TillV2");
        assertThat(run("call Add {\"amount\":1} --cluster ./again --timeout 60s")
                        .out())
                .isEqualToIgnoringNewLines("9");
    }

    @Test
    @Tag("nightly")
    void aNodeFormsAClusterWithTheGroupsOfItsMachines() throws Exception {
        shell.run("umask 077; echo 5f0c7e19a4b83d62c1f7e0594ab3d8276e91c04fb5a27d38 > secret")
                .exits(0);
        Process node = shell.begin("exec '" + Shell.PROGRAM + "' node c --self a --secret secret --peers a=127.0.0.1:"
                + PortAllocator.freeRun(10) + CODE);
        try {
            assertThat(node.inputReader().readLine()).startsWith("ready node=1");
            assertThat(call("Add {\"amount\":5}")).isEqualTo("5");
        } finally {
            node.destroy();
            node.waitFor();
        }
    }

    @Test
    @Tag("nightly")
    void aClassPathWithoutMachinesAddsServicesForOneRun() throws Exception {
        var entries = jars.entries();
        entries.put("META-INF/services/" + ServiceProvider.class.getName(), "till.Till$Provider".getBytes(UTF_8));
        MachineJars.write(home.resolve("till.jar"), entries);
        run("init ./c --nodes 1" + ports());

        Process node = shell.begin("exec '" + Shell.PROGRAM + "' node c/node-1 --classpath till.jar:gone.jar");
        assertThat(node.inputReader().readLine()).startsWith("ready node=1");
        online("config set services counter,lock,limiter,till");

        assertThat(online("upgrade --dry-run").out()).contains("main/till=1");
        assertThat(home.resolve("c/node-1/machines")).doesNotExist();
    }

    @Test
    @Tag("nightly")
    void clusterUpNamesTheNodeThatIsFrozenOrHasStopped() throws Exception {
        run("init ./c" + ports() + CODE);
        up("./c");
        NodeProcesses processes = new NodeProcesses(home.resolve("c"));
        assertThat(processes.signal(2, "STOP")).isTrue();
        try {
            assertThat(shell.inProcess("cluster up ./c --timeout 20s").exits(1).err())
                    .contains("serves, but node 2 has not joined");

            // The kill comes after the command has seen that all nodes run, while it waits for node 2.
            CompletableFuture<Void> killed = CompletableFuture.runAsync(
                    () -> processes.kill(2), CompletableFuture.delayedExecutor(20, TimeUnit.SECONDS));
            assertThat(shell.inProcess("cluster up ./c --timeout 2m").exits(1).err())
                    .contains("node 2 has stopped", "ready node=2");
            killed.join();
        } finally {
            processes.kill(2);
        }
    }

    private static String ports() {
        return " --base-port " + PortAllocator.freeRun(30);
    }

    private Ran up(String arguments) {
        return run("cluster up --timeout 2m " + arguments);
    }

    private String call(String arguments) {
        return online(("call " + arguments).strip()).out().strip();
    }

    private Ran online(String line) {
        return run(line + " --cluster ./c --timeout 60s");
    }

    private Ran run(String line) {
        return shell.inProcess(line).exits(0);
    }
}
