package io.concordat.engine.internal.execution.apply;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.context.EndedState;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.execution.ChangeJudge;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.state.snapshot.LoadedSnapshot;
import org.jspecify.annotations.Nullable;

/** Opens a group's machine on an empty state, a snapshot, or the last state of the previous epoch. */
record StateOpening(ReplicaContext context, MachineCalls calls, DueSnapshots snapshots, DivergenceWatch divergence) {
    GroupMachine carry(EndedState from) {
        HostSetup setup = context.setup();
        MachineSource machines = new MachineSource(
                context.group().machines(), calls, false, context.store().checkpoints());
        GroupMachine opened =
                GroupMachine.continuing(from.frozen(), context.groupContext(), setup.limits(), setup.epoch(), machines);
        connect(opened);
        opened.continueChangesOf(context.group().changes());
        snapshots.carried(from, opened.changedByOpen());
        return opened;
    }

    GroupMachine open(@Nullable LoadedSnapshot from) {
        HostSetup setup = context.setup();
        MachineSource machines = new MachineSource(
                context.group().machines(),
                calls,
                from != null && from.newRules(),
                context.store().checkpoints());
        GroupMachine opened = from == null
                ? GroupMachine.empty(context.groupContext(), setup.limits(), setup.epoch(), machines)
                : from.restore(context.groupContext(), setup.limits(), setup.epoch(), machines);
        connect(opened);
        opened.publishChangesTo(
                context.group().changes(),
                from == null ? 0 : context.store().lastChanges.in(from.manifest()));
        if (from != null) {
            snapshots.restored(from.manifest(), opened.changedByOpen());
            divergence.restored(opened.appliedIndex(), opened.fingerprint());
            if (!opened.changedByOpen()) {
                divergence.startsFrom(opened.appliedIndex(), from.manifest().root());
            }
        }
        return opened;
    }

    private void connect(GroupMachine opened) {
        context.parts().storeSpace.watch(opened.isOnDisk() ? opened.keyedStore() : null);
        opened.judgeChangesBy(new ChangeJudge(context.history(), context.verifier()));
    }
}
