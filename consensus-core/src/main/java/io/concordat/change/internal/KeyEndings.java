package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.error.internal.Advice;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A key that has ended stays ended, whether it was that of a client or of a node. No member keeps old configurations,
 * so each change must add the keys that it ends to a list in the next one.
 */
public final class KeyEndings {
    private KeyEndings() {}

    /** {@code next} with the list that the members demand. */
    public static Configuration recorded(Configuration present, Configuration next) {
        return next.withEndedKeys(present, next.revision() < Revisions.ENDED_KEYS ? Set.of() : lost(present, next));
    }

    /** The keys of clients and nodes that {@code from} has and {@code to} lacks. */
    public static Set<Bytes> lost(Configuration from, Configuration to) {
        Set<Bytes> keys = keysOf(from);
        keys.removeAll(keysOf(to));
        return keys;
    }

    private static Set<Bytes> keysOf(Configuration configuration) {
        Set<Bytes> keys = new TreeSet<>();
        configuration.clients().stream().map(EnrolledClient::key).forEach(keys::add);
        configuration.roster().members().stream().map(ClusterMember::key).forEach(keys::add);
        return keys;
    }

    /** Why {@code next} cannot have its keys; null if it can. */
    static @Nullable String violation(Configuration present, Configuration next) {
        String revived = revival(present, next, present::hasEnded);
        if (revived != null) {
            return revived;
        }
        // Both sides are edits, so both lack the list of the groups' epochs.
        return recorded(present, next).equals(next.withEndedKeys(next, Set.of()))
                ? null
                : Advice.with(
                        "the change does not record exactly the keys that it ends",
                        "Repeat it with release 0.16 or later.");
    }

    /** The reason if {@code next} adds a key that {@code hasEnded}; otherwise null. */
    public static @Nullable String revival(Configuration present, Configuration next, Predicate<Bytes> hasEnded) {
        return lost(next, present).stream()
                .filter(hasEnded)
                .findFirst()
                .map(key -> Advice.with(
                        "the key " + key.toHex() + nameOf(key, next) + " has been revoked or replaced, and cannot be"
                                + " enrolled again",
                        "Leave it out, or let its owner generate a new key in an empty directory."))
                .orElse(null);
    }

    private static String nameOf(Bytes key, Configuration in) {
        return in.clients().stream()
                .filter(client -> client.key().equals(key) && client.name().matches(ClientNames.CHOSEN))
                .map(client -> " of '" + client.name() + "'")
                .findFirst()
                .orElse("");
    }
}
