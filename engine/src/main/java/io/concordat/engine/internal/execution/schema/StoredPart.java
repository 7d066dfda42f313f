package io.concordat.engine.internal.execution.schema;

import io.concordat.bytes.Bytes;
import java.util.List;

/**
 * A map, a queue of timers, a piece of another part or a family of maps, as one version of a machine has created it.
 *
 * @param name the name of the part; for a family, the prefix of its maps
 * @param place the place of the part; for a family, the scope around its maps
 * @param version as in {@code Schema.Part}
 */
public record StoredPart(
        String kind, String name, Place place, CodecFormat keys, CodecFormat values, Origin origin, String version) {
    public static final String MAP = "map";
    public static final String FAMILY = "family of maps";
    static final String INDEX = "index";
    static final String UNIQUE_INDEX = "unique index";

    /** Stored schemas contain the names of these constants. */
    public enum Home {
        HEAP,
        STORE,
        /** The entries move from one to the other, or lie behind a wrapper of the program. */
        EITHER
    }

    public record Place(Home home, Bytes prefix) {}

    /** How a part came into the schema. Stored schemas contain the names of these constants. */
    public enum Origin {
        /** {@code open} has created it before it read anything, so it does that on every state. */
        OPEN,
        /** {@code open} has created it after a read, so perhaps only on some states. Its name is a constant. */
        AFTER_READ,
        /** As {@link #AFTER_READ}, and its name may be data too. */
        COMPUTED_AFTER_READ,
        /** A later build of the same version has added it, so going back to the earlier build drops it again. */
        ADDED,
        /** A call has created it outside {@code open}, without a family. It stands for the others of that code. */
        UNDECLARED,
        /** A version has abandoned the parts of this name. Only the name and the scope are known. */
        ABANDONED
    }

    boolean isFamily() {
        return kind.equals(FAMILY);
    }

    StoredPart from(Origin other) {
        return new StoredPart(kind, name, place, keys, values, other, version);
    }

    /** Whether one of these declarations has its name, and a scope that contains it. */
    boolean isAmong(List<StoredPart> declared) {
        return declared.stream()
                .anyMatch(each -> (origin == Origin.UNDECLARED ? name.startsWith(each.name) : name.equals(each.name))
                        && liesWithin(each.place.prefix));
    }

    boolean isConvertedBy(List<StoredPart> declared) {
        return isAmong(
                declared.stream().filter(each -> each.version.equals(version)).toList());
    }

    boolean liesWithin(Bytes scope) {
        return scope.length() <= place.prefix.length()
                && place.prefix.slice(0, scope.length()).equals(scope);
    }

    /** Whether this is a family to which the map or the narrower family {@code other} belongs. */
    boolean covers(StoredPart other) {
        return isFamily()
                && (other.isFamily() ? other.place.prefix.equals(place.prefix) : other.kind.equals(MAP))
                && other.name.startsWith(name)
                && other.liesWithin(place.prefix);
    }

    boolean hasFormat() {
        return !keys.isUnknown() || !values.isUnknown();
    }

    boolean sharesHomeWith(StoredPart other) {
        return place.home == other.place.home || place.home == Home.EITHER || other.place.home == Home.EITHER;
    }

    @Override
    public String toString() {
        return "the " + kind + " '" + name + "'";
    }
}
