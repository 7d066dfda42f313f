package io.concordat.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.Ran;
import io.concordat.node.internal.json.Json;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What each release has stored can be inspected, and stays as it is. No node runs. */
@Tag("slow")
class InspectReleasedTest {
    private static final String ORDERS = " --machine orders=" + Orders.class.getName();

    @TempDir
    Path directory;

    static Stream<String> samples() throws IOException {
        return stored(".zip").filter(name -> !name.endsWith("unused"));
    }

    static Stream<String> backups() throws IOException {
        return stored(".backup");
    }

    private static Stream<String> stored(String ending) throws IOException {
        return Volume.walk(Sample.STORED).stream()
                .map(file -> Sample.STORED.relativize(file).toString())
                .filter(name -> name.endsWith(ending))
                .map(name -> name.replace(ending, ""))
                .sorted();
    }

    @ParameterizedTest
    @MethodSource("samples")
    void aDirectoryShowsItsValuesAndNoByteChanges(String name) throws IOException {
        try (Sample sample = new Sample(name, directory)) {
            Map<Path, String> before = files();
            List<Path> homes = sample.homes();
            if (homes.isEmpty()) {
                Path home = Files.exists(directory.resolve("alone")) ? directory.resolve("alone") : directory;
                Ran.json("verify", home.toString()).exits(0);
                assertLogAndOrders(sample, home);
            }
            // Node 1 is behind. Nodes 2 and 3 have different log stores.
            for (Path home : homes.size() > 1 ? homes.subList(1, 3) : homes) {
                assertCounters(home);
                assertLogAndOrders(sample, home);
                assertThat(inspect("log", home, "--group main --replies")
                                .exits(0)
                                .objects())
                        .allSatisfy(row -> assertThat(Json.of(row.get("command")))
                                .matches("\\{\"(counter|lock|limiter|etcd)\":\\{\"(?!hex).*"));
            }
            assertThat(files()).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @MethodSource("backups")
    void aBackupShowsItsValuesAndSaysWhatIsMissing(String name) {
        Path backup = Sample.STORED.resolve(name + ".backup");

        assertCounters(backup);
        Ran all = inspect("state", backup, "--entries").exits(0);
        assertThat(all.out()).contains("\"map\":\"limiter/limits\",\"key\":\"api\"", "\"fence\":");
        assertThat(all.out().contains("\"map\":\"etcd/history\",\"key\":\"k44\""))
                .as("the keys of etcd, which the samples from 0.7 on lack")
                .isEqualTo(Sample.release(name) < 7);
        assertThat(all.err().contains("durable store are not shown"))
                .as("the store of the diary, which the samples from 0.14 on lack")
                .isEqualTo(Sample.release(name) < 14);
        assertThat(inspect("state", backup, "--group main --at 2").exits(2).err())
                .contains("only at index");
    }

    @Test
    void aReplayThatWouldWriteToAStoreIsRefused() throws IOException {
        try (Sample sample = new Sample("0.6/raft-restored", directory)) {
            assertThat(inspect("log", sample.homes().get(0), "--group diary --replies")
                            .exits(2)
                            .err())
                    .contains("durable store");
        }
    }

    private static void assertCounters(Path source) {
        assertThat(inspect("state", source, "--group main --map counter --prefix c")
                        .exits(0)
                        .objects())
                .hasSize(Sample.VALUES)
                .anySatisfy(row -> assertThat(row).containsEntry("key", "c44").containsEntry("value", 1044L));
    }

    private static void assertLogAndOrders(Sample sample, Path home) {
        assertThat(inspect("log", home, "--from 1").exits(0).err()).contains("group main: the log holds");
        assertThat(inspect("state", home, "--entries").exits(0).err()).contains("this is the state at index");
        if (!sample.isFormatOne()) {
            Ran orders = inspect("state", home, "--map orders" + ORDERS).exits(0);
            assertThat(orders.objects()).hasSize(Sample.VALUES);
            assertThat(orders.out()).contains("\"price\":44.99");
            assertThat(orders.err()).doesNotContain("other results");
        }
    }

    private static Ran inspect(String what, Path source, String options) {
        return Ran.json(Stream.concat(Stream.of("inspect", what, source.toString()), Stream.of(options.split(" ")))
                .toArray(String[]::new));
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> all = new TreeMap<>();
        for (Path file : Volume.walk(directory)) {
            byte[] content = Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0];
            all.put(file, Files.getLastModifiedTime(file) + " " + Arrays.hashCode(content));
        }
        return all;
    }
}
