package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Membership;
import io.concordat.engine.internal.state.MerkleState;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The record in a group's state that it was taken from another cluster. The first entry of the new cluster removes it,
 * ends all sessions and calls {@link io.concordat.api.StateMachine#restored}. So a restore needs no state machine.
 *
 * @param newRules whether the new cluster runs another version of the machine than the one that has written the state
 */
public record Restoration(long floor, boolean newRules) {
    private static final Bytes KEY = Bytes.wrap(new byte[] {0, 'b'});

    /** All keys that are read or put while a {@link #base} is made and written. */
    public static NavigableSet<Bytes> keys() {
        return new TreeSet<>(List.of(KEY, GroupFacts.CONFIGURATION_KEY, StoreRecord.KEY, EpochEnd.KEY, GroupFacts.KEY));
    }

    /**
     * {@code saved} as the state at which the voters {@code first} have handed over to {@code next}. Its index becomes
     * the floor, so the new log repeats no index of the lost cluster, and a listener with such an index gets a gap.
     */
    public FrozenGroup base(FrozenGroup saved, Membership first, Configuration next) {
        MerkleState state = new MerkleState(saved.view());
        // In the order of the keys: an excerpt takes each put at once, and must get the shape that a batch gives.
        state.put(KEY, new ByteWriter(9).u64(floor).flag(newRules).toBytes());
        state.put(GroupFacts.CONFIGURATION_KEY, first.encode());
        new EpochEnd(next, new TreeMap<>(), "").write(state);
        long index = Math.max(saved.index(), floor);
        GroupFacts.moveTo(index, state);
        return new FrozenGroup(index, saved.effectiveNanos(), state.freeze(), saved.own());
    }

    /** The state before the first entry of a new group with a floor. {@code charter} is that of its first epoch. */
    public static FrozenGroup ofNewGroup(EpochHistory group, Configuration charter) {
        long before = group.since() - 1;
        return new Restoration(group.floor(), true)
                .base(new InitialState().freeze(), group.roster(before).membership(before), charter);
    }

    static @Nullable Restoration read(View state) {
        Bytes encoded = state.get(KEY);
        return encoded == null ? null : new Restoration(encoded.u64(0), encoded.get(Long.BYTES) != 0);
    }

    static void remove(KeyedState state) {
        state.remove(KEY);
    }
}
