package io.concordat.engine.internal.apply;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.EndedState;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.execution.ChangeJudge;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.execution.PreparedIndexes;
import io.concordat.engine.internal.execution.schema.StoredPart;
import io.concordat.engine.internal.execution.waiting.WaitingCalls;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens a group's machine on an empty state, a snapshot, or the last state of the previous epoch. */
record StateOpening(
        ReplicaEpoch epoch,
        GroupStorage storage,
        Verifier verifier,
        MachineCalls calls,
        DueSnapshots snapshots,
        DivergenceWatch divergence,
        Consumer<StoredPart> undeclared,
        WaitingCalls waits) {
    GroupMachine carry(EndedState from) {
        HostSetup setup = epoch.setup();
        MachineSource machines =
                new MachineSource(epoch.group().machines(), calls, false, storage.store.checkpoints(), undeclared);
        GroupMachine opened = GroupMachine.continuing(from.frozen(), setup.terms(epoch.groupContext()), machines);
        connect(opened);
        PreparedIndexes prepared = storage.prepared.getAndSet(null);
        if (prepared != null) {
            opened.use(prepared);
        }
        opened.continueChangesOf(epoch.group().changes());
        snapshots.carried(from, opened.changedByOpen());
        return opened;
    }

    GroupMachine open(@Nullable LoadedSnapshot from) {
        HostSetup setup = epoch.setup();
        MachineSource machines = new MachineSource(
                epoch.group().machines(),
                calls,
                from != null && from.newRules(),
                storage.store.checkpoints(),
                undeclared);
        GroupMachine opened = from == null
                ? GroupMachine.empty(setup.terms(epoch.groupContext()), machines)
                : from.restore(setup.terms(epoch.groupContext()), machines);
        connect(opened);
        opened.publishChangesTo(
                epoch.group().changes(), from == null ? 0 : storage.store.lastChanges.in(from.manifest()));
        if (from != null) {
            snapshots.restored(from.manifest(), opened.changedByOpen());
            divergence.restored(opened.appliedIndex(), opened.fingerprint());
            if (!opened.changedByOpen()) {
                divergence.startsFrom(opened.appliedIndex(), from.manifest().root());
            }
        }
        return opened;
    }

    /** A group that begins with its cluster has had no trial. An old cluster's member may only have been wiped. */
    void admit(GroupMachine opened) {
        if (epoch.setup().epoch().revision() >= Revisions.REFUSED_MISUSE) {
            new MachineSource(epoch.group().machines(), calls, false).admit(opened.schema());
        }
    }

    private void connect(GroupMachine opened) {
        storage.storeSpace.watch(opened.isOnDisk() ? opened.keyedStore() : null);
        opened.judgeChangesBy(new ChangeJudge(epoch.history(), verifier));
        opened.reportAttemptsTo(waits);
    }
}
