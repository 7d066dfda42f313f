package io.concordat.net;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.handshake.GuestRefused;
import io.concordat.net.internal.handshake.GuestService;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.net.internal.keys.Ed25519Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Secrets and keys as editors and shells save them. */
class SavedSecretsTest {
    private static final String SECRET = "0123456789abcdef0123456789abcdef\nfedcba9876543210\n";
    private static final Bytes CLUSTER = TestCluster.CLUSTER;

    @TempDir
    Path home;

    private static List<byte[]> variants(String text) {
        String windows = text.replace("\n", "\r\n");
        return List.of(
                windows.getBytes(UTF_8),
                text.replace("\n", " \r").getBytes(UTF_8),
                ("\ufeff" + text).getBytes(UTF_8),
                ("\ufeff" + windows).getBytes(UTF_16LE),
                text.getBytes(UTF_16LE),
                text.getBytes(UTF_16));
    }

    private Path saved(byte[] content) throws IOException {
        return Files.write(Files.createTempFile(home, "saved", ""), content);
    }

    private static Bytes administrator(ClusterSecret secret) {
        return secret.administrator(CLUSTER).publicKey();
    }

    @Test
    void everyWayToSaveATextGivesTheSameSecretAndKey() throws IOException {
        ClusterSecret plain = ClusterSecret.read(saved(SECRET.getBytes(UTF_8)));
        assertThat(plain.verbatim()).isEmpty();
        for (byte[] content : variants(SECRET)) {
            assertThat(administrator(ClusterSecret.read(saved(content)))).isEqualTo(administrator(plain));
        }
        Ed25519Key key = TestCluster.unknownKey();
        for (byte[] content : variants(key.pem())) {
            if (Arrays.equals(content, key.pem().getBytes(UTF_16LE))) {
                assertThatThrownBy(() -> Ed25519Key.read(saved(content))).hasMessageContaining("byte order mark");
            } else {
                assertThat(Ed25519Key.read(saved(content)).seed()).isEqualTo(key.seed());
            }
        }
    }

    @Test
    void randomBytesAreNoText() throws IOException {
        assertThat(ClusterSecret.read(saved(
                                Bytes.fromHex("fffe" + "0d0a9f41".repeat(20)).toArray()))
                        .verbatim())
                .isEmpty();
    }

    @Test
    void aClusterOfTheReleaseBeforeKeepsItsSecretAndIsFound() throws Exception {
        ClusterSecret read = ClusterSecret.read(saved(("\ufeff" + SECRET).getBytes(UTF_8)));
        // What release 0.3 derives from this file.
        Bytes enrolled = Bytes.fromHex("2d68ec7df3199b07f0da9c5c093cd97ffb3b3e3f5b1053178d37f0849ed3561e");
        ClusterSecret ofCluster = read.of(CLUSTER, List.of(enrolled));
        assertThat(administrator(ofCluster)).isEqualTo(enrolled);
        assertThat(administrator(read.of(CLUSTER, List.of()))).isNotEqualTo(enrolled);

        try (TestCluster cluster = new TestCluster(true, 1);
                GuestTransport withFile = new GuestTransport(read, TestCluster.unknownKey(), null);
                GuestTransport withText =
                        new GuestTransport(read.of(CLUSTER, List.of()), TestCluster.unknownKey(), null)) {
            NettyTransport node = cluster.bound(cluster.config(1));
            node.serve(new GuestService(ofCluster, question -> question));
            node.start(new Recorder(1), new Recorder(1));
            assertThat(withFile.ask(node.peerAddress(), CLUSTER).join()).isEqualTo(CLUSTER);
            assertThatThrownBy(() -> withText.ask(node.peerAddress(), CLUSTER).join())
                    .hasCauseInstanceOf(GuestRefused.class);
        }
    }
}
