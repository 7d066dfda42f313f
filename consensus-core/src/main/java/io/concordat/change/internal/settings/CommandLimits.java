package io.concordat.change.internal.settings;

import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.config.Settings.Units;
import io.concordat.config.internal.ByteSizes;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits that depend on the size of the largest command.
 *
 * <p>{@link #KEY} is never stored. Setting it writes {@link #BUNDLE} and the limits that follow from it, so nodes and
 * clients of all releases read the same values from one configuration.
 */
public final class CommandLimits {
    public static final String KEY = "limits.command-bytes";
    public static final String BUNDLE = "limits.bundle-bytes";

    /** The limits that a node's heap must have room for. The groups share the first two, unless it has more room. */
    public static final List<String> OF_THE_NODE = List.of(
            "limits.entry-cache-bytes", "limits.pending-bytes", "limits.receiving-bytes", "limits.outbound-bytes");

    /** What a service or a codec may add to a command, such as a name. */
    private static final int AROUND_A_COMMAND = 4 << 10;
    /** A bundle's header, signature and frame. */
    private static final int AROUND_A_BUNDLE = 512;
    /** The envelope and the certificate of a log entry. */
    private static final int AROUND_AN_ENTRY = 64 << 10;

    private static final int AROUND_REPLIES = 16 << 10;
    /**
     * A reply counts for its connection, its client key and the port; see {@link io.concordat.pacing.internal.Budget}.
     */
    public static final int TIMES_OUTBOUND = 3;
    /** An incomplete frame counts for its client key and for the port. */
    private static final int TIMES_RECEIVING = 2;
    /** A pending request counts for its client key, its group and the node. */
    private static final int TIMES_PENDING = 3;

    private static final long MIB = 1 << 20;
    private static final long BYTES_PER_TIMEOUT = 4 * MIB;
    private static final long HIGHEST = 1 << 30;
    private static final Limits USUAL = Limits.DEFAULTS;

    /** A limit that is given room for so many of the largest commands, so that smaller ones can pass meanwhile. */
    private record Dependent(String key, int usual, double commands) {
        long value(Settings settings) {
            return settings.bytes(key, usual + "B");
        }

        long wanted(long bundle) {
            return Math.min(HIGHEST, (long) (commands * (bundle + AROUND_AN_ENTRY)));
        }

        long derived(long bundle) {
            return (wanted(bundle) + MIB - 1) / MIB * MIB;
        }
    }

    private static final List<Dependent> DEPENDENTS = List.of(
            new Dependent("limits.client-frame-bytes", USUAL.clientFrameBytes(), 1),
            new Dependent("limits.receiving-bytes", USUAL.receivingBytes(), TIMES_RECEIVING + 0.5),
            new Dependent("limits.session-pending-bytes", USUAL.sessionPendingBytes(), 1),
            new Dependent("limits.pending-bytes", USUAL.pendingBytes(), TIMES_PENDING + 1),
            // PBFT keeps executed batches in a quarter of the cache.
            new Dependent("limits.entry-cache-bytes", USUAL.entryCacheBytes(), 4),
            new Dependent("limits.peer-frame-bytes", USUAL.peerFrameBytes(), 1),
            // Two commands may be pending at once, and other messages must still fit behind them.
            new Dependent("limits.connection-outbound-bytes", USUAL.connectionOutboundBytes(), 3),
            // What one command has written, one query can read.
            new Dependent("limits.outbound-bytes", USUAL.outboundBytes(), TIMES_OUTBOUND + 1));

    private CommandLimits() {}

    /** The value of {@link #KEY} that {@code agreed} amounts to. */
    public static long largestCommand(Settings agreed) {
        return bundle(agreed) - AROUND_A_COMMAND;
    }

    /**
     * What to store so that {@code chosen} takes effect in {@code present}. If it names the largest command or bundle,
     * the limits that are too low for it are raised. A lower {@link #KEY} also takes back what a higher one has raised.
     * No chosen value is replaced.
     *
     * @throws IllegalArgumentException if the command and the bundle are both chosen
     */
    public static SortedMap<String, String> expanded(Map<String, String> chosen, Settings present) {
        SortedMap<String, String> all = new TreeMap<>(chosen);
        String command = all.remove(KEY);
        if (command != null && all.put(BUNDLE, ByteSizes.exact(Units.bytes(command) + AROUND_A_COMMAND)) != null) {
            throw new IllegalArgumentException(BUNDLE + " follows from " + KEY + ", so set only one of them");
        }
        if (!all.containsKey(BUNDLE)) {
            return all;
        }
        long before = bundle(present);
        long after = bundle(Settings.of(all));
        for (Dependent limit : DEPENDENTS) {
            long value = limit.value(present);
            if ((command != null || after >= before) && value < limit.wanted(after)) {
                all.putIfAbsent(limit.key(), ByteSizes.exact(limit.derived(after)));
            } else if (command != null && after < before && value == limit.derived(before)) {
                long lower = Math.max(limit.usual(), limit.derived(after));
                all.putIfAbsent(limit.key(), ByteSizes.exact(Math.min(value, lower)));
            }
        }
        return all;
    }

    /** The heap that the largest commands take in the queues of a node, and in its cache of log entries. */
    public static long heapInTransit(Settings agreed) {
        return DEPENDENTS.stream()
                .filter(limit -> OF_THE_NODE.contains(limit.key()))
                .mapToLong(limit -> limit.wanted(bundle(agreed)))
                .sum();
    }

    private static long bundle(Settings settings) {
        return settings.bytes(BUNDLE, USUAL.bundleBytes() + "B");
    }

    /** Why no node can run with these limits, or null. */
    public static @Nullable String violation(Limits limits) {
        long request = request(limits);
        if (limits.clientFrameBytes() < request) {
            return tooLow(limits, "limits.client-frame-bytes", request);
        } else if (limits.sessionPendingBytes() < request) {
            return tooLow(limits, "limits.session-pending-bytes", request);
        }
        return limits.pendingBytes() < TIMES_PENDING * request
                ? tooLow(limits, "limits.pending-bytes", TIMES_PENDING * request)
                : null;
    }

    /**
     * Why the largest bundle could never be received, or null. Release 0.4 accepted such limits, so a cluster may
     * keep those that it had {@code before}. Its clients use {@link #forClients}.
     */
    public static @Nullable String violationAfter(Limits before, Limits next) {
        boolean noWorse =
                next.bundleBytes() <= before.bundleBytes() && next.receivingBytes() >= before.receivingBytes();
        long needed = TIMES_RECEIVING * request(next);
        return noWorse || next.receivingBytes() >= needed ? null : tooLow(next, "limits.receiving-bytes", needed);
    }

    private static long request(Limits limits) {
        return (long) limits.bundleBytes() + AROUND_A_BUNDLE;
    }

    private static String tooLow(Limits limits, String key, long needed) {
        return BUNDLE + " = " + ByteSizes.exact(limits.bundleBytes()) + " does not fit " + key
                + ", which must be at least " + (needed + 1_023) / 1_024 + "KiB for it";
    }

    /**
     * The agreed limits, lowered to what the members can receive and replicate. A client refuses a larger request
     * itself: once it is sent, it would be repeated for ever, and hold up the commands behind it.
     */
    public static Limits forClients(Limits agreed, int members) {
        int frame = Math.min(agreed.clientFrameBytes(), agreed.receivingBytes() / TIMES_RECEIVING);
        int bundle = Math.min(agreed.bundleBytes(), frame - AROUND_A_BUNDLE);
        if (members > 1) {
            bundle = Math.min(bundle, agreed.peerFrameBytes() - 4 * AROUND_A_BUNDLE);
        }
        return agreed.with(Map.of("clientFrameBytes", frame, "bundleBytes", bundle));
    }

    /**
     * How many times its usual length a timeout lasts while so many bytes are under way. Sending them again too early
     * would only delay the first copy.
     */
    public static long timeoutFactor(long bytes) {
        return 1 + bytes / BYTES_PER_TIMEOUT;
    }

    /** The most bytes of results that one frame can take to a client. */
    public static int mostReplyBytes(Limits limits) {
        int queued = Math.min(limits.connectionOutboundBytes(), limits.outboundBytes() / TIMES_OUTBOUND);
        return Math.min(limits.peerFrameBytes(), queued) - AROUND_REPLIES;
    }
}
