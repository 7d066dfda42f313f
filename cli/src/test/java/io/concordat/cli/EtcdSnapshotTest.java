package io.concordat.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.DumpReader;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Settings;
import io.concordat.files.InputFile;
import io.concordat.node.internal.restore.ServiceDump;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that read a file of {@code etcdctl snapshot save}. */
class EtcdSnapshotTest {
    private static final String KEY = "kv/put {\"key\":\"YQ==\",\"value\":\"Yg==\"}\n";

    @TempDir
    Path home;

    @Test
    void verifyAcceptsAWholeSnapshot() throws IOException {
        Ran verified = Ran.json("verify", snapshot(KEY).toString()).exits(0);

        assertThat(verified.object()).containsEntry("ok", true).containsEntry("service", "etcd");
    }

    @Test
    void verifyFindsAChangedByteAndAMissingEnd() throws IOException {
        Path file = snapshot(KEY);
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, 512));
        assertThat(Ran.json("verify", file.toString()).exits(7).err()).contains("checksum");

        bytes[100] ^= 1;
        Files.write(file, bytes);
        assertThat(Ran.json("verify", file.toString()).exits(7).err()).contains("checksum");
    }

    @Test
    void verifyFindsContentThatRestoreWouldRefuse() throws IOException {
        Path file = snapshot(KEY + "kv/put {}\n");

        assertThat(Ran.json("verify", file.toString()).exits(7).err()).contains("a store refuses");
    }

    @Test
    void aFileThatOnlyNeedsOtherSettingsIsNotDamaged() throws IOException {
        DumpReader tooLarge = new DumpReader() {
            @Override
            public boolean recognizes(Bytes start) {
                return true;
            }

            @Override
            public void read(FileChannel file, KeyedState state, Settings agreed) {
                throw new IllegalArgumentException("raise the quota");
            }
        };
        try (InputFile file = InputFile.open(snapshot(KEY))) {
            assertThat(new ServiceDump(file, "etcd", tooLarge).verify()).contains("raise the quota");
        }
    }

    @Test
    void restoreSaysThatNativeClientsNeedNewKeys() throws IOException {
        Ran restored = Ran.concordat(
                        "restore", snapshot(KEY).toString(), home.resolve("c").toString(), "--nodes=1")
                .exits(0);

        assertThat(restored.out()).contains("need new keys").doesNotContain("up to index", "cluster.toml");
    }

    private Path snapshot(String lines) throws IOException {
        byte[] text = (lines + "\n".repeat(512 - lines.length())).getBytes(US_ASCII);
        Path file = Files.write(home.resolve("keys.db"), text);
        return Files.write(file, Hash.newDigest().digest(text), StandardOpenOption.APPEND);
    }
}
