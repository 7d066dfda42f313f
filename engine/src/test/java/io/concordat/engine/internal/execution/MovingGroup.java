package io.concordat.engine.internal.execution;

import io.concordat.api.StateMachine;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.machine.internal.MachineOnDisk;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** A group that is driven batch by batch, and whose machine can change and move to its {@link #store}. */
@NullMarked
final class MovingGroup {
    private static final long BATCH_NANOS = 10_000_000;

    final FaultyKeyedStore store = new FaultyKeyedStore();
    int revision = Revisions.ON_DISK;
    GroupMachine machine;

    private final StoreCheckpoints checkpoints = new StoreCheckpoints(TestGroup.CONTEXT.cluster(), 3, 1);
    private final TestClient client = TestGroup.client("a");
    private LogEntry last = LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS);
    private long commands;

    MovingGroup(Supplier<StateMachine> first) {
        machine = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, settings()), source(first, false));
        machine.apply(last);
        apply(List.of(client.open(60_000_000_000L)));
    }

    private EpochStart settings() {
        return EpochStart.PLAIN.withRevision(revision);
    }

    private MachineSource source(Supplier<StateMachine> machines, boolean newRules) {
        return new MachineSource(machines, new MachineCalls("test"), newRules, checkpoints);
    }

    Supplier<StateMachine> onDisk(Supplier<StateMachine> machines) {
        return () -> new MachineOnDisk("test", machines.get(), () -> store);
    }

    /** As a member does before it agrees to an upgrade. */
    void tryOut(Supplier<StateMachine> next) {
        source(next, true).tryOpen(machine.keyed(), (StoreState) store.state(), revision, new OldEpochRules(revision));
    }

    void activate(Supplier<StateMachine> next) {
        reopen(source(next, true));
    }

    void restart(Supplier<StateMachine> same) {
        reopen(source(same, false));
    }

    private void reopen(MachineSource source) {
        machine = GroupMachine.continuing(
                machine.freeze(), OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, settings()), source);
    }

    /** Executes one batch. */
    String run(String... batch) {
        Bundle bundle = client.commands(commands + 1, batch);
        commands += batch.length;
        return TestGroup.describe(apply(List.of(bundle)).get(0));
    }

    void idle(int batches) {
        for (int i = 0; i < batches; i++) {
            apply(List.of());
        }
    }

    private List<BundleResult> apply(List<Bundle> bundles) {
        Batch batch = Batch.of(last.index() + 1, last.index() * BATCH_NANOS, 0, bundles);
        last = LogChain.append(last.hash(), 1, batch, TestGroup.CONTEXT);
        return machine.apply(last).results();
    }

    long unmoved() {
        return Objects.requireNonNull(machine.metrics().get("disk.unmoved"));
    }
}
