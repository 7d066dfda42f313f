package io.concordat.memory.internal;

import static io.concordat.memory.internal.MemorySetting.MIB;
import static io.concordat.memory.internal.MemorySetting.PER_CLIENT;
import static io.concordat.memory.internal.MemorySetting.STATE;
import static io.concordat.memory.internal.MemorySetting.overlaid;

import io.concordat.change.Configuration;
import io.concordat.change.internal.StateOwners;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.config.Settings;
import io.concordat.config.internal.ByteSizes;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** How the share of a client key follows the limit of the state. */
public final class KeyShare {
    private KeyShare() {}

    /**
     * What to store so that {@code chosen} takes effect in {@code present}: a usual share becomes half of a chosen
     * state. The default share is only ever raised, because earlier releases let a key fill a small state with it.
     */
    public static SortedMap<String, String> following(Map<String, String> chosen, Settings present) {
        SortedMap<String, String> all = new TreeMap<>(chosen);
        GroupLimits before = GroupLimits.usual(present);
        if (all.containsKey(STATE.key) && before.hasUsualShare()) {
            long state = STATE.in(Settings.of(all));
            long half = Math.max(MIB, state / 2);
            boolean rises = state > before.state() && half > before.perClient();
            if (rises || (state < before.state() && before.perClient() != PER_CLIENT.byDefault)) {
                all.putIfAbsent(PER_CLIENT.key, ByteSizes.exact(half));
            }
        }
        return all;
    }

    /** The settings of {@code next} with a state of at most {@code bytes}. A key keeps at least its fraction. */
    public static Settings withStateLowered(Configuration next, long bytes) {
        GroupLimits before = GroupLimits.usual(next.settings());
        long state = Math.min(before.state(), bytes);
        Map<String, String> lowered = new TreeMap<>(Map.of(STATE.key, ByteSizes.exact(state)));
        // A share above the whole state still means all of it, and a default that stays can follow the state later.
        // A scaled default would count as chosen, and suddenly bind the programs that own their groups.
        if (before.perClient() <= before.state() && (before.isHalved() || !StateOwners.exist(next))) {
            // The next division starts from this value, so any rounding would add up.
            long share = before.isHalved()
                    ? Math.max(MIB, state / 2)
                    : before.scaledTo(state).perClient();
            lowered.put(PER_CLIENT.key, ByteSizes.exact(share));
        }
        return overlaid(next.settings(), lowered);
    }
}
