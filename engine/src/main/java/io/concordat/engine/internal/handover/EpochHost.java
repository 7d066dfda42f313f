package io.concordat.engine.internal.handover;

import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.MemoryReport;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.crypto.Signer;
import io.concordat.engine.HostSetup;
import io.concordat.error.StartRefused;
import io.concordat.pacing.internal.LargeStates;
import java.io.IOException;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a node provides so that its groups can go from epoch to epoch. Production and simulator each have one. Its
 * methods are called on any thread. Only those that declare an {@link IOException} may wait for the disk.
 */
public interface EpochHost {
    /** The usual value of {@link #electionTurns}. */
    int ELECTION_TURNS = 48;

    /** Epoch 0, as the node's files describe it. */
    Configuration first();

    /**
     * The history of group 0 that the node has beside its logs, from joining or from {@link #learned}. A node that has
     * executed nothing goes straight to the newest epoch, and needs no code of the earlier ones.
     */
    EpochHistory known();

    /** Whether {@link #known} proves that the group with this number was removed. */
    default boolean hasRemoved(int group) {
        Configuration newest = known().configuration();
        return newest != null && newest.hasRemoved(group);
    }

    /**
     * The parts of this node in an epoch: {@code genesis} is {@link Configuration#membership()}; protocol, settings,
     * limits, machines and signer are those that it selects. Disk, transport, runtime, facts and the change feed of a
     * group are the same objects in all epochs. A node that is no member gets the key that it had last.
     *
     * @throws StartRefused naming the version, key or setting with which this node cannot run
     */
    HostSetup setup(Configuration configuration) throws StartRefused;

    /**
     * The signer for a public key that this node has or had as a member; null if it has no such private key.
     */
    @Nullable
    Signer signer(Bytes publicKey);

    Abilities abilities();

    /**
     * Machines through which the durable store of a removed group is found; null if this node has none. {@code last}
     * is a configuration with that group. The node need not have its versions.
     */
    default @Nullable Supplier<StateMachine> machinesOfRemoved(GroupDefinition group, Configuration last) {
        return null;
    }

    /** The room for groups that have a turn at once. A Raft group counts three times, and a PBFT group twice. */
    default int electionTurns() {
        return ELECTION_TURNS;
    }

    /** Whether the group runs only services of Concordat, whose results change only with a new version. */
    default boolean isBuiltIn(int group) {
        return false;
    }

    /** Whether a saved state of this size is large, so that a start may load it in place of a replay. */
    default boolean isLarge(long savedBytes) {
        return LargeStates.isLarge(savedBytes);
    }

    /** Whether a durable store of this size is worth executing missed entries in place of a transfer. 0: no store. */
    default boolean isLargeStore(long storeBytes) {
        return storeBytes > 0 && isLarge(storeBytes);
    }

    /** On how many threads the logs of the groups are opened. With 1, the starting thread opens them in order. */
    default int openingThreads() {
        return 1;
    }

    /** The checks of a start that {@link #setup} leaves out, such as the heap. Called before this node signs READY. */
    default void check(Configuration next) throws StartRefused {}

    /** Refuses a proposed group whose durable store, which has just been opened, is one too many for the process. */
    default void checkNewStore(String group) throws StartRefused {}

    /** The report of a node whose groups use so much. It names the heap that {@link #check} applies. */
    default MemoryReport memory(SortedMap<Integer, GroupUse> groups) {
        return new MemoryReport(MemoryReport.UNCHECKED, 0, groups);
    }

    /** Called before the node stores a change or an epoch: from then on, epoch 0 may have ended. Idempotent. */
    default void raiseFormat() throws IOException {}

    /** See {@code NodeOperations.NEW_KEY}. The private key is durable when it returns. */
    Bytes newKey() throws IOException;

    /**
     * Group 0 has a newer certificate; {@code history} has its configuration. From now on connections must admit the
     * members of this epoch and the one before, and the clients of this epoch. Calls come in order.
     */
    void learned(EpochHistory history);

    /** Group 0 runs in this epoch, and the host has all of its groups. Not called for the epoch of the start. */
    default void entered(Configuration configuration) {}

    /** All groups have executed an entry that a quorum of this epoch has committed: removed members are not needed. */
    default void settled(Configuration configuration) {}

    /** Whether this node can leave epoch 0. */
    default boolean changes() {
        return true;
    }

    /** The newest one of the whole cluster that this node has verified; null in epoch 0. */
    default @Nullable Configuration newestConfiguration() {
        return changes() ? known().configuration() : null;
    }
}
