package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Changes;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.EnrolledClient;
import io.concordat.client.MemberAddress;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.node.internal.restore.UnfinishedRestore;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.lock.LockClient;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backup of a running cluster, and new clusters that are made from it. */
@Tag("slow")
class ClusterRestoreTest {
    @TempDir
    static Path shared;

    /** The backup of a Raft cluster with 7 orders and one ticket. */
    private static Path saved;

    @TempDir
    Path home;

    @BeforeAll
    static void save() throws Exception {
        saved = shared.resolve("saved.backup");
        try (TicketCluster old =
                TicketCluster.init(shared.resolve("c"), "raft", 1).startAll()) {
            old.add(7);
            old.ticket();
            old.backup(saved);
        }
    }

    @ParameterizedTest
    @CsvSource({"raft,3", "pbft,4"})
    void theRestoredClusterHasTheDataOfAllGroupsAndNoHeldLock(String protocol, int nodes) throws Exception {
        Path file = home.resolve("c.backup");
        long fence;
        long ticket;
        long lastIndex;
        try (TicketCluster old =
                TicketCluster.init(home.resolve("c"), protocol, nodes).startAll()) {
            old.add(7);
            old.ticket();
            old.fence("held");
            old.stop(nodes);
            assertThat(old.backup(file).indexes()).containsOnlyKeys("main", "tickets");
            old.add(100);
            ticket = old.ticket();
            fence = old.fence("later");
            BlockingQueue<Long> indexes = new LinkedBlockingQueue<>();
            old.client().group("tickets").listen(0, batch -> batch.changes()
                    .forEach(change -> indexes.add(batch.index())));
            assertThat(indexes.poll(60, SECONDS)).isPositive();
            lastIndex = indexes.poll(60, SECONDS);
        }
        RestoredCluster made = ClusterRestore.from(file).into(home.resolve("again"));
        assertThat(made.protocol()).isEqualTo(protocol);
        try (TicketCluster again = new TicketCluster(home.resolve("again")).startAll()) {
            assertThat(again.add(0)).isEqualTo(7);
            assertThat(again.issued()).isEqualTo(1);
            assertThat(again.ticket()).isGreaterThan(ticket).isEqualTo(made.floor() + 1);
            assertThat(again.fence("held")).isGreaterThan(fence).isEqualTo(made.floor() + 1);

            assertGapAndFirstTicket(
                    made, heard -> again.client().group("tickets").listen(lastIndex, heard));
            assertGapAndFirstTicket(made, heard -> again.node(1).listen("tickets", lastIndex, heard));
            again.stop(2);
            Volume.clear(again.home(2).resolve(NodeFile.DATA));
            RunningNode wiped = again.start(2, UnaryOperator.identity());
            eventually("a wiped member gets the restored state", () -> made.indexes().entrySet().stream()
                    .allMatch(group -> wiped.status(group.getKey()).appliedIndex() > made.floor() + 1));
        }
    }

    @Test
    void fencesGrowWhenOneBackupIsRestoredTwiceAndKeptClientKeysStayValid() throws Exception {
        long fence = 0;
        long ticket = 0;
        for (String name : List.of("first", "second")) {
            ClusterRestore.from(saved)
                    .keepAllKeys()
                    .basePort(PortAllocator.freeRun(10))
                    .into(home.resolve(name));
            try (TicketCluster again = new TicketCluster(home.resolve(name)).startAll();
                    ConcordatClient old = again.connect(shared.resolve("c/client.toml"))) {
                assertThat(TicketCluster.add(old.group("main"), 1)).isEqualTo(8);
                assertThat(again.fence("a")).isGreaterThan(fence);
                assertThat(again.ticket()).isGreaterThan(ticket);
                fence = again.fence("b");
                ticket = again.ticket();
            }
        }
    }

