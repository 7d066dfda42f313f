package io.concordat.simulation.internal.restore;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.StoredSnapshots;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.host.restore.SavedStates;
import io.concordat.engine.internal.snapshot.ForeignSnapshot;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A backup in memory. It asks the nodes as {@code concordat backup} does, whose code blocks and cannot run here. */
final class SimulatedBackup implements SavedStates {
    private static final int ROUNDS = 20;

    final Configuration configuration;

    private final Surroundings world;
    private final SortedMap<Integer, ForeignSnapshot> groups = new TreeMap<>();

    SimulatedBackup(Surroundings world, Generation cluster) throws IOException, MalformedException {
        this.world = world;
        this.configuration = cluster.configuration();
        for (GroupDefinition group : configuration.groups()) {
            groups.put(group.id(), save(cluster, group.id()));
        }
    }

    @Override
    public FrozenGroup of(GroupDefinition group) throws IOException {
        ForeignSnapshot snapshot = Objects.requireNonNull(groups.get(group.id()));
        snapshot.verify();
        return snapshot.load();
    }

    private ForeignSnapshot save(Generation cluster, int group) throws IOException, MalformedException {
        ClientCore client = cluster.program(group).client();
        Administration nodes = Administration.through(client);
        Bytes session = world.served("a backup", () -> client.openSession(Surroundings.TIMEOUT, Surroundings.TIMEOUT))
                .id();
        Bytes question = new ByteWriter(20).u32(group).raw(session).toBytes();
        SortedMap<Integer, Long> sessionIndexes = new TreeMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            Map<SnapshotId, List<Integer>> offers = new LinkedHashMap<>();
            for (Member member : cluster.running()) {
                CompletableFuture<Bytes> answer =
                        nodes.operation(member.number, NodeOperations.SNAPSHOTS, question, Surroundings.TIMEOUT);
                StoredSnapshots stored = world.succeeds(answer)
                        ? ByteReader.all(answer.join(), StoredSnapshots::decode)
                        : new StoredSnapshots(0, List.of());
                if (stored.sessionIndex() > 0) {
                    sessionIndexes.putIfAbsent(member.number, stored.sessionIndex());
                }
                long least = sessionIndexes.getOrDefault(member.number, Long.MAX_VALUE);
                stored.snapshots().stream()
                        .filter(each -> each.epoch() == configuration.epoch()
                                && each.id().index() >= least)
                        .forEach(each -> offers.computeIfAbsent(each.id(), id -> new ArrayList<>())
                                .add(member.number));
            }
            for (Map.Entry<SnapshotId, List<Integer>> offer : offers.entrySet()) {
                if (offer.getValue().size() >= configuration.roster().oneCorrect()) {
                    return download(
                            nodes, group, offer.getKey(), offer.getValue().get(0));
                }
            }
            world.succeeds(CompletableFuture.allOf(sessionIndexes.keySet().stream()
                    .map(node -> nodes.saveSnapshot(node, Surroundings.TIMEOUT))
                    .toArray(CompletableFuture<?>[]::new)));
            world.pass(round * 50L);
        }
        throw world.violated("backup-succeeds", "too few members of group " + group + " have an equal, new snapshot");
    }

    private ForeignSnapshot download(Administration nodes, int group, SnapshotId id, int node)
            throws IOException, MalformedException {
        SortedMap<Integer, Bytes> pieces = new TreeMap<>();
        for (int number = StoredSnapshots.MANIFEST; number < id.chunks(); number++) {
            Bytes question =
                    id.encode(new ByteWriter(160).u32(group)).u32(number).toBytes();
            pieces.put(
                    number,
                    world.served(
                            "a piece of a backup",
                            () -> nodes.operation(
                                    node, NodeOperations.SNAPSHOT_PIECE, question, Surroundings.TIMEOUT)));
        }
        return new ForeignSnapshot(
                id,
                Objects.requireNonNull(pieces.get(StoredSnapshots.MANIFEST)),
                number -> Objects.requireNonNull(pieces.get(number)));
    }
}
