package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.StoredSnapshots;
import io.concordat.client.internal.change.Administration;
import io.concordat.engine.HostSetup;
import io.concordat.files.ClientFile;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.remote.Backup;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.storage.internal.files.Volume;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.wire.ClientWire;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may take a backup, and whom it believes. */
@Tag("slow")
class BackupTest {
    private static final int TAKE_SNAPSHOT = 2;

    @TempDir
    Path home;

    @Test
    void aByzantineMemberCannotPutItsOwnSnapshotOrItsOwnChunksIntoABackup() throws Exception {
        Path file = home.resolve("c.backup");
        AtomicInteger forged = new AtomicInteger();
        try (TicketCluster cluster = TicketCluster.init(home.resolve("c"), "pbft", 4)) {
            cluster.start(
                    1,
                    setup -> answering(setup, (operation, answer) -> {
                        forged.incrementAndGet();
                        return switch (operation) {
                            case NodeOperations.SNAPSHOTS -> withInventedSnapshot(answer);
                            case NodeOperations.SNAPSHOT_PIECE -> Bytes.utf8("forged");
                            default -> answer;
                        };
                    }));
            cluster.start(2, UnaryOperator.identity());
            cluster.start(3, UnaryOperator.identity());
            cluster.add(7);
            Backup written = cluster.backup(file);
            assertThat(forged).hasPositiveValue();
            assertThat(written.indexes().values()).allMatch(index -> index < 1_000_000);
            assertThat(ClusterRestore.from(file).verify()).isEqualTo(written);
        }
    }

    @Test
    void aSecondBackupReplacesTheFirstAndNoOtherFileIsReplaced() throws Exception {
        Path file = home.resolve("c.backup");
        try (TicketCluster cluster =
                TicketCluster.init(home.resolve("c"), "raft", 1).startAll()) {
            long first = cluster.backup(file).indexes().get("main");
            assertThat(cluster.backup(file).indexes().get("main")).isGreaterThan(first);

            Path notes = Files.writeString(home.resolve("notes"), "keep");
            assertThatThrownBy(() -> cluster.backup(notes)).hasMessageContaining("is not a backup");
            assertThat(notes).hasContent("keep");
        }
    }

    @Test
    void aBackupTurnsToAnotherMemberWhenItsSourceIsDamaged() throws Exception {
        Path file = home.resolve("c.backup");
        AtomicInteger damaged = new AtomicInteger();
        AtomicInteger failures = new AtomicInteger();
        try (TicketCluster cluster = TicketCluster.init(home.resolve("c"), "raft", 3)) {
            for (int node : List.of(1, 2, 3)) {
                cluster.start(
                        node,
                        setup -> answering(setup, (operation, answer) -> {
                            if (operation == NodeOperations.SNAPSHOT_PIECE
                                    && damaged.updateAndGet(first -> first == 0 ? node : first) == node) {
                                failures.incrementAndGet();
                                return Bytes.EMPTY;
                            }
                            return answer;
                        }));
            }
            assertThat(cluster.backup(file)).isEqualTo(ClusterRestore.from(file).verify());
            assertThat(failures).hasValue(1);
        }
    }

    @Test
    void aBackupReturnsToSourcesThatHaveFailedIfTheOtherMemberIsDown() throws Exception {
        Path file = home.resolve("c.backup");
        try (TicketCluster cluster = TicketCluster.init(home.resolve("c"), "raft", 3)) {
            for (int node : List.of(1, 2)) {
                AtomicBoolean hasFailed = new AtomicBoolean();
                BiFunction<Integer, Bytes, Bytes> failsOnce = (operation, answer) ->
                        operation == NodeOperations.SNAPSHOT_PIECE && !hasFailed.getAndSet(true) ? Bytes.EMPTY : answer;
                cluster.start(node, setup -> answering(setup, failsOnce));
            }
            assertThat(cluster.backup(file)).isEqualTo(ClusterRestore.from(file).verify());
        }
    }

