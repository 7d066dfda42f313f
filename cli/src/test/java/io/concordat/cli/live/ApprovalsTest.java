package io.concordat.cli.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.cli.Ran;
import io.concordat.client.ApprovalsNeeded;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ClientLines;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Two of the administrators a, b and c must approve. The tests share one cluster, which the last two take apart. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ApprovalsTest {
    @TempDir
    static Path home;

    private static TestCluster cluster;
    private static String invite;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TestCluster(home.resolve("a"), 1);
        as("a", "client add --role admin --name b --out " + home.resolve("b")).exits(0);
        as("a", "client add --role admin --name c --out " + home.resolve("c")).exits(0);
        as("a", "client add --name shop --all --out " + home.resolve("shop")).exits(0);
        invite = "member add --host 127.0.0.1 --base-port " + PortAllocator.freeRun(10);
        as("a", invite).exits(0);
        assertThat(as("a", "change ls").exits(0).out()).isEmpty();
        as("a", "config set admin.approvals 4").exits(2);
        assertThat(as("a", "config set admin.approvals 2").exits(0).err()).contains("raft trusts every member");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Ran as(String party, String command) {
        return Ran.json((command + " --timeout 30s --cluster " + home.resolve(party)).split(" ", -1));
    }

    private static String proposed(String party, String command) {
        Map<String, Object> error = as(party, command).exits(9).error();
        assertThat(error).containsEntry("error", "APPROVALS_NEEDED");
        return String.valueOf(error.get("digest"));
    }

    private static ConcordatAdmin admin(String party) {
        return ConcordatAdmin.connect(home.resolve(party).resolve(ClientFile.ADMIN));
    }

    @Test
    @Order(1)
    void raisingTheThresholdHasVoidedTheToken() {
        assertThat(as("a", "member ls").exits(0).objects()).hasSize(1);
        assertThat(as("a", "client ls").exits(0).out()).doesNotContain("join node");
        as("a", invite).exits(2);
    }

    @Test
    @Order(2)
    void aChangeWaitsForASecondAdministrator() {
        String digest = proposed("a", "config set limits.name-bytes 100");
        assertThat(proposed("a", "config set limits.name-bytes 100")).isEqualTo(digest);
        String rival = proposed("c", "config set admin.approvals 1");
        assertThat(as("b", "change ls").exits(0).out()).contains(digest, rival, "'limits.name-bytes'", "'2' -> '1'");
        as("b", "change approve " + digest.substring(0, 12)).exits(2);
        as("b", "change approve " + digest).exits(0);
        as("c", "change approve " + digest).exits(0);
        as("b", "change approve " + rival).exits(8);
        assertThat(as("b", "change ls").exits(0).out()).isEmpty();
    }

    @Test
    @Order(3)
    void withdrawnAndRefusedRequestsDoNotCount() {
        proposed("a", "config set limits.name-bytes 101");
        as("a", "change withdraw").exits(0);
        assertThat(as("a", "config set limits.state-bytes 60GiB").exits(2).err())
                .contains("jvm.heap");
        assertThat(as("b", "change ls").exits(0).out()).isEmpty();
        proposed("b", "config set limits.name-bytes 101");
        as("c", "config set limits.name-bytes 101").exits(0);
    }

    @Test
    @Order(3)
    void twoAdministratorsPlanTheSameCreationAndSeeItsLimits() {
        try (ConcordatAdmin a = admin("a");
                ConcordatAdmin b = admin("b")) {
            assertThatThrownBy(() -> a.addGroup("more", List.of("counter"))).isInstanceOf(ApprovalsNeeded.class);
            assertThat(b.pendingChanges().get(0).difference())
                    .anyMatch(line -> line.contains("limits.state-bytes") && line.contains("127MiB"))
                    .anyMatch(line -> line.contains("limits.state-bytes-per-client"));
            assertThat(b.addGroup("more", List.of("counter")).settings().values())
                    .containsEntry("limits.state-bytes", "127MiB");
        }
    }

    @Test
    @Order(3)
    void oneRoundEnrolsAndRestrictsTheKeysOfATable() throws Exception {
        String line = Ran.json("prepare", home.resolve("audit").toString(), "--client", "--name", "audit")
                .exits(0)
                .object()
                .get("line")
                .toString();
        Files.writeString(home.resolve("audit.txt"), line);
        Path table = Files.writeString(home.resolve("keys.txt"), "audit read:*: audit.txt\nshpo none\n");
        assertThat(as("a", "client apply " + table).exits(2).err()).contains("keys.txt, row 2", "'shpo'");
        assertThat(as("b", "change ls").exits(0).out()).isEmpty();

        Files.writeString(table, "audit read:*: audit.txt\nshop write:main:lock/\n");
        String digest = proposed("a", "client apply " + table);
        assertThat(as("b", "change ls").exits(0).out())
                .contains(digest, ClientLines.client(line).key().toHex())
                .contains("'audit', may read everything in every group", "'shop', may write under 'lock/'");
        Map<String, Object> done = as("b", "client apply " + table).exits(0).object();
        assertThat(as("c", "client apply " + table).exits(0).object()).isEqualTo(done);
        as("shop", "counter add x").exits(8);
    }

    @Test
    @Order(4)
    void rightsBindAnAdministratorAndItsBackups() {
        try (ConcordatAdmin a = admin("a");
                ConcordatAdmin b = admin("b")) {
            assertThatThrownBy(() -> a.setRights("c", List.of())).isInstanceOf(ApprovalsNeeded.class);
            b.approve(b.pendingChanges().get(0).digest());
            assertThatThrownBy(() -> a.setRights("b", List.of(Right.read("*", ""))))
                    .isInstanceOf(ApprovalsNeeded.class);
            b.approve(b.pendingChanges().get(0).digest());
        }
        try (ConcordatClient c = ConcordatClient.connect(home.resolve("c/admin.toml"))) {
            assertThat(c.counters().add("x", 1).join().toString()).contains("no right to write");
        }
        assertThat(as("c", "backup " + home.resolve("refused")).exits(8).err()).contains("read the whole group");
        as("b", "backup " + home.resolve("saved")).exits(0);
    }

    @Test
    @Order(5)
    void anAdministratorEndsTheSessionsOfAnotherKeyOnlyAfterItsRevocation() {
        Object session =
                as("shop", "lock acquire door --ttl 10m").exits(0).object().get("session");
        assertThat(as("c", "session end " + session).exits(8).err()).contains("revoke that key first");
        as("a", "lock acquire door --wait 0s").exits(5);
        as("c", "change approve " + proposed("b", "client revoke shop")).exits(0);
        as("c", "session end " + session).exits(0);
        as("a", "lock acquire door --wait 0s").exits(0);
    }

    @Test
    @Order(5)
    void aRestoreAddsAnAdministratorOnlyIfOneDecidesAlone() {
        String backup = home.resolve("joint.backup").toString();
        as("a", "backup " + backup).exits(0);
        Path joint = home.resolve("joint");
        assertThat(Ran.json("restore", backup, joint.toString()).exits(2).err())
                .contains("would admit 0 of the administrators");
        Ran.json("restore", backup, joint.toString(), "--keep-all-keys").exits(0);
        assertThat(joint.resolve(ClientFile.ADMIN)).doesNotExist();
        assertThat(ClusterFile.read(joint.resolve(ClusterFile.NAME)).enrolled())
                .filteredOn(EnrolledClient::admin)
                .hasSize(3);

        Path alone = home.resolve("alone");
        Ran lowered = Ran.json("restore", backup, alone.toString(), "--keep-all-keys", "--set", "admin.approvals=1");
        assertThat(lowered.exits(0).out()).contains("'b'", "'c'", "were restricted");
        assertThat(alone.resolve(ClientFile.ADMIN)).exists();
    }

    @Test
    @Order(6)
    void anAdministratorMayApproveItsOwnRevocation() {
        String approve = "change approve " + proposed("b", "client revoke c");
        assertThat(as("c", approve).exits(9).err()).contains("who stays completes it");
        assertThat(as("b", approve).exits(0).err()).contains("one lost key stops all changes");
    }

    @Test
    @Order(7)
    void aRecoveryDropsALostKey() throws Exception {
        cluster.stop(1);
        String node = cluster.home(1).toString();
        Ran.json("recover", node, "--yes", "--drop-key", "misspelt").exits(2);
        assertThat(Ran.json("recover", node, "--yes", "--drop-key", "b")
                        .exits(0)
                        .out())
                .contains("admin.approvals falls to 1");
        cluster.start(1);
        try (ConcordatAdmin a = admin("a")) {
            assertThat(a.renew().clients()).filteredOn(EnrolledClient::admin).hasSize(1);
        }
    }
}
