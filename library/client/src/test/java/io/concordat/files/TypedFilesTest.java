package io.concordat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.net.internal.keys.Ed25519Key;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files and hosts as people and their editors write them. */
class TypedFilesTest {
    private static final String CLUSTER = new ClusterFile(
                    Bytes.wrap(new byte[16]),
                    "raft",
                    List.of(new ClusterFile.NodeEntry(1, "a", 7400, 7401, Bytes.wrap(new byte[32]))),
                    List.of(),
                    List.of(),
                    List.of(new ClusterFile.GroupEntry(0, "main", List.of("counter"))),
                    Settings.NONE,
                    new TreeMap<>(),
                    Revisions.OLDEST)
            .write();

    @TempDir
    private Path home;

    private NodeFile node(String text, String charset) throws IOException {
        Files.writeString(home.resolve(NodeFile.NAME), text, Charset.forName(charset));
        return NodeFile.read(home);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkIsRead(String charset) throws IOException {
        assertThat(node("\ufeffnode = 2\r\n# Büro\r\n", charset).node()).isEqualTo(2);
    }

    @Test
    void aDirectoryWithoutAnAdministratorsKeyNamesTheCure() {
        assertThatThrownBy(() -> ClientFile.read(home.resolve(ClientFile.ADMIN)))
                .hasMessageContaining("needs an administrator's key");
    }

    @Test
    void aWindowsPathStandsInSingleQuotes() throws IOException {
        String text = "node = 1\nform.secret-file = 'C:\\keys\\new'";
        NodeFile read = node(text, "UTF-8");

        assertThat(ConfigKeys.text(node(read.write(), "UTF-8").settings(), "form.secret-file"))
                .isEqualTo("C:\\keys\\new");
        assertThatThrownBy(() -> node(text.replace('\'', '"'), "UTF-8"))
                .isInstanceOfSatisfying(
                        ConfigRefused.class, e -> assertThat(e.expected()).contains("single quotes"));
    }

    @Test
    void mistakesAreNamed() {
        assertThatThrownBy(() -> node("node = 1\n# Büro\n", "ISO-8859-1")).hasMessageContaining("line 2 is not UTF-8");
        assertThatThrownBy(() -> node("node = 1\nlisten = ['a']", "UTF-8"))
                .hasMessageContaining("listen is a text, not a list");
        assertThatThrownBy(() -> ClusterFile.parse(CLUSTER.replace("[settings]", "tls = false\n[settings]"), "c"))
                .hasMessageContaining("'tls' in [[member]]");
        assertThatThrownBy(() -> ClusterFile.parse(CLUSTER.replace("7400", "130010"), "c"))
                .hasMessageContaining("130010 is not a port");
        assertThatThrownBy(() -> ClientFile.parse("key = SECRET", "c"))
                .hasMessageContaining("line 1")
                .hasMessageNotContaining("SECRET");
    }

    @Test
    void theEngineRevisionIsTwoUnlessTheGroupsNameAnother() {
        ClusterFile released = ClusterFile.parse(CLUSTER, "c");
        String newer = released.withRevision(3).write();

        assertThat(released.revision()).isEqualTo(2);
        assertThat(released.write()).doesNotContain("revision");
        assertThat(ClusterFile.parse(newer, "c").revision()).isEqualTo(3);
        assertThat(ClusterFile.parse(newer, "c").agreed()).isEqualTo(released.agreed());
        assertThatThrownBy(() -> ClusterFile.parse(newer + "[[group]]\nid=1\nname='b'\nservices=[]\nrevision=2", "c"))
                .hasMessageContaining("revisions [3, 2]");
    }

    @Test
    void oldSpellingsAreSentAsTheyAreAndNewOnesAsOldOnes() {
        String settings =
                """
                raft.election-timeout = "1000 ms"
                snapshot.every-bytes = "64mib"
                pbft.request-timeout = "1.5s"
                snapshot.write-rate = "1g"
                tls = "True"
                limiter.keys = ["a", "b"]
                """;
        assertThat(ClusterFile.parse(CLUSTER.replace("raft", "Raft") + settings, "c")
                        .agreed())
                .containsEntry("raft.election-timeout", "1000 ms")
                .containsEntry("snapshot.every-bytes", "64mib")
                .containsEntry("pbft.request-timeout", "1500ms")
                .containsEntry("snapshot.write-rate", "1024MiB")
                .containsEntry("tls", "true")
                .containsEntry("limiter.keys", "a,b")
                .containsEntry("protocol", "raft");
    }

    @ParameterizedTest
    @CsvSource({
        "raft.election-timeout,500ms,,true",
        "raft.election-timeout,1s,1000ms,true",
        "raft.election-timeout,500001us,,false",
        "raft.election-timeout,soon,,false",
        "raft.heartbeat-interval,50ms,,false",
        "tls,false,,false",
        "protocol,raft,,false",
        "unknown,1,,false"
    })
    void settingsAreComparedByValue(String key, String one, @Nullable String other, boolean same) {
        assertThat(ConfigKeys.same(key, one, other)).isEqualTo(same);
    }

    @Test
    void anyTextIsWrittenAsToml() throws IOException {
        NodeFile file = new NodeFile(1, Settings.of(Map.of("listen", "\"a\\b\"\nnode = 2")));
        assertThat(node(file.write(), "UTF-8")).isEqualTo(file);
    }

    @Test
    void aMountedSecretIsRead() throws IOException {
        ClientFile client = new ClientFile(Ed25519Key.generate(new SecureRandom()), false);
        Path file = Files.writeString(home.resolve("..data"), client.write());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
        Path link = Files.createSymbolicLink(home.resolve(ClientFile.NAME), file);
        assertThat(ClientFile.read(link).write()).isEqualTo(client.write());
    }

    @ParameterizedTest
    @CsvSource({
        "' a ',a:1",
        "a_b.example.:9,a_b.example.:9",
        "::1,[::1]:1",
        "[::1],[::1]:1",
        "[fe80::1%br-0]:9,[fe80::1%br-0]:9",
        "10.0.0.1,10.0.0.1:1"
    })
    void hosts(String typed, String address) {
        assertThat(HostAddress.parse(typed, 1)).hasToString(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b c", "a;b", "http://a", "a:", "\"a\"", "10.0.0.256", "1:2:3", "a/b"})
    void otherTextsAreNoHosts(String typed) {
        assertThatThrownBy(() -> HostAddress.parse(typed, 1)).hasMessageContaining("is not a host");
    }
}
