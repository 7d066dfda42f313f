package io.concordat.engine.internal.epoch.start;

import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.log.ExecutionRules;
import io.concordat.engine.internal.log.HeldEntries;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import org.jspecify.annotations.Nullable;

/**
 * What the disk holds of a group.
 *
 * @param known the history of the group, as far as this disk shows it
 * @param begun whether the log is in the newest epoch of {@code known}; false before a later group has entered any
 * @param start null if the group runs only after it has entered a later epoch
 * @param firstRules under which the replica of {@code start} executes epoch 0; null in later epochs
 * @param held the entries on the disk
 */
public record OpenedGroup(
        GroupDefinition definition,
        EpochHistory known,
        boolean begun,
        OpenedLog log,
        SnapshotStore store,
        @Nullable ReplicaStart start,
        @Nullable ExecutionRules firstRules,
        HeldEntries held) {
    /** Without a state. */
    public OpenedGroup(
            GroupDefinition definition, EpochHistory known, boolean begun, OpenedLog log, SnapshotStore store) {
        this(definition, known, begun, log, store, null, null, HeldEntries.unmeasured(log));
    }
}
