package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A wrong path is refused before a node is asked: none runs here. */
class PathsTest {
    private final Path home;

    PathsTest(@TempDir Path home) {
        this.home = home;
    }

    private String refusal(String command, String path) {
        String[] words = Arrays.stream(command.split(" ", -1))
                .map(word -> word.equals("PATH") ? path : word.replace("HOME", home.toString()))
                .toArray(String[]::new);
        return String.valueOf(Ran.json(words).exits(2).error().get("message"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "init PATH",
                "node PATH",
                "recover PATH",
                "discard history PATH",
                "join token PATH",
                "restore HOME/b PATH",
                "client add --out PATH",
                "status --cluster PATH",
                "jepsen run --workload counter --out PATH"
            })
    void aDirectoryIsNeitherAStreamNorEmpty(String command) {
        assertThat(refusal(command, "-")).contains("stdin or stdout");
        assertThat(refusal(command, "")).contains("the path is empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup PATH", "counter add x --receipt PATH", "evidence export PATH"})
    void anOutputMustBeAPlaceForAFile(String command) {
        Ran.json(
                        "init",
                        home.resolve("c").toString(),
                        "--nodes",
                        "1",
                        "--base-port",
                        String.valueOf(PortAllocator.freeRun(10)))
                .exits(0);
        String inCluster = command + " --cluster HOME/c";

        assertThat(refusal(inCluster, "")).contains("the path is empty");
        assertThat(refusal(inCluster, home + "/new/")).contains("names a directory");
        assertThat(refusal(inCluster, home.toString())).contains(home + " is a directory");
        assertThat(refusal(inCluster, home + "/no/file")).contains("there is no directory " + home + "/no");
        assertThat(home.toFile().list()).containsExactly("c");
    }

    @ParameterizedTest
    @CsvSource({
        "verify PATH,notes,is not a backup",
        "verify PATH,notes/,is not a directory",
        "verify PATH,missing,there is no",
        "restore PATH HOME/new,.,is a directory",
        "verify HOME/receipt --keys PATH,missing,there is no"
    })
    void anInputIsNamedWithItsFault(String command, String file, String fault) throws IOException {
        Files.writeString(home.resolve("notes"), "buy milk");
        Files.writeString(home.resolve("receipt"), "{\"format\":\"concordat-receipt/1\"}");

        assertThat(refusal(command, home + "/" + file)).contains(home + "/" + file, fault);
    }

    @Test
    void aClusterIsMadeAtTheEndOfALink() throws IOException {
        Path link = Files.createSymbolicLink(home.resolve("link"), Path.of("volume/c"));
        Ran.json("init", link.toString(), "--nodes", "1").exits(0);
        assertThat(link).isSymbolicLink();
        assertThat(home.resolve("volume/c/cluster.toml")).exists();
    }
}