    @Test
    void aBackupThatFailsLeavesTheEarlierOneAndNothingElse() throws Exception {
        Path file = Files.createDirectory(home.resolve("backups")).resolve("c.backup");
        AtomicBoolean damaging = new AtomicBoolean();
        try (TicketCluster cluster = TicketCluster.init(home.resolve("c"), "raft", 1)) {
            cluster.start(
                    1,
                    setup -> answering(
                            setup,
                            (operation, answer) -> damaging.get() && operation == NodeOperations.SNAPSHOT_PIECE
                                    ? Bytes.EMPTY
                                    : answer));
            Backup earlier = cluster.backup(file);
            damaging.set(true);
            assertThatThrownBy(() -> cluster.backup(file)).hasMessageContaining("node 1: it has sent other bytes");
            assertThat(Volume.list(home.resolve("backups"))).containsExactly(file);
            assertThat(ClusterRestore.from(file).verify()).isEqualTo(earlier);
        }
    }

    @Test
    void aBackupContinuesWhileGroupsAreCreatedAndRemoved() throws Exception {
        Path file = home.resolve("c.backup");
        Map<Integer, Runnable> beforeFirstChunk = new ConcurrentHashMap<>();
        try (TicketCluster cluster = TicketCluster.init(home.resolve("c"), "raft", 1)) {
            cluster.start(1, setup -> receiving(setup, real -> delayingChunks(real, beforeFirstChunk)));
            try (ConcordatAdmin admin = cluster.admin()) {
                List.of("half-saved", "unsaved", "kept").forEach(name -> admin.addGroup(name, List.of("counter")));
                TicketCluster.add(cluster.client().group("kept"), 7);
                long began = admin.configuration().epoch();
                beforeFirstChunk.put(0, () -> admin.addGroup("later", List.of("counter")));
                beforeFirstChunk.put(2, () -> admin.removeGroups(List.of("half-saved", "unsaved")));

                Backup written = cluster.backup(file);

                assertThat(written.epoch()).isEqualTo(began);
                assertThat(written.indexes()).containsOnlyKeys("main", "tickets", "kept");
                assertThat(ClusterRestore.from(file).verify()).isEqualTo(written);

                beforeFirstChunk.put(0, () -> admin.addServices("kept", List.of("lock")));
                assertThat(cluster.backup(home.resolve("second.backup")).epoch())
                        .as("other code makes it begin again")
                        .isEqualTo(began + 3);
            }
        }
        ClusterRestore.from(file).into(home.resolve("again"));
        try (TicketCluster again = new TicketCluster(home.resolve("again")).startAll()) {
            assertThat(again.file().groups()).hasSize(3);
            assertThat(TicketCluster.add(again.client().group("kept"), 1)).isEqualTo(8);
        }
    }

    /** Runs the task of a group, once, before the node gets the request for the first chunk of its snapshot. */
    private static ClientReceiver delayingChunks(ClientReceiver real, Map<Integer, Runnable> tasks) {
        return proxy(ClientReceiver.class, (self, method, arguments) -> {
            if (method.getName().equals("received")
                    && arguments[1] instanceof Frame frame
                    && frame.kind() == Frame.Kind.ADMIN
                    && ClientWire.AdminRequest.parseFrom(frame.header().toArray())
                                    .getOperation()
                            == NodeOperations.SNAPSHOT_PIECE
                    && frame.joinedPayload().get(frame.payloadLength() - 1) == 0
                    && tasks.containsKey(frame.group())) {
                return CompletableFuture.runAsync(tasks.remove(frame.group()))
                        .thenRun(() -> real.received((ClientConnection) arguments[0], frame));
            }
            return method.invoke(real, arguments);
        });
    }

    @Test
    void aBackupEndsAlthoughEachSnapshotIsFirstOfferedInAnEpochThatTheClientLacks() throws Exception {
        AtomicBoolean justWritten = new AtomicBoolean();
        BiFunction<Integer, Bytes, Bytes> overtaken = (operation, answer) -> {
            boolean firstOffer = justWritten.getAndSet(operation == TAKE_SNAPSHOT);
            return firstOffer && operation == NodeOperations.SNAPSHOTS ? inNextEpoch(answer) : answer;
        };
        try (TicketCluster cluster = TicketCluster.init(home.resolve("c"), "raft", 1)) {
            cluster.start(1, setup -> answering(setup, overtaken));
            assertThat(cluster.backup(home.resolve("c.backup")).indexes()).containsOnlyKeys("main", "tickets");
        }
    }

