package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.change.internal.MemberKeys;
import io.concordat.client.MemberAddress;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ClientLines;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys of removed members and revoked clients, in a running cluster and in its successors. */
@Tag("slow")
class EndedKeysTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<Right> READING = List.of(Right.read("main", "counter/"));
    private static final List<Right> WRITING = List.of(Right.write("main", "counter/"));

    @TempDir
    Path home;

    private PortCluster cluster(String protocol, int nodes) throws IOException {
        return new PortCluster(home.resolve("c"), protocol, nodes, Map.of("log.sync", "false"));
    }

    /** As release 0.15 has written it. */
    private static void forgetNames(PortCluster cluster, int nodes) throws IOException {
        for (int node = 0; node <= nodes; node++) {
            Path file = (node == 0 ? cluster.directory : cluster.home(node)).resolve(ClusterFile.NAME);
            Files.writeString(
                    file, ClusterFile.read(file).withNames(new TreeMap<>()).write());
        }
    }

    /** An administrator that sees no directory of a node. */
    private static ConcordatAdmin elsewhere(Path directory) throws IOException {
        return ConcordatAdmin.connectWithText(
                Files.readString(directory.resolve(ClientFile.ADMIN)),
                Files.readString(directory.resolve(ClusterFile.NAME)),
                PATIENCE);
    }

    private static Bytes keyIn(Path directory) {
        return ClientFile.read(directory.resolve(ClientFile.NAME)).key().publicKey();
    }

    private EnrolledClient client(String name) throws IOException {
        return ClientLines.client(ClientLines.prepareClient(home.resolve(name), name));
    }

    private static List<Bytes> keys(Configuration configuration) {
        return configuration.membership().clientKeys();
    }

    private static Configuration storedIn(Path directory) {
        ClusterFile first = ClusterFile.read(directory.resolve(ClusterFile.NAME));
        return Objects.requireNonNull(EpochsFile.read(directory, first).configuration());
    }

    private Configuration restored(ClusterRestore restore, String name) throws IOException {
        restore.onWarning(ignored -> {}).into(home.resolve(name));
        return storedIn(home.resolve(name));
    }

    private static Optional<List<Right>> rightsOf(ClusterMember member, Configuration in) {
        return in.rights(MemberKeys.of(in, member).orElseThrow());
    }

    @Test
    void theKeysOfARemovedMemberAndARevokedClientNeverReturn() throws Exception {
        try (PortCluster cluster = cluster("pbft", 5);
                ConcordatAdmin ops = elsewhere(cluster.directory)) {
            cluster.startAll();
            EnrolledClient shop = client("shop");
            EnrolledClient other = client("other");
            Bytes ofNode = ops.configuration().roster().member(5).orElseThrow().key();
            Bytes ofProgram = keyIn(cluster.home(5));
            assertThatThrownBy(() -> ops.addClient(new EnrolledClient("program", ofProgram, false)))
                    .hasMessageContaining("belongs to node 5");
            ops.change(
                    next -> next.withClients(Stream.concat(next.clients().stream(), Stream.of(shop, other))
                            .toList()),
                    added -> true);

            assertThat(keys(ops.remove(5))).doesNotContain(ofProgram).contains(keyIn(cluster.home(4)));
            long epoch = ops.revokeClient("shop").epoch();

            List<ThrowingCallable> revivals = List.of(
                    () -> ops.addClient(shop, READING),
                    () -> ops.addClient(new EnrolledClient("boss", shop.key(), true)),
                    () -> ops.rotateClient("other", shop.key()),
                    () -> ops.addUnrestrictedClient(new EnrolledClient("program", ofProgram, false)),
                    () -> ops.addLearner(ofNode, cluster.address(6)));
            for (ThrowingCallable revival : revivals) {
                assertThatThrownBy(revival).hasMessageContaining("cannot be enrolled again");
            }
            assertThat(ops.configuration().epoch()).isEqualTo(epoch);
        }
    }

    @Test
    void anOldClusterAsksForTheKeyOfAFounderAndItsRestoreAdmitsNoUnnamedKey() throws Exception {
        try (PortCluster cluster = cluster("raft", 3)) {
            forgetNames(cluster, 3);
            cluster.startAll();
            try (ConcordatAdmin ops = elsewhere(cluster.directory)) {
                Bytes third = keyIn(cluster.home(3));
                for (Map<Integer, Bytes> given : List.of(
                        Map.<Integer, Bytes>of(), Map.of(3, client("typo").key()))) {
                    assertThatThrownBy(() -> ops.withClientKeysOfNodes(given).remove(3))
                            .hasMessageContainingAll("does not know the client key of node 3", third.toHex());
                }
                assertThat(keys(ops.withClientKeysOfNodes(Map.of(3, third)).remove(3)))
                        .doesNotContain(third);
                ops.backup(home.resolve("backup"));
            }
        }
        Bytes shared = keyIn(home.resolve("c"));
        Bytes[] ofMembers = {keyIn(home.resolve("c/node-1")), keyIn(home.resolve("c/node-2"))};

        assertThat(keys(restored(
                        ClusterRestore.from(home.resolve("backup"))
                                .keepAllKeys()
                                .keepKey(shared.toHex()),
                        "again")))
                .contains(shared)
                .doesNotContain(ofMembers);

        Files.delete(home.resolve("c/node-2/client.toml"));
        ClusterRecovery.of(home.resolve("c/node-1")).onWarning(ignored -> {}).run();
        assertThat(keys(storedIn(home.resolve("c/node-1"))))
                .contains(shared, ofMembers[0])
                .doesNotContain(ofMembers[1]);
    }

    @Test
    void aRestoreAdmitsOldKeysOnlyByTheNewestEpochsOrByChoice() throws Exception {
        Path backup = home.resolve("backup");
        Path epochs = home.resolve("c").resolve(EpochsFile.NAME);
        EnrolledClient shop = client("shop");
        EnrolledClient revoked = client("revoked");
        EnrolledClient later = client("later");
        try (PortCluster cluster = cluster("raft", 1)) {
            cluster.startAll();
            cluster.admin.addClient(shop, WRITING);
            Files.writeString(home.resolve("stale"), EpochsFile.text(cluster.admin.history()));
            cluster.admin.addClient(revoked, WRITING);
            cluster.admin.backup(backup);
            cluster.admin.revokeClient("revoked");
            cluster.admin.setRights("shop", READING);
            cluster.admin.addClient(later, READING);
            EpochsFile.write(cluster.directory, cluster.admin.history());
        }
        Bytes ofMember = keyIn(home.resolve("c/node-1"));

        assertThat(keys(restored(ClusterRestore.from(backup), "plain")))
                .doesNotContainAnyElementsOf(keys(storedIn(home.resolve("c"))))
                .doesNotContain(revoked.key());
        Configuration chosen = restored(ClusterRestore.from(backup).keepKey("shop"), "chosen");
        assertThat(chosen.rights(shop.key())).contains(WRITING);
        assertThat(keys(chosen)).doesNotContain(revoked.key());
        assertThat(keys(restored(ClusterRestore.from(backup).keepAllKeys(), "all")))
                .contains(revoked.key())
                .doesNotContain(ofMember);

        Configuration newest = restored(ClusterRestore.from(backup).epochs(epochs), "newest");
        assertThat(keys(newest))
                .contains(later.key(), keyIn(home.resolve("c")))
                .doesNotContain(revoked.key(), ofMember);
        assertThat(newest.rights(shop.key())).contains(READING);
        assertThat(List.of(revoked.key(), ofMember)).allMatch(newest::hasEnded);
        assertThat(MemberKeys.of(newest, newest.roster().members().get(0)))
                .contains(keyIn(home.resolve("newest/node-1")));

        Map.of(
                        "is older than the backup", ClusterRestore.from(backup).epochs(home.resolve("stale")),
                        "belongs to cluster", ClusterRestore.from(backup).epochs(home.resolve("plain/epochs")),
                        "cannot be kept",
                                ClusterRestore.from(backup).epochs(epochs).keepKey("revoked"),
                        "the key of an old member", ClusterRestore.from(backup).keepKey(ofMember.toHex()),
                        "would admit 0 of the administrators",
                                ClusterRestore.from(backup).set("admin.approvals", "2"))
                .forEach((reason, restore) -> assertThatThrownBy(() -> restore.into(home.resolve("refused")))
                        .hasMessageContaining(reason));
        assertThat(home.resolve("refused")).doesNotExist();
    }

    @Test
    void aRestoreLiftsNoRestrictionOfAMember() throws Exception {
        Path backup = home.resolve("backup");
        try (PortCluster cluster = cluster("raft", 1)) {
            cluster.startAll();
            cluster.admin.setRights(keyIn(cluster.home(1)).toHex(), READING);
            cluster.admin.backup(backup);
        }

        Configuration grown = restored(ClusterRestore.from(backup).nodes(3), "grown");
        assertThat(grown.roster().members().stream().map(member -> rightsOf(member, grown)))
                .containsExactly(Optional.of(READING), Optional.of(List.of()), Optional.of(List.of()));
    }

    @Test
    void aRestoreGivesNoRightsToAMemberWhoseOldKeyIsUnknownAndMayHaveBeenRestricted() throws Exception {
        Path backup = home.resolve("backup");
        try (PortCluster cluster = cluster("raft", 1)) {
            forgetNames(cluster, 1);
            cluster.startAll();
            try (ConcordatAdmin ops = elsewhere(cluster.directory)) {
                ops.setRights(keyIn(cluster.home(1)).toHex(), READING);
                ops.backup(backup);
            }
        }

        Configuration again = restored(ClusterRestore.from(backup), "again");
        assertThat(rightsOf(again.roster().members().get(0), again)).contains(List.of());
    }

    @Test
    void aRecoveryFollowsRevocationsThatOnlyTheDirectoryOfTheClusterHas() throws Exception {
        EnrolledClient shop = client("shop");
        try (PortCluster cluster = cluster("raft", 3)) {
            cluster.startAll();
            cluster.admin.addClient(shop, WRITING);
            cluster.awaitEpoch(cluster.admin.renew().epoch());
            cluster.stop(3);
            cluster.admin.revokeClient("shop");
            EpochsFile.write(cluster.directory, cluster.admin.history());
        }

        ClusterRecovery.of(home.resolve("c/node-3")).onWarning(ignored -> {}).run();

        Configuration recovered = storedIn(home.resolve("c/node-3"));
        List<Bytes> ended = List.of(shop.key(), keyIn(home.resolve("c/node-1")), keyIn(home.resolve("c/node-2")));
        assertThat(keys(recovered)).contains(keyIn(home.resolve("c/node-3"))).doesNotContainAnyElementsOf(ended);
        assertThat(ended).allMatch(recovered::hasEnded);
    }

    @Test
    void aNewMemberHasOnlyNamedRightsOrThoseOfTheMemberThatItReplaces() throws Exception {
        try (PortCluster cluster = cluster("raft", 3)) {
            cluster.startAll();
            ConcordatAdmin admin = cluster.admin;
            admin.setRights(keyIn(cluster.home(2)).toHex(), READING);
            JoinToken all = Invitations.invite(
                    admin, cluster.address(4), "", PATIENCE, JoinTerms.learner().unrestricted());
            assertThat(rightsOf(all.member(), all.configuration())).isEmpty();
            ClusterMember plain = Invitations.join(
                    Invitations.invite(admin, cluster.address(4), PATIENCE, false),
                    cluster.home(4),
                    Map.of(),
                    PATIENCE);
            assertThat(rightsOf(plain, admin.configuration())).contains(List.of());

            cluster.start(4);
            assertThat(rightsOf(plain, admin.replace(2, 4))).contains(READING);

            cluster.stop(3);
            JoinToken successor = Invitations.replace(admin, 3, PATIENCE);
            assertThat(rightsOf(successor.member(), successor.configuration())).isEmpty();
            admin.remove(successor.member().node());
            admin.revokeClient(keyIn(cluster.home(3)));
            JoinToken orphan = Invitations.replace(admin, 3, PATIENCE);
            assertThat(rightsOf(orphan.member(), orphan.configuration())).contains(List.of());
        }
    }

    @Test
    void theKeyOfAGroupOfOneEndsWhenItsMemberIsReplaced() throws Exception {
        Path first = home.resolve("first");
        int port = PortAllocator.freeRun(20);
        try (Node one = Concordat.node(first)
                        .raft("a=127.0.0.1:" + port)
                        .openPorts()
                        .host("tickets", Tickets::new)
                        .start();
                ConcordatAdmin ops = elsewhere(first)) {
            MemberAddress at = new MemberAddress("127.0.0.1", port + 10, port + 11);
            Invitations.join(Invitations.invite(ops, at, PATIENCE, false), home.resolve("second"), Map.of(), PATIENCE);
            try (Node two = Concordat.node(home.resolve("second"))
                    .host("tickets", Tickets::new)
                    .start()) {
                Configuration now = ops.replace(one.id(), two.id());

                assertThat(keys(now)).doesNotContain(keyIn(first));
                assertThat(now.rights(keyIn(home.resolve("second")))).isEmpty();
            }
        }
    }
}
