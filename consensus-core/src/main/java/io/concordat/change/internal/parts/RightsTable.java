package io.concordat.change.internal.parts;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Settings;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The client keys that are restricted, each with its rights. A key that is absent may do everything, and one with an
 * empty list nothing. Immutable, and canonical: equal rights have equal encodings.
 */
public record RightsTable(SortedMap<Bytes, List<Grant>> byKey) {
    public static final RightsTable NONE = new RightsTable(new TreeMap<>());

    /** A restricted key is compared with each of them, for each name of each request. */
    public static final int MOST_OF_ONE_KEY = 256;

    private static final int KEY_BYTES = 32;
    private static final Comparator<Grant> ORDER =
            Comparator.comparingInt(Grant::group).thenComparing(Grant::prefix);

    /** A right, with the number of its group, which is all that execution knows of it. */
    public record Grant(int group, Bytes prefix, boolean writes) {
        public static final int EVERY_GROUP = -1;
    }

    /** If there are several grants for one group and prefix, the last one counts. */
    public RightsTable {
        TreeMap<Bytes, List<Grant>> sorted = new TreeMap<>();
        byKey.forEach((key, grants) -> {
            TreeMap<Grant, Grant> distinct = new TreeMap<>(ORDER);
            grants.forEach(grant -> distinct.put(grant, grant));
            if (distinct.size() > MOST_OF_ONE_KEY) {
                throw new IllegalArgumentException("a key has at most " + MOST_OF_ONE_KEY + " rights");
            }
            sorted.put(key, List.copyOf(distinct.values()));
        });
        byKey = Collections.unmodifiableSortedMap(sorted);
    }

    public boolean isEmpty() {
        return byKey.isEmpty();
    }

    public RightsTable with(Bytes key, List<Grant> grants) {
        TreeMap<Bytes, List<Grant>> changed = new TreeMap<>(byKey);
        changed.put(key, grants);
        return new RightsTable(changed);
    }

    /** Without the keys that are not among {@code keys}. */
    public RightsTable retaining(Collection<Bytes> keys) {
        TreeMap<Bytes, List<Grant>> changed = new TreeMap<>(byKey);
        changed.keySet().retainAll(keys);
        return new RightsTable(changed);
    }

    /** Without the grants for {@code groups}. A key that loses its last one can do nothing. */
    public RightsTable withoutGroups(Collection<Integer> groups) {
        TreeMap<Bytes, List<Grant>> changed = new TreeMap<>(byKey);
        changed.replaceAll((key, grants) ->
                grants.stream().filter(grant -> !groups.contains(grant.group)).toList());
        return new RightsTable(changed);
    }

    /** Text, for {@link ConfigurationEntries}. Empty for {@link #NONE}. */
    public String encode() {
        ByteWriter out = new ByteWriter(256);
        byKey.forEach((key, grants) -> out.raw(key).list(grants, (grant, to) -> to.u32(grant.group + 1)
                .sized(grant.prefix)
                .flag(grant.writes)));
        return Base64.getEncoder().encodeToString(out.toBytes().toArray());
    }

    /** Throws {@link IllegalArgumentException} if {@code text} is malformed. */
    public static RightsTable decode(String text) {
        ByteReader in = new ByteReader(Bytes.wrap(Base64.getDecoder().decode(text)));
        TreeMap<Bytes, List<Grant>> byKey = new TreeMap<>();
        try {
            while (in.remaining() > 0) {
                byKey.put(
                        in.raw(KEY_BYTES),
                        in.list(9, each -> new Grant(each.u32() - 1, each.sized(each.remaining()), each.flag())));
            }
        } catch (MalformedException e) {
            throw new IllegalArgumentException("the rights of clients: " + e.getMessage(), e);
        }
        return new RightsTable(byKey);
    }

    /**
     * Whether clients prove their keys. If not, a group serves keys that it does not know, so its charter must name
     * those that it has to refuse.
     */
    public static boolean areEnforced(Settings agreed) {
        return agreed.flag("tls", true) || agreed.flag("signatures", true);
    }
}
