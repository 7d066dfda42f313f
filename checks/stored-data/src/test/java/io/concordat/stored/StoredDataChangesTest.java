package io.concordat.stored;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.MemberAddress;
import io.concordat.config.Settings;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.KeyFiles;
import io.concordat.files.NewMember;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories that a release has written take part in changes. */
@Tag("slow")
class StoredDataChangesTest {
    @TempDir
    Path directory;

    @TempDir
    Path added;

    private final int port = PortAllocator.freeRun(20);

    @ParameterizedTest
    @ValueSource(strings = {"0.2/alone-killed", "0.1/alone-stopped"})
    void aGroupOfOneGetsPortsAndHandsItsDataToAnAddedMember(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.startAlone();
            sample.stop();
            assertThat(directory.resolve("member.key")).content().startsWith("concordat-member 2\n");

            StoredDataTest.assertCounters(sample.startWithOwnGroups(
                    Concordat.node(directory).raft("a=127.0.0.1:" + port).openPorts()));
            try (ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve(ClientFile.ADMIN))) {
                int learner = join(admin, NodeFile.read(directory).settings());
                sample.startWithOwnGroups(Concordat.node(added));
                admin.replace(1, learner);
            }
            sample.stop();

            StoredDataTest.assertCounters(sample.startWithOwnGroups(Concordat.node(added)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = "0.1/raft-stopped")
    void aClusterReplacesAMember(String name) throws Exception {
        try (Sample sample = new Sample(name, directory);
                ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve(ClientFile.ADMIN))) {
            sample.startCluster();
            int learner = join(admin, NodeFile.read(sample.homes().get(0)).settings());
            Node node = sample.start(added);

            // The first releases gave a node no client key of its own.
            boolean hasKey =
                    new KeyFiles(directory, admin.first().id()).ofNodes().containsKey(1);
            admin.withClientKeysOfNodes(hasKey ? Map.of() : Map.of(1, Bytes.EMPTY))
                    .replace(1, learner);

            StoredDataTest.assertCounters(node);
            eventually("the added member serves", node::ready);
        }
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = "0.2/pbft-stopped")
    void aPbftClusterReplacesAMemberToo(String name) throws Exception {
        aClusterReplacesAMember(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.2/pbft-stopped", "0.1/raft-stopped"})
    void aClusterKeepsEveryValueOverItsUpgradeAndTheNextStart(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.startCluster();
            assertThat(sample.firstNode().configuration().revision()).isEqualTo(2);

            assertThat(sample.run("upgrade").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);

            StoredDataTest.assertEveryValue(sample);
            sample.run("snapshot save --all").exits(0);
            sample.stop();
            sample.assertVerified();
            sample.startCluster();
            StoredDataTest.assertCounters(sample.firstNode());
            sample.awaitEqualStates("main");
        }
    }

    @Test
    void aRevisionThatWasEditedIntoTheClusterFileIsRefused() throws Exception {
        try (Sample sample = new Sample("0.2/raft-stopped", directory)) {
            Path file = sample.homes().get(0).resolve(ClusterFile.NAME);
            Files.writeString(file, ClusterFile.read(file).withRevision(3).write());

            assertThatThrownBy(() -> sample.start(sample.homes().get(0)))
                    .hasMessageContaining("begun under engine revision 2");
        }
    }

    private int join(ConcordatAdmin admin, Settings own) throws IOException {
        Ed25519Key key = Ed25519Key.generate(new SecureRandom());
        int node = admin.addLearner(key.publicKey(), new MemberAddress("127.0.0.1", port + 10, port + 11))
                .node();
        // The key of a member that is replaced ends with that member.
        ClientFile program = new ClientFile(Ed25519Key.generate(new SecureRandom()), false);
        admin.addUnrestrictedClient(new EnrolledClient("added", program.key().publicKey(), false));
        NewHome.join(
                added,
                ClusterFile.read(directory.resolve(ClusterFile.NAME)),
                admin.history(),
                new NewMember(node, key, program, own));
        return node;
    }
}
