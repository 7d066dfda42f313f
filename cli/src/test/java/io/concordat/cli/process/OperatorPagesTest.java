package io.concordat.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.Ran;
import io.concordat.cli.gates.SourceTree;
import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console commands of the pages about changes run in their order, against node processes. The program itself runs
 * in this process, which saves a start of the JVM for each line. The pages share one cluster, so those that name
 * its first three nodes come first.
 */
@Tag("process")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OperatorPagesTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```console\\n(.*?)^```$");
    private static final Pattern ASSIGNMENT = Pattern.compile("([A-Z]+)=\\$\\((.*)\\)");
    private static final Pattern VARIABLE = Pattern.compile("\"\\$([A-Z]+)\"");
    private static final Pattern FILE = Pattern.compile("node-\\d|clients/.*|.*\\.(json|toml)");

    private static final Map<String, String> VARIABLES = new HashMap<>();

    @TempDir
    static Path home;

    @BeforeAll
    static void up() {
        String ports = Integer.toString(PortAllocator.freeRun(100));
        Ran.concordat("init", home.toString(), "--base-port", ports, "--set", "jvm.heap=256MiB")
                .exits(0);
        json("cluster up");
        json("counter add before 7");
    }

    @AfterAll
    static void down() {
        new NodeProcesses(home).stopAll();
    }

    @Test
    @Order(3)
    void aMachineIsAddedReplacedAndRemoved() throws Exception {
        follow("docs/operate/members.md");

        assertThat(json("member ls").objects())
                .extracting(row -> row.get("node") + " " + row.get("role"))
                .containsExactly("1 voter", "3 voter", "5 voter");
        assertThat(json("cluster up").object()).containsEntry("started", List.of());
        assertThat(json("cluster ps").objects())
                .extracting(row -> row.get("node") + " " + row.get("state"))
                .containsExactly("1 running", "3 running", "5 running");
        assertThat(json("counter get before --from 5").object()).containsEntry("value", 7L);

        Process foreground = new Shell(home).begin("exec '" + Shell.PROGRAM + "' node node-5");
        assertThat(foreground.inputReader(StandardCharsets.UTF_8).readLine())
                .as("it takes over from the process of join")
                .startsWith("ready node=5");
        assertThat(new NodeProcesses(home).process(5)).contains(foreground.toHandle());
    }

    @Test
    @Order(2)
    void keysAreRotatedAndRestricted() throws Exception {
        String nodeKey = Files.readString(home.resolve("node-1/node.key"));
        Path oldAdmin = Files.createDirectory(home.resolve("old-admin"));
        for (String file : List.of("admin.toml", "cluster.toml")) {
            Files.copy(home.resolve(file), oldAdmin.resolve(file));
        }
        follow("docs/operate/keys.md");

        assertThat(home.resolve("node-1/node.key")).content().isNotEqualTo(nodeKey);
        assertThat(json("counter get orders").object()).containsEntry("value", 2L);
        program("counter add orders --cluster clients/shop").exits(8);
        program("upgrade --cluster " + oldAdmin).exits(8);
        json("client revoke shop-2");

        follow("docs/operate/rights.md");
        json("client grant billing --read counter/billing/*");
        assertThat(json("counter get billing/invoices --cluster clients/billing")
                        .object())
                .containsEntry("value", 1L);
        program("counter add billing/invoices --cluster clients/billing").exits(8);
        program("counter ls --cluster clients/billing").exits(8);
        assertThat(json("client ls").objects())
                .extracting(row -> row.get("rights"))
                .containsOnly("all", "read:main:counter/billing/");
        json("client revoke billing");
    }

    @Test
    @Order(4)
    void settingsAndTheProtocolChange() throws Exception {
        // PBFT needs a fourth voter.
        Object token = json("member add --host 127.0.0.1").object().get("token");
        json("member promote " + json("join " + token + " node-9").object().get("node"));
        long before = epoch();
        follow("docs/operate/settings.md");

        assertThat(json("config print").objects())
                .contains(
                        Map.of("key", "limits.name-bytes", "value", "1KiB", "from", "epoch " + (before + 5)),
                        Map.of("key", "raft.heartbeat-interval", "value", "", "from", "default"));
        json("counter add " + "n".repeat(1_000));
        assertThat(json("counter get hits").object()).containsEntry("value", 1L);
        assertThat(home.resolve("receipt.json")).content().contains("pbft");
    }

    @Test
    @Order(1)
    void nodesAreUpgradedOneByOne() throws Exception {
        List<Map<String, Object>> before = json("cluster ps").objects();
        follow("docs/operate/upgrade.md");

        assertThat(json("cluster ps").objects()).hasSize(3).doesNotContainAnyElementsOf(before);
        assertThat(json("status").objects()).hasSize(3).allMatch(row -> row.get("epoch")
                .equals(1L));
        assertThat(json("counter get before").object()).containsEntry("value", 7L);
    }

    private static long epoch() {
        return json("status").objects().stream()
                .mapToLong(row -> (Long) row.get("epoch"))
                .max()
                .orElseThrow();
    }

    private void follow(String... pages) throws IOException, InterruptedException {
        List<String> lines = Stream.of(pages)
                .map(page -> SourceTree.read(SourceTree.root().resolve(page)))
                .flatMap(text -> BLOCK.matcher(text).results())
                .flatMap(block -> block.group(1).lines())
                .toList();
        assertThat(lines).hasSizeGreaterThan(5).allMatch(line -> line.startsWith("$ "));
        for (String line : lines) {
            Matcher assignment = ASSIGNMENT.matcher(line.substring(2));
            if (assignment.matches()) {
                VARIABLES.put(assignment.group(1), run(assignment.group(2)).strip());
            } else {
                run(line.substring(2));
            }
        }
    }

    private String run(String line) throws IOException, InterruptedException {
        if (!line.startsWith("concordat ")) {
            return new Shell(home).run(line).exits(0).out();
        }
        String[] pipe = line.substring("concordat ".length()).split(" \\| ", 2);
        String out = program(pipe[0]).exits(0).out();
        return pipe.length == 1 ? out : run("< '" + Files.writeString(home.resolve(".piped"), out) + "' " + pipe[1]);
    }

    private static Ran json(String arguments) {
        return program(arguments + " -o json").exits(0);
    }

    /** As if it ran in the directory of the cluster, with time for a busy machine. */
    private static Ran program(String arguments) {
        List<String> words = new ArrayList<>();
        for (String word : arguments.split(" ", -1)) {
            Matcher variable = VARIABLE.matcher(word);
            words.add(
                    variable.matches()
                            ? VARIABLES.get(variable.group(1))
                            : FILE.matcher(word).matches() ? home.resolve(word).toString() : word);
        }
        if (!arguments.matches("join .*|cluster \\w+ node-.*|.* --cluster .*")) {
            words.addAll(List.of("--cluster", home.toString()));
        }
        if (!arguments.startsWith("cluster ")) {
            words.addAll(List.of("--timeout", "60s"));
        }
        return Shell.inProcess(words);
    }
}
