package io.concordat.change.internal.parts;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * What a configuration needs so that groups can come and go. Immutable, and canonical: equal registries have equal
 * encodings.
 *
 * @param types the active version of each type of state machine, by its name
 * @param origins by the number of the group. A group without a type whose log begins at 1 has none
 * @param lastGroup the highest number that a group has had; 0 while that group exists
 * @param floor above the log indexes of all removed groups; 0 if none was removed
 */
public record GroupRegistry(
        SortedMap<String, String> types, SortedMap<Integer, Origin> origins, int lastGroup, long floor) {
    /** JSON parsers keep whole numbers exact up to here. As a time in microseconds it is the year 2255. */
    public static final long MOST_FLOOR = 1L << 53;

    public static final GroupRegistry NONE = new GroupRegistry(new TreeMap<>(), new TreeMap<>(), 0, 0);

    public static final String NAME_RULE = "a name has up to 64 letters, digits, dots, underscores and hyphens";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final int MOST_TYPES = 255;

    /**
     * How a group was created.
     *
     * @param type empty for none
     * @param floor the index after which its log begins
     */
    public record Origin(String type, long floor) {
        public static final Origin PLAIN = new Origin("", 0);
    }

    public GroupRegistry {
        types = Collections.unmodifiableSortedMap(new TreeMap<>(types));
        TreeMap<Integer, Origin> stated = new TreeMap<>(origins);
        stated.values().removeIf(Origin.PLAIN::equals);
        origins = Collections.unmodifiableSortedMap(stated);
        if (types.size() > MOST_TYPES) {
            throw new IllegalArgumentException("a cluster has at most " + MOST_TYPES + " types");
        }
        for (String type : types.keySet()) {
            if (!isName(type)) {
                throw new IllegalArgumentException("'" + type + "' cannot be the name of a type; " + NAME_RULE);
            }
        }
        requireFloor(floor);
        for (Origin origin : stated.values()) {
            requireFloor(origin.floor);
            if (!origin.type.isEmpty() && !types.containsKey(origin.type)) {
                throw new IllegalArgumentException(
                        "a group has the type '" + origin.type + "', so it must be registered");
            }
        }
    }

    /** Whether this is a valid name for a group or a type. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    private static void requireFloor(long floor) {
        if (floor < 0 || floor > MOST_FLOOR) {
            throw new IllegalArgumentException("a floor is 0 to " + MOST_FLOOR + ", not " + floor);
        }
    }

    public Origin of(int group) {
        return origins.getOrDefault(group, Origin.PLAIN);
    }

    /** What the charter of {@code group} holds: its origin and its type. */
    public GroupRegistry only(int group) {
        TreeMap<String, String> own = new TreeMap<>(types);
        own.keySet().retainAll(List.of(of(group).type));
        return NONE.withTypes(own).with(List.of(group), of(group));
    }

    public GroupRegistry withTypes(SortedMap<String, String> other) {
        return new GroupRegistry(other, origins, lastGroup, floor);
    }

    public GroupRegistry with(Collection<Integer> groups, Origin origin) {
        TreeMap<Integer, Origin> changed = new TreeMap<>(origins);
        groups.forEach(group -> changed.put(group, origin));
        return new GroupRegistry(types, changed, lastGroup, floor);
    }

    /** Groups have left. The highest number so far is {@code last}, and they have reached {@code index} at most. */
    public GroupRegistry afterRemoval(int last, long index) {
        return new GroupRegistry(types, origins, last, Math.max(floor, index));
    }

    /** The canonical form for a configuration with these groups. */
    public GroupRegistry among(SortedSet<Integer> groups) {
        TreeMap<Integer, Origin> kept = new TreeMap<>(origins);
        kept.keySet().retainAll(groups);
        return new GroupRegistry(types, kept, groups.tailSet(lastGroup).isEmpty() ? lastGroup : 0, floor);
    }

    /** Text, for {@link ConfigurationEntries}. */
    String encode() {
        List<String> names = List.copyOf(types.keySet());
        Bytes bytes = new ByteWriter(256)
                .u32(lastGroup)
                .u64(floor)
                .list(types.entrySet(), (each, to) -> to.sized(Bytes.utf8(each.getKey()))
                        .sized(Bytes.utf8(each.getValue())))
                .list(origins.entrySet(), (each, to) -> to.u32(each.getKey())
                        .u8(1 + names.indexOf(each.getValue().type))
                        .u64(each.getValue().floor))
                .toBytes();
        return Base64.getEncoder().encodeToString(bytes.toArray());
    }

    /** Throws {@link IllegalArgumentException} if {@code text} is malformed. */
    static GroupRegistry decode(String text) {
        try {
            return ByteReader.all(Bytes.wrap(Base64.getDecoder().decode(text)), GroupRegistry::decode);
        } catch (MalformedException e) {
            throw new IllegalArgumentException("the types of groups: " + e.getMessage(), e);
        }
    }

    private static GroupRegistry decode(ByteReader in) throws MalformedException {
        int lastGroup = in.u32();
        long floor = in.u64();
        TreeMap<String, String> types = new TreeMap<>();
        for (int left = in.count(8); left > 0; left--) {
            types.put(Abilities.text(in), Abilities.text(in));
        }
        List<String> names = List.copyOf(types.keySet());
        TreeMap<Integer, Origin> origins = new TreeMap<>();
        for (int left = in.count(13); left > 0; left--) {
            int group = in.u32();
            int type = in.u8();
            if (type > names.size()) {
                throw new MalformedException("group " + group + " has type " + type + " of " + names.size());
            }
            origins.put(group, new Origin(type == 0 ? "" : names.get(type - 1), in.u64()));
        }
        return new GroupRegistry(types, origins, lastGroup, floor);
    }
}
