package io.concordat.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.cli.Ran;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.RocksDbStore;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.RocksDB;

/** What each release has stored passes an audit, unless it was altered. */
@Tag("slow")
class VerifyReleasedTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("io.concordat.stored.InspectReleasedTest#samples")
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

    @Test
    void aBackupWithADroppedOrSwappedPartIsRefused() throws IOException {
        Ran.json("verify", editedBackup(parts -> {}).toString()).exits(0);
        List<Consumer<List<Bytes>>> edits = List.of(
                parts -> parts.remove(3), // a chunk of the first group
                parts -> parts.remove(parts.size() - 1),
                parts -> {
                    int[] manifests = IntStream.range(0, parts.size())
                            .filter(at -> text(parts.get(at)).startsWith("concordat/snapshot/"))
                            .toArray();
                    Collections.swap(parts, manifests[0], manifests[1]);
                });
        for (Consumer<List<Bytes>> edit : edits) {
            String backup = editedBackup(edit).toString();

            Ran.json("verify", backup).exits(7);
            Ran.json("restore", backup, directory.resolve("restored").toString())
                    .exits(7);
        }
    }

    @Test
    void theStoreInABackupIsUnprovedAndTheFirstStartRefusesAnAlteredOne() throws Exception {
        Path backup = editedBackup(parts -> parts.replaceAll(part -> Bytes.wrap(
                text(part).replace("pagesp0hmember-b", "pagesp0hmember-c").getBytes(StandardCharsets.ISO_8859_1))));

        Map<?, ?> unproved = (Map<?, ?>)
                Ran.json("verify", backup.toString()).exits(0).object().get("unproved");

        assertThat(String.valueOf(unproved.get("durableStores"))).contains("visitors");
        try (Sample sample = new Sample("0.9/pbft", directory.resolve("restored"), backup)) {
            assertThatThrownBy(sample::startCluster).hasMessageContainingAll("visitors", "its content gives");
        }
    }

    /** A backup with several groups and stores. Its checksum is renewed. */
    private Path editedBackup(Consumer<List<Bytes>> edit) throws IOException {
        byte[] all = Files.readAllBytes(Sample.STORED.resolve("0.9/pbft.backup"));
        ByteBuffer lengths = ByteBuffer.wrap(all);
        int title = "concordat-backup 1\n".length();
        List<Bytes> parts = new ArrayList<>();
        for (int at = title; at < all.length - Hash.LENGTH; at += Integer.BYTES + lengths.getInt(at)) {
            parts.add(Bytes.wrap(all, at + Integer.BYTES, lengths.getInt(at)));
        }
        edit.accept(parts);
        ByteWriter out = new ByteWriter(all.length).raw(Bytes.wrap(all, 0, title));
        parts.forEach(out::sized);
        Bytes content = out.toBytes();
        return Files.write(
                directory.resolve("edited.backup"),
                Bytes.concat(content, Hash.of(content).bytes()).toArray());
    }

    private static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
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
