package io.concordat.engine.internal.host;

import io.concordat.api.DurableStore;
import io.concordat.api.View;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.Charters;
import io.concordat.change.internal.GroupRules;
import io.concordat.config.Settings;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.start.ReplicaStart;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.execution.StoreKeeper;
import io.concordat.engine.internal.execution.schema.MachineSchema;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.state.FingerprintRule;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Thrown;
import java.io.IOError;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls with which the machines of a proposed configuration would begin, on states that are thrown away.
 * After the handover, an exception in one of them would stop every member, with all its groups.
 */
final class MachineTrial {
    /** A member is not told when another one refuses the change, or when the administrator gives it up. */
    private static final long STORES_KEPT_NANOS = 60_000_000_000L;

    private final HostedGroups groups;
    private final Configuration present;
    private final Configuration next;
    private final HostSetup setup;
    private final TrialStores stores;

    /** Confined to {@link #storeLoop}. */
    private final Set<String> typesTriedOnAStore = new TreeSet<>();

    private final Set<Integer> withParts = new ConcurrentSkipListSet<>();

    private volatile boolean refused;

    /** {@code setup} is that of {@code next}. */
    MachineTrial(HostedGroups groups, Configuration present, Configuration next, HostSetup setup) {
        this.groups = groups;
        this.present = present;
        this.next = next;
        this.setup = setup;
        this.stores = new TrialStores(groups, present, next, setup);
    }

    /** What machines see of a change. A retry may differ in the rest, such as a generated key or a group's floor. */
    record Subject(
            long epoch,
            int revision,
            boolean byzantine,
            Settings settings,
            List<GroupDefinition> groups,
            List<Optional<String>> types) {}

