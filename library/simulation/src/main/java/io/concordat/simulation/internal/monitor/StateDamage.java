package io.concordat.simulation.internal.monitor;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Protocol;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import io.concordat.simulation.internal.invariants.StateInvariants;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The damage in the state of one replica. It is a number in unused bits of a stored value. No result depends on it,
 * so all invariants on execution stay in force, and only the comparison of states can find it.
 */
public final class StateDamage {
    private static final int SHIFT = 48;
    private static final long OF_CHANGED_CODE = 0x4000;

    private final int node;
    private final StateInvariants invariants;
    private long pending;
    private long present;
    private long changedUpTo;
    private boolean outvoted;
    private int returns;

    /** The damage for which the replica was outvoted. */
    private long found;

    private @Nullable SurplusKeys surplus;

    /** Up to this index, the replica may have signed the checkpoint of a damaged state. */
    private long damagedUpTo;

    /** Under PBFT, its stable checkpoint. */
    private long provedUpTo = Long.MAX_VALUE;

    StateDamage(int node, StateInvariants invariants) {
        this.node = node;
        this.invariants = invariants;
    }

    static long undamaged(long stored) {
        return stored & ((1L << SHIFT) - 1);
    }

    /** The next command leaves {@code damage} in the state. */
    public void inflict(long damage) {
        pending = damage;
        surplus = null;
    }

    /** As {@link #inflict}, with {@link SurplusKeys}. When {@code removalDue}, they and the number are removed. */
    public void inflictPassing(long damage, BooleanSupplier removalDue) {
        inflictPassing(damage, number -> Bytes.utf8("last surplus " + number), removalDue);
    }

    /** {@code keys} gives the surplus key with each number. The machine must not read them. */
    public void inflictPassing(long damage, IntFunction<Bytes> keys, BooleanSupplier removalDue) {
        pending = damage;
        surplus = new SurplusKeys(keys, removalDue);
    }

    /**
     * The next command leaves damage if its index is at most {@code index}. The invariants make no allowance for it,
     * because the saved state must replace it unseen.
     */
    public void changeReplayUpTo(long index) {
        changedUpTo = index;
    }

    /** What to store for the command at {@code order}, in place of {@code before}. */
    long stored(long before, long order, KeyedState state, Command command) {
        holds(before);
        if (command.index() <= changedUpTo) {
            present |= OF_CHANGED_CODE;
        }
        changedUpTo = 0;
        if (pending != 0) {
            invariants.damaged(CommandPosition.indexOf(order));
            present = pending;
            pending = 0;
        }
        if (surplus != null && surplus.addOrRemove(state, command)) {
            surplus = null;
            present = 0;
        }
        return order | (present << SHIFT);
    }

    /** The state has this value. */
    void holds(long stored) {
        present = stored >>> SHIFT;
    }

    void epochBegins() {
        damagedUpTo = 0;
        provedUpTo = Long.MAX_VALUE;
    }

    void stepped(Protocol protocol, List<Effect> effects) {
        if (present != 0 || pending != 0) {
            damagedUpTo = Math.max(damagedUpTo, protocol.status().commitIndex());
        }
        if (damagedUpTo > 0) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.Send send && send.message() instanceof Beat beat) {
                    provedUpTo = beat.stable();
                }
            }
        }
    }

    /** No replica signs a checkpoint twice, so under PBFT a repaired one is faulty until a later one is stable. */
    public boolean lingers() {
        return provedUpTo < damagedUpTo;
    }

    /** 0 for none. */
    public long present() {
        return present;
    }

    public boolean pending() {
        return pending != 0;
    }

    /** The engine has told the protocol whether the replica is outvoted. */
    void outvoted(boolean now) {
        found = now && !outvoted ? present : found;
        returns += outvoted && !now ? 1 : 0;
        outvoted = now;
    }

    public boolean outvoted() {
        return outvoted;
    }

    /** How often the replica has ceased to be outvoted, however briefly. */
    public int returns() {
        return returns;
    }

    /** The machine answers a query from a state with this value. */
    void answers(long stored) {
        holds(stored);
        invariants.answers(node, outvoted && present != 0 && present == found);
    }
}
