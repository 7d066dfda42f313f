package io.concordat.change.internal.parts;

import io.concordat.config.Settings;
import io.concordat.config.Settings.Units;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The bounds of one group's state, in bytes of memory that its entries are estimated to take. */
public record GroupLimits(long state, long perClient) {
    public static final String STATE = "limits.state-bytes";
    public static final String PER_CLIENT = "limits.state-bytes-per-client";
    /** Groups that have another bound than {@link #STATE}, as {@code main=64MiB,ledger=1GiB}. */
    public static final String BY_GROUP = "limits.state-by-group";

    /** The heap that a further group takes beside its state. */
    public static final long OF_AN_EMPTY_GROUP = 128 << 10;

    private static final long LEAST = 1L << 20;
    private static final long MOST = 64L << 30;

    /** For a group without a bound of its own. */
    public static GroupLimits usual(Settings settings) {
        return new GroupLimits(settings.bytes(STATE, "256MiB"), settings.bytes(PER_CLIENT, "128MiB"));
    }

    /** From the agreed settings. */
    public static GroupLimits of(Settings agreed, String group) {
        return ofEach(agreed).apply(group);
    }

    /** As {@link #of}, for many groups: it reads the settings once. */
    public static Function<String, GroupLimits> ofEach(Settings agreed) {
        Map<String, Long> bounds = byGroup(agreed);
        GroupLimits usual = usual(agreed);
        return group -> {
            Long own = bounds.get(group);
            return own == null ? usual : usual.scaledTo(own);
        };
    }

    /**
     * Whether {@link #perClient} is its default, or half of the state. A configuration does not record which values
     * were chosen, so any other value counts as chosen.
     */
    public boolean hasUsualShare() {
        return isHalved() || hasDefaultShare();
    }

    private boolean hasDefaultShare() {
        return perClient == usual(Settings.NONE).perClient;
    }

    /** {@code init} rounds down to whole MiB. */
    public boolean isHalved() {
        return perClient == state / 2 || perClient == Math.max(1, state / 2 / LEAST) * LEAST;
    }

    /** One client key keeps its part of the state. */
    public GroupLimits scaledTo(long otherState) {
        BigInteger share = BigInteger.valueOf(Math.min(perClient, state))
                .multiply(BigInteger.valueOf(otherState))
                .divide(BigInteger.valueOf(state));
        return new GroupLimits(otherState, Math.max(LEAST, share.longValueExact()));
    }

    /** The value of {@link #BY_GROUP}. Throws {@link IllegalArgumentException} if it is malformed. */
    public static SortedMap<String, Long> byGroup(Settings agreed) {
        TreeMap<String, Long> bounds = new TreeMap<>();
        String text = agreed.text(BY_GROUP, "");
        for (String entry : text.isBlank() ? new String[0] : text.split(",", -1)) {
            String[] parts = entry.split("=", -1);
            long bytes;
            try {
                bytes = parts.length == 2 ? Units.bytes(parts[1].strip()) : 0;
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw new IllegalArgumentException(refusal(entry), e);
            }
            if (bytes < LEAST || bytes > MOST || bounds.put(parts[0].strip(), bytes) != null) {
                throw new IllegalArgumentException(refusal(entry));
            }
        }
        return bounds;
    }

    /** {@code agreed} without the bounds of the groups with these names. */
    public static Settings without(Settings agreed, Collection<String> groups) {
        if (Collections.disjoint(byGroup(agreed).keySet(), groups)) {
            return agreed;
        }
        return withBounds(
                agreed,
                Stream.of(agreed.text(BY_GROUP, "").split(",", -1))
                        .filter(entry -> !groups.contains(
                                entry.substring(0, entry.indexOf('=')).strip()))
                        .collect(Collectors.joining(",")));
    }

    /** {@code agreed} with another {@link #BY_GROUP}. Nodes refuse an empty text, so it is left out. */
    public static Settings withBounds(Settings agreed, String bounds) {
        TreeMap<String, String> values = new TreeMap<>(agreed.values());
        values.put(BY_GROUP, bounds);
        values.remove(BY_GROUP, "");
        return new Settings(values);
    }

    private static String refusal(String entry) {
        return BY_GROUP + " has '" + entry.strip()
                + "'; expected each group once, with 1MiB to 64GiB, as in main=64MiB,ledger=1GiB";
    }
}
