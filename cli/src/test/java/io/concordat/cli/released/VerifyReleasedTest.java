package io.concordat.cli.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.cli.Ran;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.RocksDbStore;
import io.concordat.storage.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.RocksDB;

/** What each release has stored passes an audit. No node runs. */
@Tag("slow")
class VerifyReleasedTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("io.concordat.cli.released.InspectReleasedTest#samples")
    void everyMemberPassesWithAndWithoutEpochsAndEachFileHasAKind(String name, @TempDir Path auditor)
            throws IOException {
        try (Sample sample = new Sample(name, directory)) {
            List<Path> homes = sample.homes();
            for (Path home : homes) {
                Path newest = homes.get(homes.size() - 1).resolve("cluster.toml");
                Path oldest = Files.write(auditor.resolve("cluster.toml"), Files.readAllBytes(newest));
                // Node 1 is behind, so it gets epochs that it has missed.
                Path keys = home.endsWith("node-2") ? oldest : newest;

                assertThat(unproved(home, keys).keySet())
                        .map(String::valueOf)
                        .doesNotContain("unknownFiles", "configuration");
            }
        }
    }

    private static Map<?, ?> unproved(Path home, Path keys) {
        return (Map<?, ?>) Ran.json("verify", home.toString(), "--keys", keys.toString())
                .exits(0)
                .object()
                .get("unproved");
    }

    @Test
    void aDurableStoreIsUnprovedAndARecoveryRefusesAnAlteredOne() throws Exception {
        try (Sample sample = new Sample("0.9/pbft-killed", directory)) {
            Path altered = sample.homes().get(1);
            assertThat(String.valueOf(
                            unproved(altered, directory.resolve("cluster.toml")).get("durableStores")))
                    .contains("visitors", "diary");
            for (Path checkpoint : Volume.list(directory.resolve("node-2-visitors/checkpoints"))) {
                alterLastValue(checkpoint);
            }
            List<Path> before = Volume.walk(altered);

            assertThatThrownBy(() -> recover(altered)).hasMessageContaining("was altered or is damaged");

            assertThat(Volume.walk(altered)).isEqualTo(before);
            recover(sample.homes().get(2));
        }
    }

    /** The size and the stored summary stay as they are. */
    private static void alterLastValue(Path checkpoint) throws Exception {
        try (RocksDB database = RocksDB.open(checkpoint.toString());
                var at = database.newIterator()) {
            at.seekToLast();
            if (at.isValid()) {
                byte[] value = at.value();
                value[value.length - 1] ^= 1;
                database.put(at.key(), value);
                database.compactRange();
            }
        }
        Files.delete(checkpoint.resolve("SEAL"));
    }

    private static void recover(Path home) throws IOException {
        TextStore diary = new TextStore(home.resolveSibling(home.getFileName() + "-store"));
        try (RocksDbStore visitors = new RocksDbStore(home.resolveSibling(home.getFileName() + "-visitors"))) {
            ClusterRecovery.of(home)
                    .host("orders", Orders::new)
                    .host("diary", () -> new Diary(diary))
                    .host("visitors", () -> new Visitors(visitors, false))
                    .run();
        }
    }
}
