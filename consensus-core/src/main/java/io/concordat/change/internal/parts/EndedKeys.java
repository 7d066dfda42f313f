package io.concordat.change.internal.parts;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys that a cluster has had and no longer has, oldest first. Each is stored as a short hash: a collision only
 * refuses a new key, and the hash is smaller than an enrolled key, so a revocation always fits. Immutable.
 */
public record EndedKeys(List<Bytes> hashes) {
    public static final EndedKeys NONE = new EndedKeys(List.of());

    /** They take a quarter of a configuration. Then the oldest gives way, because no revocation may be refused. */
    public static final int MOST = 4_096;

    private static final int HASH_BYTES = 6;

    public EndedKeys {
        if (hashes.size() > MOST) {
            throw new IllegalArgumentException("a configuration lists at most " + MOST + " ended keys");
        }
        hashes = List.copyOf(hashes);
    }

    public boolean contains(Bytes key) {
        return hashes.contains(hash(key));
    }

    /** The result does not depend on the order of {@code keys}. */
    public EndedKeys with(Collection<Bytes> keys) {
        Set<Bytes> all = new LinkedHashSet<>(hashes);
        keys.stream().map(EndedKeys::hash).sorted().forEach(all::add);
        return new EndedKeys(List.copyOf(all).subList(Math.max(0, all.size() - MOST), all.size()));
    }

    private static Bytes hash(Bytes key) {
        return Hash.of(key).bytes().slice(0, HASH_BYTES).compact();
    }

    /** Text, for {@link ConfigurationEntries}. Empty for {@link #NONE}. */
    public String encode() {
        return Base64.getEncoder()
                .encodeToString(Bytes.concat(hashes.toArray(Bytes[]::new)).toArray());
    }

    /** Throws {@link IllegalArgumentException} if {@code text} is malformed. */
    public static EndedKeys decode(String text) {
        Bytes all = Bytes.wrap(Base64.getDecoder().decode(text));
        if (all.length() % HASH_BYTES != 0) {
            throw new IllegalArgumentException("the list of ended keys is cut short");
        }
        List<Bytes> hashes = new ArrayList<>();
        for (int at = 0; at < all.length(); at += HASH_BYTES) {
            hashes.add(all.slice(at, HASH_BYTES));
        }
        return new EndedKeys(hashes);
    }
}
