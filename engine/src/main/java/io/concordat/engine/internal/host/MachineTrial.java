package io.concordat.engine.internal.host;

import io.concordat.api.DurableStore;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.Charters;
import io.concordat.change.internal.GroupRules;
import io.concordat.config.Settings;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.context.ReplicaStart;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.execution.StoreKeeper;
import io.concordat.engine.internal.execution.Thrown;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.state.FingerprintRule;
import io.concordat.engine.internal.store.StoreState;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.Logs;
import java.io.IOError;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;

/**
 * Makes the calls with which the machines of a proposed configuration would begin, on states that are thrown away.
 * After the handover, an exception in one of them would stop every member, with all its groups.
 */
final class MachineTrial {
    private static final Logger LOG = Logs.of(MachineTrial.class);

    /** A member is not told when another one refuses the change, or when the administrator gives it up. */
    private static final long STORES_KEPT_NANOS = 60_000_000_000L;

    private final HostedGroups groups;
    private final Configuration present;
    private final Configuration next;
    private final HostSetup setup;

    /** Confined to the loop on which new groups are tried. */
    private final Set<String> typesTriedOnAStore = new TreeSet<>();

    /** The new groups of a type whose stores were opened. The store of a single group cannot be opened again. */
    private final Queue<GroupDefinition> withOpenStore = new ConcurrentLinkedQueue<>();

    private volatile boolean refused;

    /** {@code setup} is that of {@code next}. */
    MachineTrial(HostedGroups groups, Configuration present, Configuration next, HostSetup setup) {
        this.groups = groups;
        this.present = present;
        this.next = next;
        this.setup = setup;
    }

    /** What machines see of a change. A retry may differ in the rest, such as a generated key or a group's floor. */
    record Subject(
            long epoch, int revision, Settings settings, List<GroupDefinition> groups, List<Optional<String>> types) {}

    Subject subject() {
        List<GroupDefinition> tried = groupsToTry();
        return new Subject(
                next.epoch(),
                next.revision(),
                next.settings(),
                tried,
                tried.stream().map(next::typeOf).toList());
    }

    private List<GroupDefinition> groupsToTry() {
        boolean othersContinue = GroupRules.leavesOthersAlone(present, next);
        return next.groups().stream()
                .filter(group -> Charters.concerns(next, group.id()))
                .filter(group -> !othersContinue || !present.group(group.id()).equals(Optional.of(group)))
                .toList();
    }

    /** Fails with {@link StartRefused}. */
    CompletableFuture<Void> run() {
        CompletableFuture<Void> tried =
                CompletableFuture.allOf(groupsToTry().stream().map(this::run).toArray(CompletableFuture[]::new));
        return tried.handle((done, failure) -> failure == null).thenCompose(passed -> {
            if (withOpenStore.isEmpty()) {
                return tried;
            }
            Loop loop = Objects.requireNonNull(groups.get(0)).parts.loop("trial");
            if (passed) {
                loop.execute(() -> loop.schedule(STORES_KEPT_NANOS, this::releaseUnusedStores));
                return tried;
            }
            return tried.whenCompleteAsync((done, failure) -> releaseUnusedStores(), loop);
        });
    }

    /** A group that is created after all opens its store again. */
    private void releaseUnusedStores() {
        for (GroupDefinition group : withOpenStore) {
            Runnable giveBack = groups.removed.lendStore(group.name());
            try {
                DurableStore store = wasCreated(group)
                        ? null
                        : machines(group, StoreKeeper.NONE).store();
                if (store != null) {
                    trialCheckpoints().discard(store);
                }
            } catch (IOException | MachineFailure e) {
                LOG.warn(
                        "Group {} was not created, but its durable store stays open: {}", group.name(), e.getMessage());
            } finally {
                giveBack.run();
            }
        }
    }

    /** Whether this or another change has given the store to a group, whose removal releases it. */
    private boolean wasCreated(GroupDefinition group) {
        Configuration now = groups.configuration();
        return now.group(group.name()).isPresent()
                || now.hasRemoved(group.id())
                || !groups.removed.erased(group.name()).isDone();
    }

    private StoreCheckpoints trialCheckpoints() {
        return new StoreCheckpoints(setup.cluster(), StoreCheckpoints.TRIAL, setup.self(), present::hasRemoved);
    }

