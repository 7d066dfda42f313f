package io.concordat.engine.internal.group;

import io.concordat.api.View;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.apply.EpochExecution;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.EndedState;
import io.concordat.engine.internal.epoch.start.ReplicaStart;
import io.concordat.engine.internal.execution.EpochEnd;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.handover.EntryChain;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.error.StartRefused;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link RollForward}, and the machine that works on it. The base of each epoch is written, so that a
 * restart continues there. Blocks. Confined to the applying loop, except for {@link #cancel}.
 */
final class RollForwardState {
    private final RollForwardRules rules;
    private final ReplicaHealth health;
    private final Verifier verifier;
    private final GroupStorage storage;
    private final EpochHost epochs;
    private final SnapshotStore store;
    private final MachineCalls calls;

    /** The state between two epochs. */
    private @Nullable FrozenGroup carried;

    private @Nullable EpochExecution execution;
    private @Nullable Manifest written;

    RollForwardState(RollForwardRules rules, ReplicaHealth health, Verifier verifier) {
        this.rules = rules;
        this.health = health;
        this.verifier = verifier;
        this.storage = rules.storage();
        this.epochs = rules.epochs();
        this.store = storage.store;
        this.calls = new MachineCalls(storage.name, health.counters.failures);
        // These states are in quarantine, as those of a restart are.
        calls.settleUnless(() -> true);
    }

    /**
     * Opens the machine of the epoch of {@code from}.
     *
     * @param ofReplica the state with which the replica has just left, if there was one
     */
    void open(RollForwardStart from, @Nullable FrozenGroup ofReplica, EpochHistory known)
            throws IOException, MalformedException, StartRefused {
        // On a base, the replica's machine may have written in open(), and this one would do so again.
        long least =
                Math.max(from.position().index(), known.boundary(from.epoch()).index() + 1);
        FrozenGroup frozen = ofReplica != null && ofReplica.index() >= least ? ofReplica : carried;
        carried = null;
        GroupContext context = known.context(from.epoch());
        GroupMachine machine;
        if (frozen == null) {
            LoadedSnapshot loaded =
                    LoadedSnapshot.load(store, Objects.requireNonNull(from.snapshot(), "the state cannot be frozen"));
            HostSetup setup = setup(from, loaded.state(), known);
            machine = loaded.restore(setup.terms(context), machines(setup));
        } else {
            HostSetup setup = setup(from, frozen.view(), known);
            machine = GroupMachine.continuing(frozen, setup.terms(context), machines(setup));
        }
        storage.storeSpace.watch(machine.isOnDisk() ? machine.keyedStore() : null);
        EpochExecution.Expected expected = new EpochExecution.Expected(storage.name, health.confirmed, store, index -> {
            throw StorageException.failed(
                    "its code gives another state at index " + index + " than it had before its restart", null);
        });
        execution = new EpochExecution(machine, known, from.epoch(), verifier, expected);
    }

    /** A base holds the configuration of its epoch, so no other member has to keep that. */
    private HostSetup setup(RollForwardStart from, View state, EpochHistory known)
            throws IOException, MalformedException, StartRefused {
        Configuration charter = from.charter();
        if (charter == null) {
            EpochEnd end = EpochEnd.read(state);
            if (end == null
                    || !end.next()
                            .digest()
                            .equals(known.into(from.epoch()).handover().configuration())) {
                throw new IOException("it lacks the configuration");
            }
            charter = end.next().charterOf(storage.id);
        }
        String obstacle = rules.obstacle(from.epoch(), charter, known);
        if (obstacle != null) {
            throw new IOException(obstacle);
        }
        return epochs.setup(charter);
    }

    private MachineSource machines(HostSetup setup) {
        return new MachineSource(ReplicaStart.group(setup, storage.id).machines(), calls, false, store.checkpoints());
    }

    /** Executes some of the {@code entries}. Returns the next base once it is durable, and null before. */
    @Nullable
    Manifest step(EntryChain entries) throws IOException, MalformedException {
        EpochExecution running = Objects.requireNonNull(execution);
        if (!running.isComplete()) {
            running.execute(entries.take());
            return null;
        }
        EndedState ended = running.ended();
        Manifest base = SnapshotWriter.writeNow(store, ended.frozen(), ended.metadata());
        // Each checkpoint keeps the data that later commands replace.
        if (written != null) {
            store.remove(written);
        }
        written = base;
        carried = ended.frozen();
        execution = null;
        return base;
    }

    /** Interrupts a call of the machine, and prevents further ones. Any thread. */
    void cancel() {
        calls.cancel();
    }
}
