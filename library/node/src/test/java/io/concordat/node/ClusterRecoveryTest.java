package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Right;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.MemberAddress;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.node.internal.restore.MemberLogs;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.lock.LockRequest;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster has lost its quorum, and continues from one member. */
@Tag("slow")
class ClusterRecoveryTest {
    @TempDir
    Path home;

    @ParameterizedTest
    @CsvSource({"raft,3", "pbft,4"})
    void theSurvivorServesAloneWithAllDataAndTheOldMembersStayOut(String protocol, int nodes) throws Exception {
        TicketCluster cluster = TicketCluster.init(home.resolve("c"), protocol, nodes);
        long fence;
        try (cluster) {
            cluster.startAll();
            // Node 2 is part of every quorum now.
            cluster.stop(nodes);
            cluster.add(7);
            cluster.ticket();
            fence = cluster.fence("held");
            // Under PBFT a member may have voted for the last command and not have stored its certificate.
            cluster.issued();
            cluster.add(0);
        }
        Bytes old = cluster.file().id();

        RestoredCluster made = recovery(cluster.home(2)).run();
        assertThat(made.nodes()).containsExactly(2);
        assertThat(cluster.file().id().toHex()).isEqualTo(made.id()).isNotEqualTo(old.toHex());
        try (cluster) {
            cluster.startAll();
            RunningNode stranger = cluster.start(1, UnaryOperator.identity());
            assertThat(cluster.add(1)).isEqualTo(8);
            assertThat(cluster.issued()).isEqualTo(1);
            assertThat(cluster.ticket()).isEqualTo(made.floor() + 1);
            assertThat(cluster.fence("held")).isGreaterThan(fence);
            assertThat(stranger.status("main").leader()).isZero();
            try (ConcordatAdmin admin = cluster.admin()) {
                ClusterMember added = admin.addLearner(
                        Ed25519Key.generate(new SecureRandom()).publicKey(),
                        new MemberAddress(
                                "127.0.0.1",
                                stranger.entry().peerPort() + 4,
                                stranger.entry().peerPort() + 5));
                assertThat(added.node()).as("no number of an old member").isEqualTo(nodes + 1);
            }
        }
    }

    @Test
    @Tag("nightly")
    void aListenerAndAWaiterOfTheOldClusterAreToldToReconnect() throws Exception {
        try (TicketCluster cluster =
                        TicketCluster.init(home.resolve("c"), "raft", 3).startAll();
                ConcordatClient old = cluster.connect(cluster.directory.resolve(ClientFile.NAME))) {
            cluster.fence("held");
            CompletableFuture<?> waiter = old.locks().acquireAsync(LockRequest.exclusive("held"));
            CompletableFuture<?> listener =
                    old.group("tickets").listen(0, changes -> {}).ended();
            TicketCluster.add(old.group("main"), 1);
            List.of(3, 2, 1).forEach(cluster::stop);

            recovery(cluster.home(1)).run();
            cluster.startAll();

            for (CompletableFuture<?> waiting : List.of(listener, waiter)) {
                assertThatThrownBy(() -> waiting.get(60, TimeUnit.SECONDS)).hasMessageContaining("new cluster.toml");
            }
        }
    }

    @Test
    void aMemberOfAClusterThatHasAQuorumIsNotRecovered() throws Exception {
        try (TicketCluster cluster =
                TicketCluster.init(home.resolve("c"), "raft", 3).startAll()) {
            cluster.add(7);
            cluster.stop(3);
            cluster.add(1);
            Bytes id = cluster.file().id();
            assertThatThrownBy(recovery(cluster.home(3))::run).hasMessageContaining("have a quorum");

            Path key = cluster.home(3).resolve(ClientFile.NAME);
            Files.move(key, home.resolve("aside"));
            assertThatThrownBy(recovery(cluster.home(3))::run).hasMessageContaining("members are running");
            Files.move(home.resolve("aside"), key);

            // A member may have stopped because of its certificate.
            Path settings = cluster.home(3).resolve(NodeFile.NAME);
            Files.writeString(
                    settings, "tls.ca = 'lost.pem'\ntls.certificate = 'lost.pem'\n" + Files.readString(settings));
            assertThatThrownBy(recovery(cluster.home(3))::run).hasMessageContaining("have a quorum");

            try (ConcordatAdmin admin = cluster.admin()) {
                admin.remove(3);
            }
            assertThatThrownBy(recovery(cluster.home(3))::run).hasMessageContaining("refuse the key");
            assertThat(cluster.file().id()).isEqualTo(id);
        }
    }