    private CompletableFuture<Void> run(GroupDefinition group) {
        GroupDefinition before = present.group(group.id()).orElse(null);
        GroupHost host = groups.get(before == null ? 0 : group.id());
        if (host == null) {
            return CompletableFuture.failedFuture(overtaken());
        }
        Replica replica = Objects.requireNonNull(host.current.get());
        CompletableFuture<Void> tried = new CompletableFuture<>();
        replica.applier.freezeAt(0, 0, frozen -> {
            if (frozen == null && replica.applier.hasEnded()) {
                tried.completeExceptionally(overtaken());
            } else if (frozen == null) {
                tried.completeExceptionally(new StartRefused(
                        ErrorCode.NOT_READY, "group " + group.name() + ": its state cannot be frozen"));
            } else if (group.equals(before) && !group.services().isEmpty() && frozen.own() == null) {
                tried.complete(null);
            } else {
                // On the loop that hashes, a long trial would hold up the checkpoints of PBFT.
                replica.context.parts().loop("trial").execute(() -> {
                    try {
                        if (before != null) {
                            tryOnState(group, !group.equals(before), replica, frozen);
                        } else if (!refused) {
                            tryNew(group);
                        }
                        tried.complete(null);
                    } catch (StartRefused e) {
                        tried.completeExceptionally(e);
                    } catch (IOException | RuntimeException | LinkageError | AssertionError | IOError e) {
                        String what = before == null ? " cannot begin: " : " cannot continue on its state: ";
                        tried.completeExceptionally(
                                new StartRefused(ErrorCode.USAGE, "group " + group.name() + what + Thrown.describe(e)));
                    }
                    if (tried.isCompletedExceptionally()) {
                        refused = true;
                    }
                });
            }
        });
        return tried;
    }

    private static StartRefused overtaken() {
        return new StartRefused(ErrorCode.NOT_READY, "another change is under way");
    }

    private void tryNew(GroupDefinition group) throws IOException, StartRefused {
        Runnable giveBack = groups.removed.lendStore(group.name());
        try {
            // A quorum may have made the change without this member, so that the group already runs on its store.
            if (groups.configuration().epoch() != present.epoch()) {
                throw overtaken();
            }
            StoreCheckpoints checkpoints = trialCheckpoints();
            MachineSource machines = machines(group, checkpoints);
            DurableStore store = group.services().isEmpty() ? machines.store() : null;
            if (store == null) {
                begin(group, machines);
                return;
            }
            if (next.typeOf(group).isPresent()) {
                withOpenStore.add(group);
            }
            checkpoints.requireContinuation(store);
            groups.node().epochs().checkNewStore(group.name());
            if (!machines.isOneObject() && isFirstOfItsType(group)) {
                try {
                    begin(group, machines);
                } finally {
                    checkpoints.emptyIfAbandoned(store);
                }
            }
        } finally {
            giveBack.run();
        }
    }

    /** A trial on a store waits for several syncs, and one change may create hundreds of groups. */
    private boolean isFirstOfItsType(GroupDefinition group) {
        return next.typeOf(group).map(typesTriedOnAStore::add).orElse(true);
    }

    private void begin(GroupDefinition group, MachineSource machines) {
        GroupMachine opened =
                GroupMachine.empty(ReplicaStart.context(setup, group.id()), setup.limits(), setup.settings(), machines);
        // A single object would keep the effect in its fields, and only at the members that were asked.
        if (!machines.isOneObject()) {
            opened.tryFloor(next.floorOf(group), null);
        }
    }

    private void tryOnState(GroupDefinition group, boolean changed, Replica replica, FrozenGroup frozen)
            throws IOException {
        MachineSource machines = machines(group, StoreKeeper.NONE);
        StoreCheckpoints checkpoints = replica.context.store().checkpoints();
        DurableStore store = group.services().isEmpty() || checkpoints.inUse() ? machines.store() : null;
        if (store != null || checkpoints.inUse()) {
            checkpoints.requireContinuation(store);
            // A store has one working state, so a second machine is opened only on one that can refuse its writes.
            StoreState keyed = StoreState.of(store);
            if (keyed != null && changed && !machines.isOneObject()) {
                machines.tryOpen(frozen.view(), keyed, next.revision());
            }
        } else if (!changed && machines.isOneObject()) {
            // A machine that was passed as one object must not be opened while it runs.
            long unused = frozen.ownFingerprint(FingerprintRule.PRESENT);
        } else {
            GroupMachine opened = GroupMachine.continuing(
                    frozen, ReplicaStart.context(setup, group.id()), setup.limits(), setup.settings(), machines);
            if (changed && !machines.isOneObject()) {
                String running = MachineSource.version(
                        group.name(),
                        ReplicaStart.group(replica.context.setup(), group.id()).machines());
                opened.tryFloor(next.floorOf(group), running);
            }
        }
    }

    private MachineSource machines(GroupDefinition group, StoreKeeper keeper) {
        return new MachineSource(
                ReplicaStart.group(setup, group.id()).machines(), new MachineCalls(group.name()), true, keeper);
    }
}
