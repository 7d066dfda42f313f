package io.concordat.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.cli.NoteBook;
import io.concordat.cli.gates.SourceTree;
import io.concordat.files.ClusterFile;
import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.node.internal.process.PortAllocator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of the page on backups run as printed, in their order. */
@Tag("process")
class BackupPageTest {
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ (.*)$");

    @TempDir
    Path home;

    private final List<Node> members = new ArrayList<>();

    @AfterEach
    void down() {
        members.forEach(Node::close);
        for (String name : List.of("c", "again")) {
            if (Files.exists(home.resolve(name).resolve("cluster.toml"))) {
                new NodeProcesses(home.resolve(name)).stopAll();
            }
        }
    }

    @Test
    void backupRestoreAndRecoverKeepTheOrders() throws Exception {
        follow(words -> new Shell(home).inProcess(words).exits(0).out());
    }

    /** The program takes the place of {@code cluster up}, and counts its starts in a note. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theyKeepTheStateOfAProgramsMachine(boolean onDisk) throws Exception {
        Supplier<StateMachine> machines = onDisk ? Concordat.onDisk(NoteBook::new) : NoteBook::new;
        List<String> found = new ArrayList<>();
        follow(words -> {
            if (words.startsWith("cluster up ")) {
                Path cluster = home.resolve(words.substring("cluster up ./".length()));
                for (var entry :
                        ClusterFile.read(cluster.resolve(ClusterFile.NAME)).nodes()) {
                    members.add(Concordat.node(cluster.resolve("node-" + entry.node()))
                            .host("notes", machines)
                            .set("client.timeout", "60s")
                            .start());
                }
                found.add(NoteBook.write(members.get(0), "starts=" + (found.size() + 1)));
                return "";
            }
            if (words.startsWith("cluster down ")) {
                // The survivor must have every command.
                new Shell(home)
                        .inProcess(words.replace("cluster down", "snapshot save --all --timeout 60s --cluster"))
                        .exits(0);
                members.forEach(Node::close);
                members.clear();
                return "";
            }
            String line = words.replaceFirst("^init .*", "$0 --group notes")
                    .replaceFirst("^recover .*", "$0" + NoteBook.CODE)
                    .replace("--cluster", "--timeout 60s --cluster");
            return new Shell(home).inProcess(line).exits(0).out();
        });
        assertThat(found).containsExactly("", "1", "2");
    }

    private interface Operator {
        String run(String words) throws Exception;
    }

    private void follow(Operator operator) throws Exception {
        StringBuilder said = new StringBuilder();
        Shell shell = new Shell(home);
        Matcher lines = COMMAND.matcher(SourceTree.read(SourceTree.root().resolve("docs/operate/backup.md")));
        while (lines.find()) {
            for (String command : lines.group(1).split(" && ", -1)) {
                // Only nodes get a process of their own. Others on this machine may use the usual ports.
                String words = command.replaceFirst("^concordat ", "")
                        .replaceAll(" (c|again)\\b", " ./$1")
                        .replaceFirst("^init .*", "$0 --base-port " + PortAllocator.freeRun(30));
                if (words.startsWith("recover")) {
                    assertThat(shell.concordat(words.replace(" --yes", ""))
                                    .exits(2)
                                    .err())
                            .contains("not confirmed");
                }
                said.append(operator.run(words));
            }
        }
        assertThat(said).containsSubsequence("orders = 7", "wrote ", "made ", "orders = 7", "recovered ", "orders = 8");
    }
}
