package io.concordat.engine.internal.host;

import io.concordat.api.Access;
import io.concordat.api.Condition;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.Charters;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.StoredSnapshots;
import io.concordat.engine.internal.execution.GroupRights;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Gives an administrator the snapshots of a node, for a backup. Blocks on the disk. */
record BackupService(HostedGroups groups, Bytes key) {
    private static final int SESSION_BYTES = 16;
    private static final long GIVE_UP_NANOS = 1_000_000_000;

    /** {@link NodeOperations#SNAPSHOTS} or {@link NodeOperations#SNAPSHOT_PIECE}. Decodes it and runs nothing yet. */
    NodeAdministration.Operation operation(int operation, Bytes question) throws MalformedException {
        ByteReader in = new ByteReader(question);
        int group = in.u32();
        if (operation == NodeOperations.SNAPSHOTS) {
            Bytes session = in.raw(SESSION_BYTES);
            in.end();
            return () -> snapshots(group, session);
        }
        SnapshotId id = SnapshotId.decode(in);
        int number = in.u32();
        in.end();
        return () -> piece(group, id, number);
    }

    private CompletableFuture<Bytes> snapshots(int number, Bytes session) throws StartRefused {
        GroupHost group = group(number);
        Replica replica = group.current.get();
        if (!group.health.standing.allows(Use.SHARE)) {
            throw new StartRefused(
                    ErrorCode.SNAPSHOT_REFUSED,
                    "its state differs from that of other members, and no quorum has confirmed it");
        }
        List<StoredSnapshots.Stored> stored = group.storage.store.manifests().stream()
                .filter(each -> group.health.standing.vouchesFor(each.index()))
                .limit(StoredSnapshots.MAX_SNAPSHOTS)
                .map(each -> new StoredSnapshots.Stored(
                        each.id(),
                        Charters.named(
                                groups.history().configuration(),
                                number,
                                each.membership().epoch())))
                .toList();
        CompletableFuture<Long> seen = new CompletableFuture<>();
        if (replica == null || group.conditions().holds(Condition.MACHINE_BLOCKED)) {
            seen.complete(0L);
        } else {
            replica.applier.indexWith(session, seen::complete);
            // A replica that leaves its epoch drops what waits.
            group.loops.protocol.execute(() -> group.loops.protocol.schedule(GIVE_UP_NANOS, () -> seen.complete(0L)));
        }
        return seen.thenApply(index -> new StoredSnapshots(index, stored).encode());
    }

    private CompletableFuture<Bytes> piece(int number, SnapshotId id, int piece) throws StartRefused {
        if (!group(number).health.standing.vouchesFor(id.index())) {
            throw new StartRefused(
                    ErrorCode.SNAPSHOT_REFUSED, "the state of this member has differed from that of a quorum");
        }
        if (piece == StoredSnapshots.SCHEMA) {
            return CompletableFuture.completedFuture(
                    group(number).storage.schema.entries().encode(SnapshotId.CHUNK_BYTES));
        }
        Bytes content = group(number).storage.snapshots.server.pieceOfBackup(id, piece);
        if (content == null) {
            throw new StartRefused(
                    ErrorCode.SNAPSHOT_REFUSED, "this piece of the snapshot is missing or damaged on this node");
        }
        return CompletableFuture.completedFuture(content);
    }

    private GroupHost group(int number) throws StartRefused {
        GroupHost group = groups.get(number);
        if (group == null) {
            throw new StartRefused(ErrorCode.NOT_READY, "this node hosts no group " + number);
        }
        // A snapshot holds all data of its group.
        Configuration newest = groups.history().configuration();
        if (newest != null
                && newest.rights(key).isPresent()
                && new GroupRights(EpochStart.of(newest), number).refusal(key, () -> Access.READ_ALL) != null) {
            throw new StartRefused(
                    ErrorCode.WRONG_IDENTITY, "a backup needs the right to read the whole group " + group.name());
        }
        return group;
    }
}
