package io.concordat.engine.internal.group;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.FirstEpochPeers;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides from which state a member may execute the epochs that it has missed. */
record RollForwardRules(GroupStorage storage, StateStanding standing, FirstEpochPeers firstPeers, EpochHost epochs) {
    private static final String IN_DOUBT = "its state may differ from that of the others";

    /**
     * Null without a large store.
     *
     * @param configured histories whose last configurations this member has
     */
    @Nullable
    RollForwardStart find(@Nullable Replica replica, EpochHistory known, List<EpochHistory> configured) {
        SnapshotStore store = storage.store;
        LogTail executed = replica == null ? LogTail.EMPTY : executed(replica, known);
        Manifest snapshot = Stream.concat(store.manifests().stream(), Stream.ofNullable(store.saved()))
                .filter(each -> each.index() >= executed.index())
                .max(Comparator.comparingLong(Manifest::index))
                .orElse(null);
        if (snapshot != null && storage.isLargeStore(snapshot.storeBytes())) {
            long epoch = known.epochAt(snapshot.index() + 1);
            return new RollForwardStart(
                    epoch, snapshot.id().position(), snapshot.storeBytes(), snapshot, charter(epoch, configured));
        }
        if (snapshot == null && replica != null && storage.hasLargeStore()) {
            long epoch = replica.epoch.history().epoch();
            return new RollForwardStart(epoch, executed, storage.storeBytes(), null, charter(epoch, configured));
        }
        return null;
    }

    /** Entries after the end of its epoch are void. */
    private static LogTail executed(Replica replica, EpochHistory known) {
        LogTail end = known.boundary(known.following(replica.epoch.history().epoch()));
        return replica.handed().index() > end.index() ? end : replica.handed();
    }

    private @Nullable Configuration charter(long epoch, List<EpochHistory> configured) {
        return epoch == 0
                ? epochs.first().charterOf(storage.id)
                : configured.stream()
                        .filter(each -> each.epoch() == epoch)
                        .findFirst()
                        .map(EpochHistory::configuration)
                        .orElse(null);
    }

    /** Why a snapshot of the last epoch of {@code begunIn} would be of no use; null if it can be rolled forward. */
    @Nullable
    String obstacleAfterTransfer(EpochHistory begunIn, EpochHistory known) {
        return obstacle(begunIn.epoch(), charter(begunIn.epoch(), List.of(begunIn)), known);
    }

    /** Why the member must fetch the store instead; null if it may begin at {@code start}. */
    @Nullable
    String obstacle(RollForwardStart start, EpochHistory known) {
        boolean isBase =
                start.position().index() == known.boundary(start.epoch()).index();
        if (!standing.vouchesFor(start.position().index())) {
            return IN_DOUBT;
        }
        if (storage.store.unreadableSaved() != null) {
            return "the state that its last stop has saved is damaged";
        }
        if (isBase ? start.snapshot() == null : (start.charter() == null || start.epoch() == known.epoch())) {
            return "it has not stored all that it needs to continue from index "
                    + start.position().index();
        }
        return obstacle(start.epoch(), start.charter(), known);
    }

    /** Why no state of {@code epoch} leads to the newest one here. Without the {@code charter}, that is not checked. */
    @Nullable
    String obstacle(long epoch, @Nullable Configuration charter, EpochHistory known) {
        if (!standing.allows(Use.ACT_ALONE)) {
            return IN_DOUBT;
        }
        if (epoch == 0 && !firstPeers.endedUnderOwnRules(known)) {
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