    @Test
    void aQuorumThatHasShrunkSinceTheMemberStoppedIsNoticed() throws Exception {
        try (TicketCluster cluster =
                TicketCluster.init(home.resolve("c"), "raft", 4).startAll()) {
            cluster.add(7);
            cluster.stop(4);
            try (ConcordatAdmin admin = cluster.admin()) {
                admin.remove(3);
            }
            cluster.stop(3);
            cluster.add(1);

            assertThatThrownBy(recovery(cluster.home(4))::run).hasMessageContaining("have a quorum");
        }
    }

    @Test
    @Tag("nightly")
    void aSilentMemberIsAskedAgainAndThenReported() throws Exception {
        TicketCluster cluster = TicketCluster.init(home.resolve("c"), "raft", 2);
        try (cluster) {
            cluster.startAll().add(7);
        }
        List<String> warnings = new ArrayList<>();
        int port = cluster.file().roster().member(2).orElseThrow().clientPort();
        try (ServerSocket silent = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            recovery(cluster.home(1)).onWarning(warnings::add).run();
        }

        assertThat(warnings).anyMatch(warning -> warning.contains("neither answered nor refused"));
    }

    @ParameterizedTest
    @CsvSource({"1,1", "0,0"})
    void aRecoveryThatRaisesTheRevisionOfAMachineSaysSo(int revisionsBehind, int expected) throws Exception {
        TicketCluster cluster = TicketCluster.init(home.resolve("c"), "raft", 1);
        for (Path directory : List.of(cluster.directory, cluster.home(1))) {
            Path file = directory.resolve(ClusterFile.NAME);
            ClusterFile older = ClusterFile.read(file).withRevision(Revisions.NEWEST - revisionsBehind);
            Files.writeString(file, older.write());
        }
        try (cluster) {
            cluster.startAll().add(7);
        }
        List<String> warnings = new ArrayList<>();

        recovery(cluster.home(1)).onWarning(warnings::add).run();

        assertThat(warnings)
                .filteredOn(warning -> warning.contains("the new one runs " + Revisions.NEWEST))
                .hasSize(expected);
    }

