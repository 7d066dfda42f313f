package io.concordat.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.gates.SourceTree;
import io.concordat.node.NodeProcesses;
import io.concordat.node.PortAllocator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the page on backups run as printed, in their order. */
@Tag("process")
class BackupPageTest {
    private static final Pattern COMMAND = Pattern.compile("(?m)^\\$ (.*)$");

    @TempDir
    Path home;

    @AfterEach
    void down() {
        for (String name : List.of("c", "again")) {
            if (Files.exists(home.resolve(name).resolve("cluster.toml"))) {
                new NodeProcesses(home.resolve(name)).stopAll();
            }
        }
    }

    @Test
    void backupRestoreAndRecoverKeepTheOrders() throws Exception {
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
                said.append(shell.inProcess(words).exits(0).out());
            }
        }
        assertThat(said).containsSubsequence("orders = 7", "wrote ", "made ", "orders = 7", "recovered ", "orders = 8");
    }
}