    Subject subject() {
        List<GroupDefinition> tried = groupsToTry();
        return new Subject(
                next.epoch(),
                next.revision(),
                next.roster().byzantine(),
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

    /** Completes with the groups whose new machines have parts to prepare. Fails with {@link StartRefused}. */
    CompletableFuture<Set<Integer>> run() {
        return runAll().thenApply(done -> withParts);
    }

    private CompletableFuture<Void> runAll() {
        List<GroupDefinition> all = groupsToTry();
        // Other changes, such as a removal, must not wait behind a slow trial on that loop.
        return all.stream().anyMatch(this::mayGetStore)
                ? CompletableFuture.completedFuture(all).thenComposeAsync(this::runWithStores, storeLoop())
                : runEach(all);
    }

    private boolean mayGetStore(GroupDefinition group) {
        return group.services().isEmpty() && !present.group(group.id()).equals(Optional.of(group));
    }

    /** Everything that touches a store before a group has claimed it runs here. */
    private Loop storeLoop() {
        return Objects.requireNonNull(groups.get(0)).loops.of("trial");
    }

    private CompletableFuture<Void> runEach(List<GroupDefinition> all) {
        return CompletableFuture.allOf(all.stream().map(this::run).toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> runWithStores(List<GroupDefinition> all) {
        CompletableFuture<Void> tried = openStores(all).thenCompose(opened -> runEach(all));
        if (stores.isEmpty()) {
            return tried;
        }
        return tried.whenCompleteAsync(
                (done, failure) -> {
                    if (failure == null) {
                        storeLoop().schedule(STORES_KEPT_NANOS, stores::releaseUnused);
                    } else {
                        stores.releaseUnused();
                    }
                },
                storeLoop());
    }

    private CompletableFuture<Void> openStores(List<GroupDefinition> all) {
        for (GroupDefinition group : all) {
            if (mayGetStore(group)) {
                StartRefused refusal = attempt(group, () -> openStore(group));
                if (refusal != null) {
                    return CompletableFuture.failedFuture(refusal);
                }
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    private void openStore(GroupDefinition group) throws IOException, StartRefused {
        MachineSource machines = machines(group, StoreKeeper.NONE);
        GroupHost host = groups.get(group.id());
        if (present.group(group.id()).isEmpty()) {
            beforeCreation(group, () -> stores.open(group, machines, null));
        } else if (host == null) {
            throw overtaken();
        } else {
            stores.open(group, machines, Objects.requireNonNull(host.current.get()));
        }
    }

    private interface Step {
        void run() throws IOException, StartRefused;
    }

    /** Returns null if {@code step} succeeds. */
    private @Nullable StartRefused attempt(GroupDefinition group, Step step) {
        try {
            step.run();
            return null;
        } catch (StartRefused e) {
            return e;
        } catch (IOException | RuntimeException | LinkageError | AssertionError | IOError e) {
            String what = present.group(group.id()).isEmpty() ? " cannot begin: " : " cannot continue on its state: ";
            return new StartRefused(ErrorCode.USAGE, "group " + group.name() + what + Thrown.describe(e));
        }
    }

    private CompletableFuture<Void> run(GroupDefinition group) {
        GroupDefinition before = present.group(group.id()).orElse(null);
        boolean getsStore = stores.has(group);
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
                // Commands continue during the trial, so the store is frozen together with the heap.
                View stored = before == null || group.equals(before)
                        ? null
                        : host.storage.store.checkpoints().freezeWorking();
                MachineSchema running =
                        before == null || (group.equals(before) && !switchesToPbft()) ? null : replica.applier.schema();
                // On the loop that hashes, a long trial would hold up the checkpoints of PBFT.
                Loop loop = getsStore ? storeLoop() : host.loops.of("trial");
                loop.execute(() -> {
                    StartRefused refusal = attempt(group, () -> {
                        try (stored) {
                            if (before != null) {
                                MachineSchema proposed =
                                        tryOnState(group, !group.equals(before), replica, frozen, stored);
                                if (proposed != null && running != null && isNewVersion(before, group)) {
                                    proposed.admitAfter(running);
                                }
                                if (proposed != null && proposed.hasParts()) {
                                    withParts.add(group.id());
                                }
                                MachineSchema after = proposed == null ? running : proposed;
                                if (after != null && switchesToPbft()) {
                                    after.admitUnderPbft();
                                }
                            } else if (!refused) {
                                beforeCreation(group, () -> tryNew(group));
                            }
                        }
                    });
                    if (refusal == null) {
                        tried.complete(null);
                    } else {
                        refused = true;
                        tried.completeExceptionally(refusal);
                    }
                });
            }
        });
        return tried;
    }

    private boolean switchesToPbft() {
        return next.roster().byzantine() && !present.roster().byzantine();
    }

    private static StartRefused overtaken() {
        return new StartRefused(ErrorCode.NOT_READY, "another change is under way");
    }

    /** The new group does not start while {@code step} runs. */
    private void beforeCreation(GroupDefinition group, Step step) throws IOException, StartRefused {
        Runnable giveBack = groups.removed.lendStore(group.name());
        try {
            // A quorum may have made the change without this member, so that the group already runs on its store.
            if (groups.configuration().epoch() != present.epoch()) {
                throw overtaken();
            }
            step.run();
        } finally {
            giveBack.run();
        }
    }

    private void tryNew(GroupDefinition group) throws IOException {
        StoreCheckpoints checkpoints = stores.trialCheckpoints();
        MachineSource machines = machines(group, checkpoints);
        DurableStore store = stores.has(group) ? machines.store() : null;
        if (store == null) {
            begin(group, machines);
        } else if (!machines.isOneObject() && isFirstOfItsType(group)) {
            try {
                begin(group, machines);
            } finally {
                checkpoints.emptyIfAbandoned(store);
            }
        }
    }

    /** A trial on a store waits for several syncs, and one change may create hundreds of groups. */
    private boolean isFirstOfItsType(GroupDefinition group) {
        return next.typeOf(group).map(typesTriedOnAStore::add).orElse(true);
    }

    private void begin(GroupDefinition group, MachineSource machines) {
        GroupMachine opened = GroupMachine.empty(setup.terms(ReplicaStart.context(setup, group.id())), machines);
        machines.admit(opened.schema());
        // A single object would keep the effect in its fields, and only at the members that were asked.
        if (!machines.isOneObject()) {
            opened.tryFloor(next.floorOf(group), null);
        }
    }

    /** A service that is removed takes its parts with it. */
    private static boolean isNewVersion(GroupDefinition before, GroupDefinition group) {
        return group.services().containsAll(before.services())
                && !group.versions().equals(before.versions());
    }

    /** Returns the schema of the proposed machine, unless none can be opened beside the running one. */
    private @Nullable MachineSchema tryOnState(
            GroupDefinition group, boolean changed, Replica replica, FrozenGroup frozen, @Nullable View stored)
            throws IOException {
        MachineSource machines = machines(group, StoreKeeper.NONE);
        StoreCheckpoints checkpoints = replica.checkpoints();
        DurableStore store = group.services().isEmpty() || checkpoints.inUse() ? machines.store() : null;
        if (store != null || checkpoints.inUse()) {
            checkpoints.requireContinuation(store);
            // A store has one working state, so a second machine is opened only on one that can refuse its writes.
            StoreState keyed = StoreState.of(store);
            if (keyed != null && changed && !machines.isOneObject()) {
                AtomicReference<@Nullable MachineSchema> schema = new AtomicReference<>();
                keyed.reading(
                        stored,
                        () -> schema.set(machines.tryOpen(frozen.view(), keyed, next.revision(), setup.rules())));
                return schema.get();
            }
        } else if (!changed && machines.isOneObject()) {
            // A machine that was passed as one object must not be opened while it runs.
            long unused = frozen.ownFingerprint(FingerprintRule.PRESENT);
        } else {
            GroupMachine opened =
                    GroupMachine.continuing(frozen, setup.terms(ReplicaStart.context(setup, group.id())), machines);
            MachineSchema schema = changed ? opened.schema() : null;
            if (changed && !machines.isOneObject()) {
                String running = MachineSource.version(
                        group.name(),
                        ReplicaStart.group(replica.epoch.setup(), group.id()).machines());
                opened.tryFloor(next.floorOf(group), running);
            }
            return schema;
        }
        return null;
    }

    private MachineSource machines(GroupDefinition group, StoreKeeper keeper) {
        return new MachineSource(
                ReplicaStart.group(setup, group.id()).machines(), new MachineCalls(group.name()), true, keeper);
    }
}
