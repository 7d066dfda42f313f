package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.config.Settings;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.node.Founding.Result;
import io.concordat.node.internal.founding.FounderDirectory;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoundingTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d");
    private static final Map<String, String> SETTINGS = Map.of("groups", "tally");

    @TempDir
    Path root;

    private final List<String> lines = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private String admin;
    private Path a;

    @BeforeEach
    void prepare() throws IOException {
        for (String name : NAMES) {
            lines.add(Founding.prepare(root.resolve(name), name + "=127.0.0.1:" + PortAllocator.freeRun(2)));
        }
        admin = Founding.prepareAdministrator(root.resolve("ops"));
        a = root.resolve("a");
    }

    @AfterEach
    void close() {
        nodes.forEach(Node::close);
    }

    private Founding with(Map<String, String> settings) {
        return new Founding("pbft", lines, admin, settings);
    }

    private Founding withLast(String line) {
        return new Founding("pbft", List.of(lines.get(0), lines.get(1), lines.get(2), line), admin, SETTINGS);
    }

    private boolean startsFresh() throws IOException {
        try (DataDirectory data = DataDirectory.open(
                a.resolve("data"), ClusterFile.read(a.resolve("cluster.toml")).id(), 1)) {
            return data.fresh();
        }
    }

    private static void delete(Path home, String... names) throws IOException {
        for (String name : names) {
            DurableFiles.deleteTree(home.resolve(name));
        }
    }

    private Node start(String name) throws StartRefused {
        Node node = Concordat.node(root.resolve(name))
                .set("client.timeout", "60s")
                .host("tally", Tally::new)
                .start();
        nodes.add(node);
        return node;
    }

    @Tag("slow")
    @Test
    void pbftFoundersServeAndACorrectedOneRecoversAndIsReplaced() throws Exception {
        foundWithOneMistake("pbft");
    }

    @Tag("nightly")
    @Test
    void raftFoundersServeAndACorrectedOneRecoversAndIsReplaced() throws Exception {
        foundWithOneMistake("raft");
    }

    @Test
    void eachMissingDefenceHasOneWarningWhoseAdviceRemovesIt() throws IOException {
        assertThat(with(SETTINGS).warnings()).hasSize(2);
        assertThat(new Founding("raft", lines, admin, SETTINGS).warnings()).isEmpty();

        List<String> admins = List.of(
                admin,
                Founding.prepareAdministrator(root.resolve("x")),
                Founding.prepareAdministrator(root.resolve("y")));
        Map<String, String> defended = Map.of("admin.approvals", "2");
        assertWarns(new Founding("pbft", lines.subList(0, 3), admins, defended), "tolerates no faulty member");
        assertWarns(new Founding("pbft", lines, admins, defended), "can block an upgrade");
        lines.add(Founding.prepare(root.resolve("e"), "e=127.0.0.1:" + PortAllocator.freeRun(2)));
        assertThat(new Founding("pbft", lines, admins, defended).warnings()).isEmpty();
        assertThat(new Founding("raft", lines, admins, defended).warnings())
                .satisfiesExactly(
                        first -> assertThat(first).contains("raft trusts every member"),
                        second -> assertThat(second).contains("log.unexecuted-commands"));

        for (String key : defended.keySet()) {
            Map<String, String> without = new TreeMap<>(defended);
            without.remove(key);
            assertWarns(new Founding("pbft", lines, admins, without), key);
        }
        for (Map.Entry<String, String> weaker : List.of(
                Map.entry("admin.approvals", "1"),
                Map.entry("admin.approvals", "3"),
                Map.entry("pbft.rotation-interval", "off"),
                Map.entry("log.unexecuted-commands", "off"),
                Map.entry("pbft.rotation-exempt", "main"),
                Map.entry("pbft.replace-slow-primary", "false"))) {
            Map<String, String> changed = new TreeMap<>(defended);
            changed.put(weaker.getKey(), weaker.getValue());
            assertWarns(new Founding("pbft", lines, admins, changed), weaker.getKey());
        }
    }

    private static void assertWarns(Founding founding, String words) {
        assertThat(founding.warnings()).singleElement().asString().contains(words);
    }

    @Test
    void aHeapThatGrowsOnlyForLargeCommandsStaysOutOfTheFingerprint() throws IOException {
        String state = "limits.state-bytes";
        Founding grown = with(Map.of("groups", "tally", state, "200MiB"));
        grown.found(a);

        assertThat(Files.readString(a.resolve("node.toml"))).contains("699MiB");
        assertThat(grown.fingerprint())
                .isNotEqualTo(with(Map.of("groups", "tally", state, "200MiB", "jvm.heap", "699MiB"))
                        .fingerprint());
        assertThat(with(Map.of("groups", "tally", state, "1GiB")).fingerprint())
                .isEqualTo(with(Map.of("groups", "tally", state, "1GiB", "jvm.heap", "2457MiB"))
                        .fingerprint());
    }

    private void foundWithOneMistake(String protocol) throws Exception {
        Founding founding = new Founding(protocol, lines, admin, SETTINGS);
        for (String name : NAMES.subList(0, 3)) {
            founding.found(root.resolve(name));
            start(name);
        }
        Path d = root.resolve("d");
        new Founding(protocol, lines, admin, Map.of("groups", "tally", "jvm.heap", "1GiB")).found(d);
        try (Node outside = start("d")) {
            assertThat(nodes.get(0).group("tally").submit(Bytes.utf8("x")).get())
                    .isEqualTo(new Outcome.Reply(Bytes.utf8("1")));
            assertThat(outside.ready()).isFalse();
        }

        delete(d, "data", "node.toml", "cluster.toml");
        assertThat(founding.found(d)).isEqualTo(Result.WITHOUT_NONCE);
        Node corrected = start("d");
        Eventually.eventually("it recovers", corrected::ready);
        assertThat(corrected.group("tally").submit(Bytes.utf8("y")).get())
                .isEqualTo(new Outcome.Reply(Bytes.utf8("2")));

        founding.found(root.resolve("ops"));
        try (ConcordatAdmin ops = ConcordatAdmin.connect(root.resolve("ops/admin.toml"))) {
            assertThat(ops.set("limits.name-bytes", "1KiB").clients())
                    .filteredOn(EnrolledClient::admin)
                    .extracting(EnrolledClient::name)
                    .containsExactly("admin");
            replaceByLine(ops, corrected);
        }
        assertThat(Founding.prepare(a, founding.members().get(0))).isEqualTo(lines.get(0));
        assertThat(founding.found(a)).isEqualTo(Result.UNCHANGED);
    }

    @Test
    void orderSpellingAndOwnSettingsDoNotChangeTheCluster() throws IOException {
        Founding one = with(Map.of("groups", "x,y", "jvm.heap", "1GiB", "pbft.request-timeout", "3s"));
        Collections.reverse(lines);
        lines.replaceAll(line -> line.replace(" ", "\r\n"));
        Founding other = with(Map.of(
                "groups",
                "y, x",
                "jvm.heap",
                "1024MiB",
                "pbft.request-timeout",
                "3000ms",
                "changes.kept-bytes",
                "200MiB"));

        assertThat(other.fingerprint()).isEqualTo(one.fingerprint());
        one.found(a);
        other.found(root.resolve("b"));
        assertThat(root.resolve("b/cluster.toml")).hasSameTextualContentAs(a.resolve("cluster.toml"));
        assertThat(root.resolve("b/node.toml")).content().contains("200MiB");
    }

    @Test
    void everyTermChangesTheCluster() throws IOException {
        Path d = root.resolve("d");
        String moved = Founding.prepare(d, "d=127.0.0.1:1");
        delete(d, "data", "founder.txt");
        String withNewNonce = Founding.prepare(d, "d=127.0.0.1:1");

        assertThat(List.of(
                        with(SETTINGS),
                        with(Map.of()),
                        with(Map.of("jvm.heap", "1GiB")),
                        with(Map.of("pbft.request-timeout", "3s")),
                        withLast(moved),
                        withLast(withNewNonce),
                        new Founding("raft", lines, admin, SETTINGS),
                        new Founding("pbft", lines, Founding.prepareAdministrator(root.resolve("other")), SETTINGS)))
                .extracting(Founding::fingerprint)
                .doesNotHaveDuplicates();
    }

    @Test
    void keysThatOutliveTheirDataNeverStartFreshAgain() throws IOException {
        Founding founding = with(SETTINGS);
        founding.found(a);
        delete(a, "data", "node.toml", "cluster.toml");

        assertThat(Founding.prepare(a, founding.members().get(0))).isEqualTo(lines.get(0));
        assertThat(founding.found(a)).isEqualTo(Result.WITHOUT_NONCE);
        assertThat(startsFresh()).isFalse();
    }

    @Test
    void aNewNonceDoesNotStandInForThePublishedOne() throws IOException {
        Founding founding = with(SETTINGS);
        delete(a, "data", "founder.txt");
        Founding.prepare(a, founding.members().get(0));

        assertThatThrownBy(() -> founding.found(a)).hasMessageContaining("was prepared for a founding");
    }

    @Test
    void interruptedStepsAreFinishedButOnlyWithTheSameTerms() throws IOException {
        Founding founding = with(SETTINGS);
        Files.move(a.resolve("founder.txt"), a.resolve("founder.txt.part"));
        assertThat(Founding.prepare(a, founding.members().get(0))).isEqualTo(lines.get(0));
        founding.found(a);
        delete(a, "node.toml", "cluster.toml");
        Files.writeString(a.resolve("cluster.toml.part"), "# unfinished");
        assertThat(Founding.prepare(a, founding.members().get(0))).isEqualTo(lines.get(0));

        assertThatThrownBy(() -> start("a")).hasMessageContaining("concordat found");
        assertThatThrownBy(() -> with(Map.of()).found(a)).hasMessageContaining("belongs to cluster");
        assertThat(founding.found(a)).isEqualTo(Result.FOUNDED);
        assertThat(startsFresh()).isTrue();
    }

    @Test
    void noFounderCountsTwice() throws IOException {
        String renamed = Founding.prepare(a, "e=127.0.0.1:1");
        String namesake = Founding.prepare(root.resolve("e"), "a=127.0.0.1:1");
        String neighbour = Founding.prepare(
                root.resolve("f"), "f" + with(SETTINGS).members().get(0));

        assertThatThrownBy(() -> withLast(renamed)).hasMessageContaining("in common");
        assertThatThrownBy(() -> withLast(namesake)).hasMessageContaining("the name 'a'");
        assertThatThrownBy(() -> withLast(neighbour)).hasMessageContaining("share a port");
        assertThatThrownBy(() -> withLast(lines.get(3) + "\n" + namesake)).hasMessageContaining("exactly one");
    }

    @Test
    void aChangedOrWrongLineIsRefused() throws IOException {
        assertThatThrownBy(() -> withLast(lines.get(3).replace(" d=", " e="))).hasMessageContaining("signature");
        assertThatThrownBy(() -> withLast("")).hasMessageContaining("text 4 in the list");
        for (String text :
                List.of("", admin, lines.get(3).substring(0, 200), Files.readString(a.resolve("node.key")))) {
            assertThatThrownBy(() -> withLast(text))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("PRIVATE");
        }
    }

    @Test
    void aCheckTellsEachPartyWhetherItsOwnLineWasReplaced() throws IOException {
        Founding otherFounder = withLast(Founding.prepare(root.resolve("e"), "d=127.0.0.1:1"));
        Founding otherAdmin = new Founding("pbft", lines, Founding.prepareAdministrator(root.resolve("x")), SETTINGS);

        assertThatThrownBy(() -> otherFounder.check(root.resolve("d"))).hasMessageContaining("none of the lines");
        assertThatThrownBy(() -> otherAdmin.check(root.resolve("ops"))).hasMessageContaining("does not have the key");
        assertThat(otherFounder.check(a)).isEqualTo(Result.FOUNDED);
        assertThat(with(SETTINGS).found(a)).isEqualTo(Result.FOUNDED);
        assertThat(with(SETTINGS).check(a)).isEqualTo(Result.UNCHANGED);
    }

    @Test
    void aLineThatItsFounderHasCorrectedIsRefused() throws IOException {
        Path d = root.resolve("d");
        String corrected = Founding.prepare(d, "d=127.0.0.1:1");

        assertThatThrownBy(() -> with(SETTINGS).found(d)).hasMessageContaining("is outdated");
        assertThat(withLast(corrected).found(d)).isEqualTo(Result.FOUNDED);
    }

    @Test
    void aRefusalLeavesTheNonceUnused() throws IOException {
        assertThatThrownBy(() -> with(Map.of("tls", "false"))).hasMessageContaining("TLS");
        assertThatThrownBy(() -> with(Map.of("listen", "127.0.0.1:1"))).hasMessageContaining("has a port");
        assertThatThrownBy(() -> with(Map.of("protocol", "raft"))).hasMessageContaining("pbft and as raft");
        assertThatThrownBy(() -> with(Map.of("limits.state-bytes", "8GiB", "jvm.heap", "512MiB"))
                        .found(a))
                .hasMessageContaining("heap");
        assertThatThrownBy(() -> new Founding("raft", lines.subList(1, 4), admin, SETTINGS).found(a))
                .hasMessageContaining("none of the lines");
        assertThatThrownBy(() -> Founding.prepare(a, "2=127.0.0.1:1")).hasMessageContaining("not a number");
        assertThatThrownBy(() -> Founding.prepare(root, "e=127.0.0.1:1")).hasMessageContaining("nothing was touched");
        assertThatThrownBy(() -> Founding.prepareAdministrator(a)).hasMessageContaining("nothing was touched");

        assertThat(with(SETTINGS).found(a)).isEqualTo(Result.FOUNDED);
    }

    @Test
    void aLineMayBeWrappedAtAnyColumn() {
        String expected = with(SETTINGS).fingerprint();

        for (int width = 10; width <= 80; width++) {
            assertThat(withLast("Hello,\n> " + lines.get(3).replaceAll(".{" + width + "}", "$0\n> "))
                            .fingerprint())
                    .isEqualTo(expected);
        }
    }

    @Test
    void severalAdministratorsCountOnceEachInAnyOrder() throws IOException {
        Path second = root.resolve("second");
        String renamed = Founding.prepareAdministrator(second, "other");
        String named = Founding.prepareAdministrator(second, "ops@b");
        Founding founding = new Founding("pbft", lines, List.of(admin, named), SETTINGS);

        founding.found(second);

        assertThat(ClusterFile.read(second.resolve("cluster.toml")).enrolled())
                .filteredOn(EnrolledClient::admin)
                .extracting(EnrolledClient::name)
                .hasSize(2)
                .contains("ops@b");
        assertThat(founding.fingerprint())
                .isEqualTo(new Founding("pbft", lines, List.of(named, admin), SETTINGS).fingerprint())
                .isNotEqualTo(new Founding("pbft", lines, List.of(admin, renamed), SETTINGS).fingerprint());
        assertThatThrownBy(() -> new Founding("pbft", lines, List.of(named, renamed), SETTINGS))
                .hasMessageContaining("two administrators");
        assertThatThrownBy(() -> with(Map.of("admin.approvals", "2")).found(a))
                .hasMessageContaining("number of administrators");
    }

    @Test
    void theKeysOfAVoterCannotJoinWithANewNonce() throws IOException {
        with(SETTINGS).found(a);
        ClusterFile first = ClusterFile.read(a.resolve("cluster.toml"));
        delete(a, "data", "node.toml", "cluster.toml", "founder.txt");
        Founding.prepare(a, "a=127.0.0.1:1");

        assertThatThrownBy(() -> new FounderDirectory(a).join(first, first.history(), Settings.NONE))
                .hasMessageContaining("may have voted");
    }

    private void replaceByLine(ConcordatAdmin ops, Node lost) throws Exception {
        List<Right> reading = List.of(Right.read("tally", ""));
        ops.setRights("member-d", reading);
        lost.close();
        Path home = root.resolve("successor");
        Path file = a.resolve("cluster.toml");
        Duration timeout = Duration.ofMinutes(1);
        String line = Founding.prepare(home, "d=127.0.0.1:" + PortAllocator.freeRun(2));
        assertThatThrownBy(() -> Invitations.admit(ops, line, JoinTerms.voter()))
                .hasMessageContaining("member replace 4");
        assertThatThrownBy(() -> Invitations.join(file, home, Map.of(), timeout))
                .hasMessageContaining("has not added");

        ClusterMember added = Invitations.replace(ops, 4, line);
        assertThat(Invitations.replace(ops, 4, line)).isEqualTo(added);
        assertThat(Invitations.join(file, home, Map.of(), timeout)).isEqualTo(added);
        start("successor");

        Eventually.eventually(
                "it promotes itself",
                () -> ops.configuration().roster().voter(5).isPresent());
        assertThat(ops.clients())
                .contains(new EnrolledClient(
                        "member-d",
                        ClientFile.read(home.resolve("client.toml")).key().publicKey(),
                        false));
        assertThat(ops.rights("member-d")).contains(reading);
        assertThat(Invitations.join(file, home, Map.of(), timeout).voter()).isTrue();
        assertThatThrownBy(() -> Invitations.admit(ops, lines.get(3), JoinTerms.voter()))
                .hasMessageContaining("removed member");
    }
}