    @Test
    void aKilledRestoreIsRepeatedUnlessItsDataMayHaveBeenUsed() throws Exception {
        TicketCluster again = new TicketCluster(home.resolve("again"));
        ClusterRestore restore = ClusterRestore.from(saved).basePort(PortAllocator.freeRun(10));
        Bytes killed = Bytes.fromHex(restore.into(again.directory).id());
        Files.delete(again.directory.resolve("cluster.toml"));

        UnfinishedRestore.begin(again.directory, killed);
        assertThatThrownBy(() -> restore.into(again.directory)).hasMessageContaining("may have been used");

        Files.delete(again.home(1).resolve(NodeFile.NAME));
        UnfinishedRestore.begin(again.directory, Bytes.wrap(new byte[16]));
        assertThatThrownBy(() -> restore.into(again.directory)).hasMessageContaining("may have been used");
        assertThat(again.home(1).resolve("data/log")).isNotEmptyDirectory();

        UnfinishedRestore.begin(again.directory, killed);
        restore.into(again.directory);
        try (again) {
            assertThat(again.startAll().add(0)).isEqualTo(7);
        }
    }

    /** For a listener that continues after an index of the lost cluster. */
    private static void assertGapAndFirstTicket(RestoredCluster made, Function<Changes.Listener, AutoCloseable> listen)
            throws Exception {
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        try (AutoCloseable unused = listen.apply(new Changes.Listener() {
            @Override
            public void applied(Changes batch) {
                batch.changes()
                        .forEach(change -> calls.add("ticket " + change.reply().toUtf8()));
            }

            @Override
            public void changedWithoutCommand(long index) {}

            @Override
            public void gap(long index) {
                calls.add("gap " + index);
            }
        })) {
            assertThat(calls.poll(60, SECONDS)).isEqualTo("gap " + made.floor());
            assertThat(calls.poll(60, SECONDS)).isEqualTo("ticket " + (made.floor() + 1));
        }
    }

    private static Clock ahead(int days) {
        return Clock.offset(Clock.systemUTC(), Duration.ofDays(days));
    }

    @Test
    void aBackupThatIsDatedInTheFutureIsRestoredWithFloorsThatGrow() throws Exception {
        long first = ClusterRestore.from(saved)
                .clock(ahead(-9))
                .into(home.resolve("a"))
                .floor();
        long second = ClusterRestore.from(saved)
                .clock(ahead(-8))
                .into(home.resolve("b"))
                .floor();
        long third = ClusterRestore.from(saved).into(home.resolve("c")).floor();
        long raised = ClusterRestore.from(saved)
                .floor(2 * third)
                .into(home.resolve("d"))
                .floor();
        assertThat(List.of(first, second, third, raised))
                .isSorted()
                .doesNotHaveDuplicates()
                .endsWith(2 * third);
    }

    @Test
    void locksThatAreAddedLaterStartAboveTheFloorAlsoAfterAClockThatWasAhead() throws Exception {
        Path file = home.resolve("second.backup");
        long floor = ClusterRestore.from(saved)
                .clock(ahead(365))
                .into(home.resolve("first"))
                .floor();
        long fence;
        try (TicketCluster first = new TicketCluster(home.resolve("first")).startAll();
                ConcordatAdmin admin = first.admin()) {
            admin.backup(file);
            assertThatThrownBy(() -> admin.set("restore.floor", "1")).hasMessageContaining("cannot change");
            fence = fenceOfANewGroup(first, admin);
            assertThat(fence).isEqualTo(floor + 1);
        }
        ClusterRestore.from(file).into(home.resolve("second"));
        try (TicketCluster second = new TicketCluster(home.resolve("second")).startAll();
                ConcordatAdmin admin = second.admin()) {
            assertThat(fenceOfANewGroup(second, admin)).isGreaterThan(fence);
            assertThat(second.file().settings().values()).doesNotContainKey("restore.floor");
            assertThat(second.file().at(admin.configuration()).write())
                    .as("the file of the present epoch")
                    .doesNotContain("restore.floor");
        }
    }

