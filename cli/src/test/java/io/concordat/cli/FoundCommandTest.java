package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.concordat.node.Founding;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** No node is started. */
class FoundCommandTest {
    private static final String TERMS = " d.txt c.txt b.txt a.txt --admin ops.txt --protocol pbft";

    @TempDir
    Path home;

    private String printed = "";

    @BeforeEach
    void found() throws IOException {
        for (String name : List.of("a", "b", "c", "d")) {
            Files.writeString(
                    home.resolve(name + ".txt"),
                    run("prepare " + name + " --self " + name + "=host-" + name + ":7400")
                            .exits(0)
                            .out());
        }
        Files.writeString(
                home.resolve("ops.txt"), run("prepare ops --admin").exits(0).out());
        run("found a" + TERMS).exits(0);
        printed = run("found ops" + TERMS).exits(0).out();
    }

    private Ran run(String command) {
        return Ran.concordat(Stream.of(command.split(" "))
                .map(word -> word.matches("([a-d]|ops|whole(/node-1)?)(\\.txt)?")
                        ? home.resolve(word).toString()
                        : word)
                .toArray(String[]::new));
    }

    @Test
    void theLibraryLogsTheMissingDefencesUntilItsDirectoryIsFounded() {
        Logger logger = (Logger) LoggerFactory.getLogger(Founding.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            run("found b" + TERMS).exits(0);
            run("found b" + TERMS).exits(0);
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .hasSize(2)
                .anyMatch(line -> line.contains("block an upgrade"));
    }

    @Test
    void theDefencesNeedNoSettingsAndCauseAWarningOnlyIfTheyAreOff() {
        assertThat(home.resolve("a/cluster.toml"))
                .content()
                .containsPattern("rotation-interval\"? = \"5s\"")
                .containsPattern("unexecuted-commands\"? = \"?2000");
        String check = "found b" + TERMS + " --dry-run";
        assertThat(run(check).exits(0).err())
                .contains("admin.approvals", "block an upgrade")
                .doesNotContain("rotation", "unexecuted");
        assertThat(run(check + " --set pbft.rotation-interval=off --set log.unexecuted-commands=off")
                        .exits(0)
                        .err())
                .contains("leave out pbft.rotation-interval", "set log.unexecuted-commands");
        assertThat(run(check + " --set log.unexecuted-commands=100").exits(2).err())
                .contains("limits.bundle-commands");
    }

    @Test
    void allPartiesGetOneClusterAndOneFingerprint() throws IOException {
        // As PowerShell saves it.
        Files.writeString(home.resolve("c.txt"), Files.readString(home.resolve("c.txt")), StandardCharsets.UTF_16);
        Map<String, Object> checked =
                run("found b" + TERMS + " --dry-run -o json").exits(0).object();
        assertThat(home.resolve("b/cluster.toml")).doesNotExist();
        assertThat(printed).contains("fingerprint " + checked.get("fingerprint"));

        assertThat(run("found b" + TERMS).exits(0).out()).isEqualTo(printed);

        assertThat(home.resolve("b/cluster.toml"))
                .hasSameTextualContentAs(home.resolve("a/cluster.toml"))
                .hasSameTextualContentAs(home.resolve("ops/cluster.toml"));
    }

    @Test
    void aFoundingWithOtherSettingsIsDiscardedAndRepeated() {
        run("found b" + TERMS + " --set limits.sessions=7000").exits(0);
        run("found b" + TERMS).exits(8);

        for (String party : List.of("b", "ops")) {
            assertThat(run("discard founding " + party).exits(0).err()).contains(".discarded-");
            run("found " + party + TERMS).exits(0);
            assertThat(home.resolve(party + "/cluster.toml")).hasSameTextualContentAs(home.resolve("a/cluster.toml"));
        }
    }

    @Test
    void whatFoundCannotRestoreIsNotDiscarded() throws IOException {
        run("init whole --nodes 1").exits(0);
        for (String directory : List.of("whole", "whole/node-1")) {
            assertThat(run("discard founding " + directory).exits(2).err()).contains("was not made by");
            assertThat(home.resolve(directory + "/cluster.toml")).exists();
        }

        run("found b" + TERMS).exits(0);
        Files.createSymbolicLink(home.resolve("b/data"), Files.move(home.resolve("b/data"), home.resolve("volume")));
        assertThat(run("discard founding b").exits(2).err()).contains("is a link");
    }

    @Test
    void mistakesAreExplained() throws IOException {
        assertThat(run("prepare b").exits(2).err()).contains("--self");
        assertThat(run("prepare b --client").exits(2).err()).contains("directory of a node");
        assertThat(run("prepare ops --admin --name member-a").exits(2).err()).contains("reserved");
        assertThat(run("found a ops.txt" + TERMS).exits(2).err()).contains("ops.txt has 0 lines", "prepare --admin");
        assertThat(run("found a" + TERMS + " --group ledger").exits(8).err()).contains("WRONG_CLUSTER");
        assertThat(run("found b" + TERMS + " --dry-run --set services=none")
                        .exits(2)
                        .err())
                .contains("none");
        DurableFiles.deleteTree(home.resolve("d/data"));
        assertThat(run("found d" + TERMS + " --dry-run").exits(0).err()).contains("a new directory");
        assertThat(run("found d" + TERMS).exits(0).err()).contains("lost disk");
    }
}