    @Test
    void goingBackOnAMemberThatHasMissedChangesDoesNotUndoThem() throws Exception {
        TicketCluster cluster = TicketCluster.init(home.resolve("c"), "raft", 1);
        Path early = cluster.directory.resolve("early");
        try (cluster;
                ConcordatAdmin admin = cluster.startAll().admin()) {
            admin.addUnrestrictedClient("payroll");
            admin.addGroup("more", List.of("counter"));
            TicketCluster.add(cluster.client().group("more"), 3);
        }
        for (Path file : Volume.walk(cluster.home(1))) {
            Files.copy(file, early.resolve(cluster.home(1).relativize(file)));
        }
        try (cluster;
                ConcordatAdmin admin = cluster.startAll().admin()) {
            admin.revokeClient("payroll");
            admin.removeGroups(List.of("more"));
        }
        DurableFiles.deleteTree(cluster.home(1));
        Path node = Files.move(early, cluster.home(1));
        Path epochs = cluster.directory.resolve("epochs");

        assertThatThrownBy(toEarliestState(node, "tickets")::run).hasMessageContaining("has missed changes");
        Files.copy(epochs, node.resolve("epochs"), StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(toEarliestState(node, "more")::run).hasMessageContaining("more has been removed");
        toEarliestState(node, "tickets").run();

        try (cluster;
                ConcordatAdmin admin = cluster.startAll().admin()) {
            assertThat(admin.configuration().clients())
                    .noneMatch(client -> client.name().equals("payroll"));
        }
    }

    @Test
    void anAdministratorsFileWhoseKeyIsNotEnrolledIsReplacedAndKept() throws Exception {
        TicketCluster cluster = stoppedWithSevenOrders();
        Path stale = cluster.home(1).resolve(ClientFile.ADMIN);
        String text = new ClientFile(Ed25519Key.generate(new SecureRandom()), true).write();
        Files.delete(cluster.directory.resolve(ClientFile.ADMIN));
        SecretFile.create(stale, text);
        Path program = cluster.home(1).resolve(ClientFile.NAME);
        Files.writeString(program, new ClientFile(Ed25519Key.generate(new SecureRandom()), false).write());
        Path kept = cluster.home(1)
                .resolve("before-recovery-" + cluster.file().id().toHex().substring(0, 8));

        recovery(cluster.home(1)).run();

        assertThat(kept.resolve(ClientFile.ADMIN)).hasContent(text);
        assertThat(kept.resolve(ClientFile.NAME)).exists();
        assertThat(cluster.file().clients())
                .contains(ClientFile.read(program).key().publicKey());
        try (cluster;
                ConcordatAdmin admin = ConcordatAdmin.connect(stale)) {
            cluster.startAll().add(0);
            assertThat(admin.set("limits.name-bytes", "100").epoch()).isEqualTo(2);
        }
    }

    @Test
    void theNewestConfigurationAndGroupsThatWereAddedSurviveAlsoInSegments() throws Exception {
        TicketCluster cluster = TicketCluster.init(home.resolve("c"), "raft", 1);
        Files.writeString(
                cluster.home(1).resolve("node.toml"), "log.store = \"segments\"\n", StandardOpenOption.APPEND);
        Configuration last;
        try (cluster;
                ConcordatAdmin admin = cluster.startAll().admin()) {
            cluster.add(7);
            admin.addGroup("more", List.of("counter"));
            TicketCluster.add(cluster.client().group("more"), 3);
            admin.addUnrestrictedClient("shop");
            last = admin.set("limits.name-bytes", "100");
            cluster.add(1);
        }
        assertThat(cluster.home(1).resolve("data/log/segments/MANIFEST")).exists();
        long floor = recovery(cluster.home(1)).run().floor();
        try (cluster;
                ConcordatAdmin admin = cluster.startAll().admin()) {
            assertThat(cluster.add(0)).isEqualTo(8);
            assertThat(TicketCluster.add(cluster.client().group("more"), 0)).isEqualTo(3);
            assertThat(admin.configuration().clients()).isEqualTo(last.clients());
            assertThat(admin.configuration().settings())
                    .isEqualTo(last.withSetting("restore.floor", Long.toString(floor))
                            .settings());
        }
    }

    @Test
    void aRecoveryThatDiesAfterEveryStepIsFinishedByTheNextRunAndKeepsTheOldMember() throws Exception {
        TicketCluster cluster = stoppedWithSevenOrders();
        Path node = cluster.home(1);
        Path settings = node.resolve(NodeFile.NAME);
        Files.writeString(settings, Files.readString(settings), StandardCharsets.UTF_16);
        Files.delete(node.resolve(ClusterFile.NAME));
        Files.createSymbolicLink(node.resolve(ClusterFile.NAME), Path.of("..", ClusterFile.NAME));
        Map<Path, Hash> before = files(node);
        String old = cluster.file().id().toHex();

        assertThatThrownBy(() -> dyingAfter(0, node)).isInstanceOf(CancellationException.class);
        assertThat(files(node)).isEqualTo(before);
        int deaths = 0;
        RestoredCluster made = null;
        while (made == null) {
            try {
                made = dyingAfter(1, node);
            } catch (CancellationException e) {
                deaths++;
                assertThatThrownBy(() -> cluster.start(1, UnaryOperator.identity()))
                        .hasMessageContaining("was interrupted");
            }
        }
        assertThat(deaths).isGreaterThan(20);
        before.remove(Path.of(ClientFile.NAME));
        assertThat(files(node.resolve("before-recovery-" + old.substring(0, 8))))
                .isEqualTo(before);
        try (cluster) {
            assertThat(cluster.startAll().add(0)).isEqualTo(7);
        }
    }

    @Test
    void anObstacleIsFoundBeforehandAndALaterOneOnlyDelaysTheRecovery() throws Exception {
        TicketCluster cluster = stoppedWithSevenOrders();
        Path node = cluster.home(1);
        Path obstacle = Files.createFile(
                node.resolve("before-recovery-" + cluster.file().id().toHex().substring(0, 8)));
        assertRefused(node, obstacle + " is not a directory");
        Files.delete(obstacle);

        assertThatThrownBy(() -> dyingAfter(5, node)).isInstanceOf(CancellationException.class);
        Path later = Files.createDirectory(cluster.directory.resolve("cluster.toml.part"));
        assertThatThrownBy(recovery(node)::run)
                .hasMessageContainingAll("nothing is lost", "cluster.toml.part", "`concordat recover " + node);
        Files.delete(later);

        ClusterRecovery.of(node).run();
        try (cluster) {
            assertThat(cluster.startAll().add(0)).isEqualTo(7);
        }
    }

    @Test
    @Tag("root")
    void volumesThatWouldStopTheRecoveryHalfwayAreRefused() throws Exception {
        Path small = Files.createDirectory(home.resolve("c"));
        assumeTrue(succeeds("mount", "-t", "tmpfs", "-o", "size=900m", "tmpfs", small), "needs root, to mount a tmpfs");
        try {
            TicketCluster cluster = stoppedWithSevenOrders();
            Path node = cluster.home(1);
            Path volume = Files.createDirectory(home.resolve("volume"));
            Path history = Files.createSymbolicLink(node.resolve("data/history"), volume);
            Path old = history.resolve("0-000000000001");
            // The second size would fit, but leave less than disk.reserve.
            for (long mib : List.of(1_000L, 800L)) {
                try (RandomAccessFile sparse = new RandomAccessFile(old.toFile(), "rw")) {
                    sparse.setLength(mib << 20);
                }
                assertRefused(node, "move the files in " + history);
            }
            Files.move(old, home.resolve("aside"));

            Path key = node.resolve(NodeFile.KEY_FILE);
            assertThat(succeeds("mount", "--bind", key, key)).isTrue();
            assertRefused(node, key + " is mounted");
            assertThat(succeeds("umount", key)).isTrue();

            Path slots = node.resolve("data/slots");
            assertThat(succeeds("mount", "--bind", "-o", "ro", slots, slots)).isTrue();
            assertRefused(node, slots + " cannot be changed");
            assertThat(succeeds("mount", "-o", "remount,bind,rw", slots)).isTrue();

            recovery(node).run();
            try (cluster) {
                assertThat(cluster.startAll().add(1)).isEqualTo(8);
            }
        } finally {
            assertThat(succeeds("umount", "-l", small)).isTrue();
        }
    }

    private static void assertRefused(Path node, String reason) throws IOException {
        Map<Path, Hash> before = files(node);
        assertThatThrownBy(recovery(node)::run).hasMessageContainingAll(reason, "nothing was changed");
        assertThat(files(node)).isEqualTo(before);
    }

    static boolean succeeds(Object... command) throws InterruptedException {
        try {
            List<String> words = Stream.of(command).map(Object::toString).toList();
            return new ProcessBuilder(words).start().waitFor() == 0;
        } catch (IOException notInstalled) {
            return false;
        }
    }

    @Test
    void aDirectoryAloneGetsANewAdministratorAndItsDataStaysOnItsVolume() throws Exception {
        Path node = Files.move(stoppedWithSevenOrders().home(1), home.resolve("node-1"));
        Path volume = Files.move(node.resolve(NodeFile.DATA), home.resolve("volume"));
        Files.createSymbolicLink(node.resolve(NodeFile.DATA), volume);

        RestoredCluster made = recovery(node).run();
        assertThat(volume.resolve("IDENTITY")).content().contains(made.id());
        assertThatThrownBy(recovery(node).until("main", 2)::preview).hasMessageContaining("before-recovery-");
        try (TicketCluster alone = new TicketCluster(home);
                ConcordatAdmin admin = ConcordatAdmin.connect(node.resolve(ClientFile.ADMIN))) {
            alone.start(1, UnaryOperator.identity());
            assertThat(admin.renew().epoch()).isEqualTo(2);
        }
    }

    @Test
    void anEmptyNodeJoinsWithTheSecretAfterAFormedClusterWasRecovered() throws Exception {
        Path secret = home.resolve("secret");
        SecretFile.create(secret, "0123456789abcdef0123456789abcdef");
        int port = PortAllocator.freeRun(20);
        Function<String, NodeBuilder> member = name -> Concordat.node(home.resolve(name))
                .peers("a=127.0.0.1:" + port + ",b=127.0.0.1:" + (port + 10))
                .self(name)
                .secret(secret)
                .host("tickets", Tickets::new)
                .set("client.timeout", "60s");
        try (Node a = member.apply("a").start();
                Node b = member.apply("b").start()) {
            a.group("tickets").submit(Bytes.EMPTY).join().orThrow();
            b.group("tickets").submit(Bytes.EMPTY).join().orThrow();
        }
        DurableFiles.deleteTree(home.resolve("a"));
        Path adminFile = home.resolve("b").resolve(ClientFile.ADMIN);
        SecretFile.create(adminFile, new ClientFile(Ed25519Key.generate(new SecureRandom()), true).write());

        recovery(home.resolve("b")).secret(secret).run();
        ClusterFile file = ClusterFile.read(home.resolve("b").resolve(ClusterFile.NAME));
        assertThat(file.names().values()).containsExactly("b");
        assertThat(file.admins())
                .as("the file had a key that is not enrolled")
                .contains(ClientFile.read(adminFile).key().publicKey());
        assertThat(file.clients()).as("the key of a has ended with it").hasSize(1);
        try (Node b = member.apply("b").start();
                Node a = member.apply("a").start()) {
            assertThat(a.group("tickets").query(Bytes.EMPTY).join().orThrow()).isEqualTo(Bytes.utf8("2"));
            assertThat(b.configuration().roster().members())
                    .extracting(ClusterMember::name)
                    .containsExactly("b", "a");
        }
    }

    @Test
    void keysThatOnlyReplaceUnrestrictedOnesCauseNoWarning() throws Exception {
        Path secret = home.resolve("secret");
        SecretFile.create(secret, "0123456789abcdef0123456789abcdef");
        String peers = "a=127.0.0.1:" + PortAllocator.freeRun(10);
        Path backup = home.resolve("backup");
        NodeBuilder member =
                Concordat.node(home.resolve("a")).peers(peers).self("a").secret(secret);
        try (Node a = member.host("tickets", Tickets::new)
                .set("client.timeout", "60s")
                .start()) {
            a.group("tickets").submit(Bytes.EMPTY).join().orThrow();
            try (ConcordatAdmin admin = ConcordatAdmin.connectToPeers(peers, secret, Duration.ofSeconds(60))) {
                admin.addClient("shop", List.of(Right.read("tickets", "")));
                admin.backup(backup);
            }
        }
        List<String> warnings = new ArrayList<>();
        recovery(home.resolve("a")).secret(secret).onWarning(warnings::add).run();
        assertThat(warnings).isEmpty();

        ClusterRestore.from(backup)
                .keepAllKeys()
                .secret(secret)
                .onWarning(warnings::add)
                .into(home.resolve("again"));
        Bytes added = ClientFile.read(home.resolve("again/client.toml")).key().publicKey();
        assertThat(warnings).singleElement().asString().endsWith("are unrestricted: " + added.toHex() + ".");
    }

    @Test
    void whatCannotBeRecoveredIsRefusedAndStaysAsItIs() throws Exception {
        TicketCluster cluster = stoppedWithSevenOrders();
        Path node = cluster.home(1);
        Map<Path, Hash> before = files(node);
        assertThatThrownBy(() -> ClusterRecovery.of(node).run()).hasMessageContaining("'tickets'");
        assertThat(files(node)).isEqualTo(before);

        Path file = node.resolve(ClusterFile.NAME);
        String text = Files.readString(file);
        Files.writeString(file, text + "limits.name-bytes = 100\n");
        assertThatThrownBy(() -> recovery(node).run()).hasMessageContaining("limits.name-bytes was");
        Files.writeString(file, text);
        assertThat(files(node)).isEqualTo(before);

        try (cluster) {
            cluster.startAll();
            assertThatThrownBy(() -> recovery(node).run()).hasMessageContaining("is in use");
        }
        Path unused = TicketCluster.init(home.resolve("unused"), "raft", 3).home(1);
        assertThatThrownBy(() -> recovery(unused).run()).hasMessageContaining("holds no log");
    }

    @Test
    @Tag("root")
    void whatRootWritesInAnotherUsersDirectoryBelongsToThatUser() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to change owners");
        int service = 54_321;
        Path directory = Files.createDirectory(home.resolve("c"));
        Path foreign =
                Files.createFile(Files.createDirectory(home.resolve("foreign")).resolve("file"));
        Files.setAttribute(directory, "unix:uid", service);
        TicketCluster cluster = stoppedWithSevenOrders();
        assertThat(owners(directory)).as("after init and a run").containsExactly(service);

        recovery(cluster.home(1)).run();
        assertThat(owners(directory)).as("after a recovery").containsExactly(service);

        try (cluster;
                ConcordatAdmin admin = cluster.startAll().admin()) {
            admin.renew();
            Files.createSymbolicLink(cluster.home(1).resolve("data/link"), foreign.getParent());
        }
        assertThat(owners(directory)).as("after a change").containsExactly(service);
        assertThat(owners(foreign.getParent())).as("behind a link").containsExactly(0);

        Files.setAttribute(home, "unix:uid", service);
        assertThat(owners(TicketCluster.init(home.resolve("own"), "raft", 1).directory))
                .as("a new cluster of root")
                .containsExactly(0);
    }