    private static long fenceOfANewGroup(TicketCluster cluster, ConcordatAdmin admin) {
        admin.addGroup("jobs", List.of("lock"));
        return LockClient.of(cluster.client().group("jobs"), PatientLocks.OPTIONS)
                .acquire("a", TicketCluster.PATIENCE)
                .fence();
    }

    @Test
    void aRestoredClusterMayHaveAnotherProtocolAndCanChangeAndBeSavedAgain() throws Exception {
        Path file = home.resolve("changed.backup");
        ClusterRestore.from(saved)
                .nodes(4)
                .set("protocol", "pbft")
                .set("log.unexecuted-commands", "off")
                .basePort(PortAllocator.freeRun(40))
                .into(home.resolve("four"));
        try (TicketCluster four = new TicketCluster(home.resolve("four")).startAll();
                ConcordatAdmin admin = four.admin()) {
            assertThat(admin.configuration().settings().values())
                    .containsEntry("pbft.rotation-interval", "5s")
                    .doesNotContainKey("log.unexecuted-commands");
            assertThat(four.add(0)).isEqualTo(7);
            admin.addGroup("more", List.of("counter"));
            TicketCluster.add(four.client().group("more"), 3);
            assertThat(admin.backup(file).epoch()).isEqualTo(2);
            assertThat(admin.unset("log.unexecuted-commands").settings().values())
                    .containsEntry("log.unexecuted-commands", "2000");
        }
        ClusterRestore.from(file).nodes(1).set("protocol", "raft").into(home.resolve("one"));
        try (TicketCluster one = new TicketCluster(home.resolve("one")).startAll()) {
            assertThat(one.add(0)).isEqualTo(7);
            assertThat(TicketCluster.add(one.client().group("more"), 0)).isEqualTo(3);
        }
    }

    @Test
    void nodesJoinARestoredClusterUnderNumbersThatTheOldOneHadGivenOut() throws Exception {
        Path file = home.resolve("grown.backup");
        Duration patience = Duration.ofMinutes(1);
        int port = PortAllocator.freeRun(20);
        MemberAddress second = new MemberAddress("127.0.0.1", port, port + 1);
        try (TicketCluster old =
                        TicketCluster.init(home.resolve("c"), "raft", 1).startAll();
                ConcordatAdmin admin = old.admin()) {
            Invitations.join(Invitations.invite(admin, second, patience, false), old.home(2), Map.of(), patience);
            Invitations.invite(admin, new MemberAddress("127.0.0.1", port + 10, port + 11), patience, false);
            admin.backup(file);
        }
        ClusterRestore.from(file).into(home.resolve("again"));
        try (TicketCluster again = new TicketCluster(home.resolve("again")).startAll();
                ConcordatAdmin admin = again.admin()) {
            List<EnrolledClient> restored = admin.clients();
            JoinToken token = Invitations.invite(admin, second, patience, false);
            assertThat(Invitations.join(token, again.home(2), Map.of(), patience)
                            .node())
                    .isEqualTo(2);
            assertThat(restored).extracting(EnrolledClient::name).containsOnly("", "joined node-1");
            try (ConcordatClient program = again.connect(again.home(1).resolve("client.toml"))) {
                assertThat(TicketCluster.add(program.group("main"), 1)).isEqualTo(1);
            }
        }
    }

    @Test
    void aClientOfTheOldClusterIsRefusedWithAReason() throws Exception {
        ClusterRestore.from(saved).into(home.resolve("again"));
        try (TicketCluster again = new TicketCluster(home.resolve("again")).startAll();
                ConcordatClient old = ConcordatClient.connect(shared.resolve("c/client.toml"))) {
            assertThat(old.group("tickets").submit(Bytes.EMPTY).get(60, SECONDS))
                    .isInstanceOfSatisfying(Outcome.Refused.class, refused -> assertThat(refused.code())
                            .isIn("WRONG_IDENTITY", "WRONG_CLUSTER"));
            assertThat(again.issued()).isEqualTo(1);
        }
    }

