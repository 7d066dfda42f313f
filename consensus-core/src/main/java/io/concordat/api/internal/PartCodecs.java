package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.api.KeyedState;
import io.concordat.change.internal.parts.Revisions;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies a machine's version to the codecs of its maps, timers and outboxes. A build that already contains the next
 * version then stores the same bytes as the previous build, beside which it runs during a deployment.
 */
public final class PartCodecs {
    private PartCodecs() {}

    /**
     * The codec with which a part in {@code state} reads and writes. Outside a machine, as in a tool or on a frozen
     * view, that is the given one, which reads the values of all versions.
     */
    public static <T> Codec<T> inVersion(KeyedState state, String part, Codec<T> given) {
        String version = given == null || given.hasFixedVersion() ? null : versionOf(state);
        if (version == null) {
            return given;
        }
        OldRevisionCall old = OldRevisionCall.current();
        if (old == null || old.revision() >= Revisions.VERSIONED_PARTS) {
            return given.asOf(version);
        }
        List<String> premature = laterParts(given, version);
        if (!premature.isEmpty()) {
            old.outdated()
                    .accept("In version " + version + ", the codec of '" + part + "' has " + premature
                            + " of a later version. Before engine revision 11 it stores them, and so other bytes than"
                            + " the previous program. Add .asOf(version()) to that codec before you deploy it to"
                            + " further members. If all members have stored them, activate that later version.");
        }
        return given;
    }

    private static @Nullable String versionOf(KeyedState state) {
        OpenCall opening = OpenCall.current();
        if (opening != null) {
            return opening.version().get();
        }
        return state instanceof WatchedState watched ? watched.machineVersion() : null;
    }

    private static List<String> laterParts(Codec<?> codec, String version) {
        try {
            Set<String> ofVersion = codec.asOf(version).describeFormat().keySet();
            return codec.describeFormat().keySet().stream()
                    .filter(part -> !ofVersion.contains(part))
                    .toList();
        } catch (RuntimeException e) {
            // An old log has needed none of these calls, so their failure must not change its results.
            return List.of();
        }
    }
}