    @Test
    @Tag("root")
    void behindLinksRootMovesAndHandsOverOnlyTheFilesOfTheMember() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to change owners");
        int service = 54_321;
        Files.setAttribute(Files.createDirectory(home.resolve("c")), "unix:uid", service);
        TicketCluster cluster = stoppedWithSevenOrders();
        Path node = cluster.home(1);
        Files.writeString(node.resolve(NodeFile.NAME), "log.history = '1GiB'\n", StandardOpenOption.APPEND);
        Files.setAttribute(Files.createDirectory(node.resolve("data/history")), "unix:uid", service);
        Files.delete(node.resolve("data/SEAL"));
        List<Path> volumes = new ArrayList<>();
        for (String name :
                List.of("data/snapshots/0", "data/snapshots", "data/slots", "data/log", "data/history", "data")) {
            Path volume = Files.move(node.resolve(name), home.resolve("volume-" + volumes.size()));
            Files.createSymbolicLink(node.resolve(name), volume);
            Files.createFile(Files.createDirectory(volume.resolve("private")).resolve("file"));
            volumes.add(volume);
        }

        recovery(node).run();
        try (cluster;
                ConcordatAdmin admin = cluster.startAll().admin()) {
            admin.renew();
            assertThat(cluster.add(1)).isEqualTo(8);
        }