    @Test
    void theDataOfAnOldMemberIsRefused() throws Exception {
        ClusterRestore.from(saved).into(home.resolve("again"));
        TicketCluster again = new TicketCluster(home.resolve("again"));
        Files.copy(
                shared.resolve("c/node-1/data/IDENTITY"),
                again.home(1).resolve("data/IDENTITY"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(again::startAll).isInstanceOfSatisfying(StartRefused.class, e -> assertThat(e.code())
                .isEqualTo(ErrorCode.WRONG_CLUSTER));
    }

    @Test
    void aChangedOrTruncatedBackupIsRefusedBeforeAnythingIsWritten() throws Exception {
        byte[] whole = Files.readAllBytes(saved);
        for (int at = 0;
                at < whole.length;
                at = at < 40 ? at + 9 : Math.min(at * 3, at + (whole.length - at + 1) / 2)) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            assertDamaged(changed);
            assertDamaged(Arrays.copyOf(whole, at));
            at = whole.length - at > 16 && whole.length - at < 100_000 ? whole.length - 16 : at;
        }
        assertDamaged(Arrays.copyOf(whole, whole.length + 1));
    }

    @Test
    void aChunkThatDiffersFromItsManifestIsRefusedAlsoUnderAValidChecksum() throws Exception {
        byte[] changed = Files.readAllBytes(saved);
        int end = changed.length - Hash.LENGTH;
        changed[end - 1] ^= 1;
        Hash.of(Bytes.wrap(changed, 0, end)).bytes().copyTo(changed, end);
        assertDamaged(changed);
    }

    private void assertDamaged(byte[] content) throws IOException {
        Path file = Files.write(home.resolve("damaged"), content);
        assertThatThrownBy(() -> ClusterRestore.from(file).into(home.resolve("again")))
                .isInstanceOfSatisfying(
                        ConfigRefused.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.VERIFICATION_FAILED));
        assertThat(home.resolve("again")).doesNotExist();
    }

    @Test
    void wrongOptionsAndAWrongClockAreRefusedBeforeAnythingIsWritten() {
        Map<String, ClusterRestore> wrong = Map.of(
                "could repeat",
                ClusterRestore.from(saved).clock(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC)),
                "in microseconds",
                ClusterRestore.from(saved).floor(Long.MAX_VALUE),
                "--floor",
                ClusterRestore.from(saved).set("restore.floor", "5"),
                "jvm.heap",
                ClusterRestore.from(saved).set("jvm.heep", "1GiB"),
                "cannot be set",
                ClusterRestore.from(saved).set("services", "counter"),
                "no protocol",
                ClusterRestore.from(saved).set("protocol", "paxos"),
                "a piece of a snapshot",
                ClusterRestore.from(saved).nodes(1).set("limits.peer-frame-bytes", "256KiB"),
                "0 nodes",
                ClusterRestore.from(saved).nodes(0));
        wrong.forEach((message, restore) -> {
            assertThatThrownBy(() -> restore.into(home.resolve("again")))
                    .isInstanceOfSatisfying(ConfigRefused.class, e -> assertThat(e.asIllegalArgument())
                            .hasMessageContaining(message));
            assertThat(home.resolve("again")).doesNotExist();
        });
        assertThatThrownBy(() -> ClusterRestore.from(saved).into(shared)).hasMessageContaining("is not empty");
    }

    @Test
    void aBackupHoldsNoPrivateKey() throws Exception {
        String content = Files.readString(saved, StandardCharsets.ISO_8859_1);
        for (Ed25519Key key : List.of(
                Ed25519Key.read(shared.resolve("c/node-1/node.key")),
                ClientFile.read(shared.resolve("c/admin.toml")).key())) {
            assertThat(content.contains(new String(key.publicKey().toArray(), StandardCharsets.ISO_8859_1)))
                    .isTrue();
            assertThat(content.contains(new String(key.seed().toArray(), StandardCharsets.ISO_8859_1)))
                    .isFalse();
        }
    }
}
