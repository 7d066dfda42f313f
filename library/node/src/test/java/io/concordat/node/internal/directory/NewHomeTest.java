package io.concordat.node.internal.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.NewMember;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewHomeTest {
    private final Ed25519Key key = Ed25519Key.generate(new SecureRandom());
    private final ClientFile client = new ClientFile(Ed25519Key.generate(new SecureRandom()), false);
    private final ClusterFile first = new ClusterFile(
            Bytes.wrap(new byte[16]),
            "raft",
            List.of(new ClusterFile.NodeEntry(1, "localhost", 7000, 7001, key.publicKey())),
            List.of(),
            List.of(client.key().publicKey()),
            List.of(new ClusterFile.GroupEntry(0, "main", List.of("counter"))),
            Settings.NONE,
            new TreeMap<>(),
            Revisions.OLDEST);

    @Test
    void afterAFailureAtAnyStepNoNodeStartsAndAnotherAttemptWritesEverything(@TempDir Path root) throws Exception {
        home(root.resolve("whole")).write();
        Map<String, String> whole = files(root.resolve("whole"));
        assertThat(whole)
                .containsOnlyKeys("node.key", ClientFile.NAME, "data/IDENTITY", "epochs", "cluster.toml", "node.toml");
        for (String file : whole.keySet()) {
            Path directory = Files.createTempDirectory(root, "node");
            Path obstacle = obstruct(directory, file);
            assertThatIOException().as(file).isThrownBy(home(directory)::write);
            assertThat(directory.resolve(NodeFile.NAME)).as(file).doesNotExist();
            DurableFiles.deleteTree(obstacle);
            home(directory).write();
            assertThat(files(directory)).as(file).isEqualTo(whole);
        }
    }

    @Test
    void noDirectoryOfAClusterIsCompleteBeforeAllHaveTheirKeys(@TempDir Path root) throws Exception {
        List<NewHome> homes = List.of(
                home(root.resolve("node-1")), new NewHome(root, first).secret(ClientFile.ADMIN, client.write()));
        obstruct(root, ClientFile.ADMIN);
        assertThatIOException().isThrownBy(() -> NewHome.writeAll(homes));
        assertThat(files(root)).containsKey("node-1/node.key").doesNotContainKeys("node-1/node.toml", "cluster.toml");
    }

    /** Closing the file would release the lock of a node that forms a cluster. A link to nothing cannot be opened. */
    @Test
    void theLockOfTheDataIsNotOpened(@TempDir Path directory) throws Exception {
        Path data = Files.createDirectory(directory.resolve(NodeFile.DATA));
        Files.createSymbolicLink(data.resolve("LOCK"), directory.resolve("nothing"));
        home(directory).write();
        assertThat(directory.resolve(NodeFile.NAME)).exists();
    }

    /** A directory with content stops even root. The partial file of the epochs has no fixed name. */
    private static Path obstruct(Path directory, String file) throws IOException {
        Path obstacle = directory.resolve(file.equals("epochs") ? file : file + ".part");
        Files.createDirectories(obstacle.resolve("content"));
        return obstacle;
    }

    private NewHome home(Path directory) throws IOException, MalformedException {
        return NewHome.of(directory, first, new NewMember(1, key, client, Settings.NONE))
                .epochs(afterOneChange());
    }

    private EpochHistory afterOneChange() throws MalformedException {
        List<GroupDefinition> groups = List.of(new GroupDefinition(0, "main", List.of("counter"), List.of("1"), 0));
        Configuration next = Configuration.first(
                        first.roster(), first.enrolled(), groups, Settings.NONE, Revisions.NEWEST)
                .next();
        Handover handover = new Handover(
                first.history().context(0),
                10,
                Hash.ZERO,
                0,
                next.roster(),
                next.digest(),
                new TreeMap<>(Map.of(1, 1L)),
                1);
        Bytes signature = new Ed25519Signer(key.seed()).sign(handover.signedBytes());
        HandoverCertificate certificate = new HandoverCertificate(handover, new TreeMap<>(Map.of(1, signature)));
        return first.history().extend(new EpochUpdate(List.of(certificate), next), new Ed25519Verifier());
    }

    private static Map<String, String> files(Path directory) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        for (Path path : Volume.walk(directory)) {
            if (Files.isRegularFile(path)) {
                texts.put(directory.toUri().relativize(path.toUri()).getPath(), Files.readString(path));
            }
        }
        return texts;
    }
}
