package io.concordat.change.internal.settings;

import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.config.internal.FaultModel;
import io.concordat.config.internal.ProtocolTraits;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns on {@link Rotation} and the bound on {@link UnexecutedCommands} when a cluster begins to run PBFT.
 *
 * <p>A configuration without these keys has neither defence, and that meaning is frozen. So the values are written into
 * the configuration, and {@link #OFF} is stored as an absent key, which members and clients of every release can read.
 */
public final class PbftDefences {
    public static final String OFF = "off";
    public static final List<String> KEYS = List.of(Rotation.KEY, UnexecutedCommands.KEY);

    /**
     * What f faulty primaries in a row may take together. A lock with default options has over 7 s of its lease left
     * when it is renewed, and the rest is for the changes of view and the network.
     */
    private static final long FAULTY_TURNS_MILLIS = 5_000;

    private static final long SHORTEST_TURN_MILLIS = 1_000;
    private static final int USUAL_BOUND = 2_000;

    private PbftDefences() {}

    /** The settings to store for a new cluster. */
    public static Settings ofNewCluster(Settings chosen, String protocol, int voters) {
        return ofNewCluster(chosen, protocol, voters, Revisions.NEWEST);
    }

    /** As above, with only the defences that {@code revision} has. */
    public static Settings ofNewCluster(Settings chosen, String protocol, int voters, int revision) {
        SortedMap<String, String> values = new TreeMap<>(chosen.values());
        if (ProtocolTraits.of(protocol).isByzantine() && revision >= Revisions.ROTATION) {
            values.putIfAbsent(Rotation.KEY, turn(voters));
        }
        if (ProtocolTraits.of(protocol).isByzantine() && revision >= Revisions.UNEXECUTED_BOUND) {
            int bundle = AgreedLimits.in(chosen).bundleCommands();
            values.putIfAbsent(UnexecutedCommands.KEY, Integer.toString(Math.max(USUAL_BOUND, bundle)));
        }
        return withoutOff(new Settings(values));
    }

    /** {@code next} with the defences that a switch to PBFT brings, or with the usual turn for its number of voters. */
    public static Configuration following(Roster before, Configuration next) {
        return next.withSettings(following(before, next.roster(), next.revision(), next.settings()));
    }

    /** As above, for a configuration that is still in parts. */
    public static Settings following(Roster before, Roster next, int revision, Settings chosen) {
        int voters = next.voters().size();
        if (!before.byzantine()) {
            return ofNewCluster(chosen, next.protocol(), voters, revision);
        }
        SortedMap<String, String> values = new TreeMap<>(chosen.values());
        values.replace(Rotation.KEY, turn(before.voters().size()), turn(voters));
        return withoutOff(new Settings(values));
    }

    private static String turn(int voters) {
        int faults = Math.max(1, FaultModel.of(true).oneCorrect(voters) - 1);
        long millis = Math.max(SHORTEST_TURN_MILLIS, FAULTY_TURNS_MILLIS / faults / 100 * 100);
        return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
    }

    /** YAML, as in a Spring application, reads an unquoted off as false. */
    public static boolean isOff(String key, String value) {
        return KEYS.contains(key) && value.strip().matches("(?i)off|false");
    }

    /** Whether {@code key}, one of {@link #KEYS}, has a value other than {@link #OFF}. */
    public static boolean isOn(Settings settings, String key) {
        String value = settings.text(key, "");
        return !value.isEmpty() && !isOff(key, value);
    }

    public static Settings withoutOff(Settings chosen) {
        SortedMap<String, String> values = new TreeMap<>(chosen.values());
        values.entrySet().removeIf(each -> isOff(each.getKey(), each.getValue()));
        return new Settings(values);
    }

    /** Why a configuration cannot store these settings; null if it can. */
    public static @Nullable String violation(Settings stored) {
        return withoutOff(stored).equals(stored)
                ? null
                : "a configuration cannot store the value " + OFF + "; leave the key out instead";
    }
}
