package io.concordat.engine.internal.host;

import io.concordat.api.DurableStore;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.snapshot.StoreTraces;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The stores that a proposed change gives to groups that have none yet. Each is checked before the next one opens, so
 * that a refusal comes before the descriptors run out. Confined to one loop, which all trials of the node share.
 */
final class TrialStores {
    private static final Logger LOG = Logs.of(TrialStores.class);

    private final HostedGroups groups;
    private final Configuration present;
    private final Configuration next;
    private final HostSetup setup;
    private final Map<Integer, Opened> opened = new TreeMap<>();

    /** A keyed store is identified by its state, which its wrappers share. */
    private final IdentityHashMap<Object, String> users = new IdentityHashMap<>();

    private long movingBytes;
    private long largestMove;

    private record Opened(GroupDefinition group, MachineSource machines, StoreCheckpoints keeper, boolean onDisk) {}

    TrialStores(HostedGroups groups, Configuration present, Configuration next, HostSetup setup) {
        this.groups = groups;
        this.present = present;
        this.next = next;
        this.setup = setup;
    }

    /** The owner of a store while a new group is tried on it. */
    StoreCheckpoints trialCheckpoints() {
        return new StoreCheckpoints(
                setup.cluster(),
                StoreCheckpoints.TRIAL,
                setup.self(),
                StoreTraces.abandoned(setup.disk(), present::hasRemoved));
    }

    /**
     * Opens the store of {@code machines}, if they have one, and throws unless the group can use it.
     *
     * @param running null for a new group
     */
    void open(GroupDefinition group, MachineSource machines, @Nullable Replica running)
            throws IOException, StartRefused {
        DurableStore store = machines.storeOfProposed();
        StoreCheckpoints keeper = running == null ? trialCheckpoints() : running.checkpoints();
        if (store == null || keeper.runsOn(store)) {
            return;
        }
        StoreState keyed = StoreState.of(store);
        boolean onDisk = group.versions().get(0).endsWith(MachineOnDisk.SUFFIX);
        opened.put(group.id(), new Opened(group, machines, keeper, onDisk));

        keeper.requireContinuation(store);
        String other = users.put(keyed == null ? store : keyed, group.name());
        if (other != null) {
            throw refusal(
                    "the groups " + other + " and " + group.name() + " would use the same durable store",
                    "Give each group its own store: host it with Concordat.onDisk, or pass its own name to"
                            + " RocksDbStores.");
        }
        groups.storage().epochs.checkNewStore(group.name());
        if (keyed != null) {
            requireRoom(group, keyed, onDisk ? roomWith(running == null ? 0 : running.applier.gauges.stateBytes()) : 0);
        }
    }

    /** The stores usually share a volume. It must take all states that move, and a compaction of the largest. */
    private long roomWith(long stateBytes) {
        movingBytes += stateBytes;
        largestMove = Math.max(largestMove, stateBytes);
        return setup.disk().reserveBytes() + movingBytes + largestMove;
    }

    /** On a low volume the group would refuse even deletions, and it cannot return to the heap. */
    private static void requireRoom(GroupDefinition group, StoreState store, long needed)
            throws IOException, StartRefused {
        long spare = store.spareBytes();
        if (spare < needed) {
            throw refusal(
                    "group " + group.name() + ": the volume of its durable store lacks at least "
                            + (((needed - spare) >> 20) + 1) + " MiB for the state, compactions and disk.reserve",
                    "Enlarge that volume, or free space on it, and repeat the change.");
        }
    }

    private static StartRefused refusal(String cause, String cure) {
        return new StartRefused(ErrorCode.USAGE, Advice.with(cause, cure));
    }

    boolean has(GroupDefinition group) {
        return opened.containsKey(group.id());
    }

    boolean isEmpty() {
        return opened.isEmpty();
    }

    /** Closes the stores that no group has claimed. If the change is made after all, they are opened again. */
    void releaseUnused() {
        for (Opened each : opened.values()) {
            String name = each.group().name();
            Runnable giveBack = groups.removed.lendStore(name);
            try {
                if (canReopen(each) && !hasAnotherKeeper(each.group())) {
                    each.keeper().releaseUnclaimed(each.machines()::store);
                }
            } catch (IOException | MachineFailure e) {
                LOG.warn("The unused durable store of group {} stays open: {}", name, e.getMessage());
            } finally {
                giveBack.run();
            }
        }
    }

    /** A type finds the store of a new group by name. The program may have kept any other store that it has seen. */
    private boolean canReopen(Opened store) {
        GroupDefinition group = store.group();
        return (present.group(group.id()).isEmpty() && next.typeOf(group).isPresent())
                || (store.onDisk() && !store.machines().programHoldsStore());
    }

    /** Whether a group of this name was created or removed since the trial. Its removal then releases the store. */
    private boolean hasAnotherKeeper(GroupDefinition group) {
        Configuration now = groups.configuration();
        return (present.group(group.id()).isEmpty() && now.group(group.name()).isPresent())
                || now.hasRemoved(group.id())
                || !groups.removed.erased(group.name()).isDone();
    }
}
