package io.concordat.engine.internal.host;

import io.concordat.batch.LogEntry;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.start.ReplicaStart;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.LoadedSnapshot.SnapshotStart;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.pacing.internal.LargeStates;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.SnapshotMark;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a start begins with the state of the last orderly stop. A replay would end in that state anyway: it
 * either arrives there, or is replaced by it. A short replay is still preferred, because it gives listeners all
 * their changes, and reveals changed code.
 */
record SavedStart(EpochHost epochs, HostSetup setup, int group, OpenedLog log, SnapshotStore store) {
    private static final int READ_BYTES = 1 << 20;

    /** Null if the start must begin with the snapshot that the log marks. */
    @Nullable
    LoadedSnapshot load() throws IOException {
        Manifest saved = store.saved();
        SnapshotMark marked = log.snapshot();
        long markedIndex = marked == null ? 0 : marked.index();
        if (saved == null
                || saved.index() > log.tail().index()
                || !(store.hasMovedSince(markedIndex, saved) || savesALongReplay(saved, markedIndex))
                || costsListenersTheirChanges(saved)
                || (marked != null && store.manifest(marked.id()) == null)
                || StateStanding.wasOutvoted(setup.disk(), group, markedIndex)
                || passesAnOpenCheckpoint(saved, markedIndex)) {
            return null;
        }
        return LoadedSnapshot.saved(store, markedIndex, SnapshotStart.entriesOf(log));
    }

    private boolean savesALongReplay(Manifest saved, long markedIndex) throws IOException {
        long size = LargeStates.startBytes(saved.heapBytes(), saved.bytes() - saved.heapBytes());
        if (!epochs.isLarge(size)) {
            return false;
        }
        long left = LargeStates.longReplayBytes(size);
        long next = markedIndex + 1;
        while (left > 0 && next <= saved.index()) {
            List<LogEntry> entries = log.log().read(next, saved.index(), READ_BYTES);
            left -= entries.stream().mapToLong(LogEntry::size).sum();
            next += Math.max(1, entries.size());
        }
        return left <= 0;
    }

    /** A stop of release 0.11 has saved no changes. Only the replay of a large heap is worse than a gap. */
    private boolean costsListenersTheirChanges(Manifest saved) {
        return !epochs.isLarge(saved.heapBytes())
                && ReplicaStart.group(setup, group).changes() != null
                && !store.changesOf(saved).areComplete();
    }

    /** PBFT needs the state at each checkpoint that is not stable yet. Without it, the window might never move. */
    private boolean passesAnOpenCheckpoint(Manifest saved, long markedIndex) throws IOException {
        int stride = setup.protocol().snapshotStride(setup.settings());
        long stable = setup.protocol()
                .bodiesAfter(log.log().records(RecordKind.OWN_MESSAGE, 0, Long.MAX_VALUE, Integer.MAX_VALUE));
        return saved.index() / stride * stride > Math.max(stable, markedIndex);
    }
}
