package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.change.EnrolledClient;
import io.concordat.client.MemberAddress;
import io.concordat.config.Settings;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.NewMember;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class GrowingGroupOfOneTest {
    @TempDir
    Path directory;

    private final int port = PortAllocator.freeRun(20);

    private NodeBuilder alone() {
        return Concordat.node(directory.resolve("one")).raft("one=127.0.0.1:" + port);
    }

    private static NodeBuilder program(NodeBuilder node, boolean upgraded) {
        node.host("g", Tally::new).set("client.timeout", "60s");
        return upgraded ? node.host("g", () -> new Tally("2")) : node;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itGetsPortsAndHandsItsDataToAnAddedMember(boolean upgraded) throws Exception {
        try (Node node = program(alone(), upgraded).start()) {
            assertThat(send(node)).isEqualTo("1");
        }
        Path home = directory.resolve("one");
        Path second = directory.resolve("two");
        try (Node node = program(alone(), upgraded).openPorts().start();
                ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve(ClientFile.ADMIN))) {
            assertThat(send(node)).isEqualTo("2");
            Ed25519Key key = Ed25519Key.generate(new SecureRandom());
            int added = admin.addLearner(key.publicKey(), new MemberAddress("127.0.0.1", port + 10, port + 11))
                    .node();
            // The first member's key ends with that member.
            ClientFile program = new ClientFile(Ed25519Key.generate(new SecureRandom()), false);
            admin.addUnrestrictedClient(
                    new EnrolledClient("second", program.key().publicKey(), false));
            NewHome.join(
                    second,
                    ClusterFile.read(home.resolve(ClusterFile.NAME)),
                    admin.history(),
                    new NewMember(added, key, program, Settings.NONE));
            try (Node other = program(Concordat.node(second), upgraded).start()) {
                admin.replace(1, other.id());
            }
        }
        try (Node other = program(Concordat.node(second), upgraded).start()) {
            assertThat(send(other)).isEqualTo("3");
        }
    }

    @Test
    void aDirectoryWithPortsKeepsThemAndItsAgreedSettings() throws Exception {
        NodeBuilder twoGroups = program(alone(), false).host("h", Tally::new).set("limits.sessions", "50000");
        try (Node node = twoGroups.openPorts().start()) {
            assertThat(send(node)).isEqualTo("1");
        }
        try (Node node = twoGroups.start()) {
            assertThat(send(node)).isEqualTo("2");
        }
        assertThat(directory.resolve("one/member.key")).doesNotExist();
        assertThatThrownBy(() -> twoGroups.set("limits.sessions", "60000").start())
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("limits.sessions", "config set");
        assertThatThrownBy(() -> program(alone(), false).start()).hasMessageContaining("openPorts()");
        assertThatThrownBy(
                        () -> program(Concordat.inMemory(), false).openPorts().start())
                .hasMessageContaining("with a directory");
    }

    private static String send(Node node) {
        return node.group("g").submit(Bytes.utf8("x")).join().orThrow().toUtf8();
    }
}