        for (Path volume : volumes) {
            assertThat(volume.resolve("private/file")).exists();
            assertThat(owners(volume.resolve("private"))).containsExactly(0);
            DurableFiles.deleteTree(volume.resolve("private"));
            assertThat(owners(volume)).as("%s", Volume.walk(volume)).containsExactly(service);
        }
    }

    private static Set<Object> owners(Path directory) throws IOException {
        Set<Object> owners = new HashSet<>();
        for (Path file : Volume.walk(directory)) {
            owners.add(Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS));
        }
        return owners;
    }

    @Test
    void aFullHeapIsExplained() throws Exception {
        stoppedWithSevenOrders();
        ClusterRecovery recovery = recovery(home.resolve("c/node-1")).beforeStep(() -> {
            throw new OutOfMemoryError("Java heap space");
        });

        assertThatThrownBy(recovery::run)
                .isInstanceOf(OutOfMemoryError.class)
                .hasMessageStartingWith("Java heap space; a recovery executes the log");
    }

    private TicketCluster stoppedWithSevenOrders() throws Exception {
        try (TicketCluster cluster =
                TicketCluster.init(home.resolve("c"), "raft", 1).startAll()) {
            cluster.add(7);
            return cluster;
        }
    }

    private static ClusterRecovery recovery(Path node) {
        return ClusterRecovery.of(node).host("tickets", Tickets::new);
    }

    private static ClusterRecovery toEarliestState(Path node, String group) throws IOException {
        long index = MemberLogs.read(
                node, warning -> {}, logs -> logs.survey(logs.require(MemberLogs.named(logs.configuration(), group)))
                        .states()
                        .earliest());
        return recovery(node).until(group, index);
    }

    private static RestoredCluster dyingAfter(int steps, Path node) throws IOException {
        AtomicInteger left = new AtomicInteger(steps);
        return recovery(node)
                .beforeStep(() -> {
                    if (left.getAndDecrement() == 0) {
                        throw new CancellationException();
                    }
                })
                .run();
    }

    private static Map<Path, Hash> files(Path directory) throws IOException {
        Map<Path, Hash> all = new TreeMap<>();
        for (Path file : Volume.walk(directory)) {
            if (Files.isRegularFile(file) && !file.endsWith("LOCK")) {
                all.put(directory.relativize(file), Hash.of(Bytes.wrap(Files.readAllBytes(file))));
            }
        }
        return all;
    }
}
