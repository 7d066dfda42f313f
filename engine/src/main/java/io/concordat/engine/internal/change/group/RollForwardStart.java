package io.concordat.engine.internal.change.group;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.context.GroupParts;
import io.concordat.engine.internal.context.Trust.Use;
import io.concordat.engine.internal.order.replica.Replica;
import io.concordat.engine.internal.state.snapshot.Manifest;
import io.concordat.engine.internal.state.snapshot.SnapshotStore;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The newest state of a member with a large store, from which it could execute the epochs that it has missed. It never
 * begins with an older one, because readers of the store would then see its state go back.
 *
 * @param snapshot the newest stored state; null if it is older than that of the replica
 * @param charter of {@code epoch}; null if only the state itself can name it, as a base does
 */
record RollForwardStart(
        long epoch, LogTail position, long storeBytes, @Nullable Manifest snapshot, @Nullable Configuration charter) {
    private static final String IN_DOUBT = "its state may differ from that of the others";

    /**
     * Null without a large store.
     *
     * @param configured histories whose last configurations this member has
     */
    static @Nullable RollForwardStart find(
            GroupParts parts, @Nullable Replica replica, EpochHistory known, List<EpochHistory> configured) {
        SnapshotStore store = parts.snapshots.store;
        LogTail executed = replica == null ? LogTail.EMPTY : executed(replica, known);
        Manifest snapshot = Stream.concat(store.manifests().stream(), Stream.ofNullable(store.saved()))
                .filter(each -> each.index() >= executed.index())
                .max(Comparator.comparingLong(Manifest::index))
                .orElse(null);
        if (snapshot != null && parts.node.epochs().isLargeStore(snapshot.storeBytes())) {
            long epoch = known.epochAt(snapshot.index() + 1);
            return new RollForwardStart(
                    epoch,
                    snapshot.id().position(),
                    snapshot.storeBytes(),
                    snapshot,
                    charter(parts, epoch, configured));
        }
        if (snapshot == null && replica != null && parts.hasLargeStore()) {
            long epoch = replica.context.history().epoch();
            return new RollForwardStart(epoch, executed, parts.storeBytes(), null, charter(parts, epoch, configured));
        }
        return null;
    }

    /** Entries after the end of its epoch are void. */
    private static LogTail executed(Replica replica, EpochHistory known) {
        LogTail end = known.boundary(known.following(replica.context.history().epoch()));
        return replica.handed().index() > end.index() ? end : replica.handed();
    }

    private static @Nullable Configuration charter(GroupParts parts, long epoch, List<EpochHistory> configured) {
        return epoch == 0
                ? parts.node.epochs().first().charterOf(parts.id)
                : configured.stream()
                        .filter(each -> each.epoch() == epoch)
                        .findFirst()
                        .map(EpochHistory::configuration)
                        .orElse(null);
    }

    /** Why a snapshot of the last epoch of {@code begunIn} would be of no use; null if it can be rolled forward. */
    static @Nullable String obstacleAfterTransfer(GroupParts parts, EpochHistory begunIn, EpochHistory known) {
        return obstacle(parts, begunIn.epoch(), charter(parts, begunIn.epoch(), List.of(begunIn)), known);
    }

    /** Why the member must fetch the store instead; null if it may begin here. */
    @Nullable
    String obstacle(GroupParts parts, EpochHistory known) {
        boolean isBase = position.index() == known.boundary(epoch).index();
        if (!parts.standing.vouchesFor(position.index())) {
            return IN_DOUBT;
        }
        if (parts.snapshots.store.unreadableSaved() != null) {
            return "the state that its last stop has saved is damaged";
        }
        if (isBase ? snapshot == null : (charter == null || epoch == known.epoch())) {
            return "it has not stored all that it needs to continue from index " + position.index();
        }
        return obstacle(parts, epoch, charter, known);
    }

    /** Why no state of {@code epoch} leads to the newest one here. Without the {@code charter}, that is not checked. */
    static @Nullable String obstacle(
            GroupParts parts, long epoch, @Nullable Configuration charter, EpochHistory known) {
        if (!parts.standing.allows(Use.ACT_ALONE)) {
            return IN_DOUBT;
        }
        if (epoch == 0 && !parts.firstPeers.endedUnderOwnRules(known)) {
            return "it cannot confirm that epoch 0 has ended under the limits and versions of its own files";
        }
        // The state may rest on the word of a single member.
        if (known.roster().byzantine() && !known.roster(epoch).byzantine()) {
            return "the cluster has switched to " + known.roster().protocol();
        }
        int revision = Objects.requireNonNull(known.configuration()).revision();
        return charter == null || charter.revision() == revision
                ? null
                : "the cluster has moved to engine revision " + revision;
    }
}
