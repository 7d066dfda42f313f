package io.concordat.change.internal.settings;

import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.config.Settings;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How {@code etcd.quota} depends on the limits of its group. Those limits refuse deletes too, which add to the history.
 * So the quota stays an eighth below them.
 *
 * @param wanted the value of the setting
 */
public record EtcdQuota(long wanted, GroupLimits limits) {
    public static final String KEY = "etcd.quota";

    private static final long MIB = 1 << 20;
    private static final long USUAL = 128 * MIB;

    public static EtcdQuota of(Settings agreed, String group) {
        return new EtcdQuota(agreed.bytes(KEY, USUAL + "B"), GroupLimits.of(agreed, group));
    }

    public long effective() {
        return Math.min(wanted, Math.min(limits.state(), limits.perClient()) / 8 * 7);
    }

    /** Every configuration holds the default, so it only says "what fits, up to this". */
    public boolean isUsual() {
        return wanted == USUAL;
    }

    /** The limits that are too low for the quota, with values that suffice. */
    public Map<String, String> neededLimits() {
        long perClient = ((wanted + 6) / 7 * 8 + MIB - 1) / MIB;
        Map<String, String> needed = new TreeMap<>();
        if (limits.perClient() < perClient * MIB && effective() < wanted) {
            needed.put(GroupLimits.PER_CLIENT, perClient + "MiB");
        }
        if (limits.state() < perClient * MIB && effective() < wanted) {
            // The other services of the group need room too.
            needed.put(GroupLimits.STATE, perClient + (perClient + 7) / 8 + "MiB");
        }
        return needed;
    }

    /** Null if the quota takes effect. */
    public @Nullable String shortfall() {
        return effective() == wanted
                ? null
                : KEY + " = " + wanted / MIB + "MiB has the effect of " + effective() / MIB
                        + "MiB, because it stays an eighth below the limits of its group";
    }

    public String remedy() {
        StringBuilder text = new StringBuilder("a lower quota, or");
        neededLimits()
                .forEach(
                        (key, value) -> text.append(' ').append(key).append('=').append(value));
        return text.append(" and a heap for that").toString();
    }
}