    private static Bytes inNextEpoch(Bytes answer) {
        StoredSnapshots real = decoded(answer);
        List<StoredSnapshots.Stored> later = real.snapshots().stream()
                .map(each -> new StoredSnapshots.Stored(each.id(), each.epoch() + 1))
                .toList();
        return new StoredSnapshots(real.sessionIndex(), later).encode();
    }

    @Test
    void anOrdinaryClientGetsNoSnapshot() throws Exception {
        try (TicketCluster cluster =
                        TicketCluster.init(home.resolve("c"), "raft", 1).startAll();
                ClusterConnection ordinary = ClusterConnection.open(
                        cluster.file(), ClientFile.read(home.resolve("c/client.toml")), "main")) {
            SnapshotId id = new SnapshotId(1, 0, Hash.ZERO, Hash.ZERO, Hash.ZERO, 0, 0);
            Map.of(
                            NodeOperations.SNAPSHOTS,
                            Bytes.wrap(new byte[20]),
                            NodeOperations.PURGE_STEP,
                            new ByteWriter(16)
                                    .u32(NodeOperations.PURGE)
                                    .u32(0)
                                    .u64(0)
                                    .toBytes(),
                            NodeOperations.SNAPSHOT_PIECE,
                            id.encode(new ByteWriter(160).u32(0)).u32(0).toBytes())
                    .forEach((operation, question) -> assertThatThrownBy(() -> Administration.through(ordinary.client())
                                    .operation(1, operation, question, TicketCluster.PATIENCE)
                                    .join())
                            .hasMessageContaining("WRONG_IDENTITY"));
        }
    }

    private static Bytes withInventedSnapshot(Bytes answer) {
        StoredSnapshots.Stored invented =
                new StoredSnapshots.Stored(new SnapshotId(1_000_000, 0, Hash.ZERO, Hash.ZERO, Hash.ZERO, 0, 0), 0);
        List<StoredSnapshots.Stored> all = new ArrayList<>(List.of(invented, invented));
        all.addAll(decoded(answer).snapshots());
        return new StoredSnapshots(1, all).encode();
    }

    private static StoredSnapshots decoded(Bytes answer) {
        try {
            return ByteReader.all(answer, StoredSnapshots::decode);
        } catch (MalformedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A node whose answers about snapshots pass through {@code change}. */
    private static HostSetup answering(HostSetup setup, BiFunction<Integer, Bytes, Bytes> change) {
        return receiving(setup, real -> receiver(real, change));
    }

    private static HostSetup receiving(HostSetup setup, UnaryOperator<ClientReceiver> wrap) {
        Transport transport = proxy(Transport.class, (self, method, arguments) -> {
            if (method.getName().equals("start")) {
                arguments[1] = wrap.apply((ClientReceiver) arguments[1]);
            }
            return method.invoke(setup.transport(), arguments);
        });
        return new HostSetup(
                setup.self(),
                setup.cluster(),
                setup.genesis(),
                setup.signing(),
                setup.epoch(),
                setup.limits(),
                setup.protocol(),
                setup.groups(),
                setup.disk(),
                transport,
                setup.runtime(),
                setup.signer(),
                setup.verifier(),
                setup.facts());
    }

    private static ClientReceiver receiver(ClientReceiver real, BiFunction<Integer, Bytes, Bytes> change) {
        return proxy(ClientReceiver.class, (self, method, arguments) -> {
            if (method.getName().equals("received")
                    && arguments[1] instanceof Frame frame
                    && frame.kind() == Frame.Kind.ADMIN) {
                int operation = ClientWire.AdminRequest.parseFrom(frame.header().toArray())
                        .getOperation();
                if (operation == TAKE_SNAPSHOT
                        || operation == NodeOperations.SNAPSHOTS
                        || operation == NodeOperations.SNAPSHOT_PIECE) {
                    arguments[0] =
                            connection((ClientConnection) arguments[0], answer -> change.apply(operation, answer));
                }
            }
            return method.invoke(real, arguments);
        });
    }

    private static ClientConnection connection(ClientConnection real, UnaryOperator<Bytes> change) {
        return proxy(ClientConnection.class, (self, method, arguments) -> {
            if (method.getName().equals("send") && arguments[0] instanceof Frame frame) {
                arguments[0] =
                        Frame.of(frame.kind(), frame.group(), frame.header(), change.apply(frame.joinedPayload()));
            }
            return method.invoke(real, arguments);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
