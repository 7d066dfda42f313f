package io.concordat.engine.internal.execution.schema;

import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** One way in which code would misread or lose what other code has stored. */
public sealed interface Misread {
    int MOST_SHOWN = 5;

    /** Names the part, the cause and the remedy. {@code code} is the subject, such as "the new version". */
    String explain(String code);

    static String explain(List<String> found) {
        return found.stream().distinct().limit(MOST_SHOWN).collect(Collectors.joining("; and "));
    }

    private static String declaration(String method, String name, String further) {
        return "StateSchema.of(state)." + method + "(\"" + name + "\"" + further + ")";
    }

    private static String conversion(String name, String version) {
        return declaration("converts", name, ", \"" + version + "\"");
    }

    record Lost(StoredPart part) implements Misread {
        @Override
        public String explain(String code) {
            return code + " does not " + (part.isFamily() ? "declare " : "create ") + part
                    + " in open(), and would lose those entries: keep that name, or declare "
                    + declaration("abandons", part.name(), "");
        }
    }

    record Moved(StoredPart part) implements Misread {
        @Override
        public String explain(String code) {
            return code + " creates " + part + " in another place, where it would begin empty: host the machine with"
                    + " Concordat.onDisk, which moves the entries, or create both";
        }
    }

    /** A map that was created outside {@code open}. */
    record Undeclared(String name) implements Misread {
        @Override
        public String explain(String code) {
            return code + " neither creates nor declares the map '" + name + "', and could lose its entries: if calls"
                    + " create such maps, keep their names and declare StateSchema.of(state).family(PREFIX, codec)."
                    + " Otherwise declare " + declaration("abandons", name, "") + ", or a prefix of that name";
        }
    }

    record Keys(StoredPart part, SortedSet<String> unread) implements Misread {
        @Override
        public String explain(String code) {
            return part + " holds " + unread.stream().map(each -> "key " + each).toList() + ", which " + code
                    + " does not read, or looks up by other bytes: keep the keys as they are, with @StoredAs for a new"
                    + " name, or move the entries and declare " + conversion(part.name(), part.version());
        }
    }

    record Values(StoredPart part, SortedSet<String> unread) implements Misread {
        @Override
        public String explain(String code) {
            return part + " holds " + unread + ", which " + code + " does not read: keep the old types, mark a rename"
                    + " with @StoredAs and a removal with @JsonIgnoreProperties, or declare "
                    + conversion(part.name(), part.version());
        }
    }

    /** What another build of the same version stores or exchanges, and the build before it did not. */
    record Added(String subject, SortedSet<String> added) implements Misread {
        @Override
        public String explain(String code) {
            return code + " adds " + added + " to " + subject + " without a new version, so members would diverge:"
                    + " mark each addition with @Since and the next version";
        }
    }

    record ChangedIndex(StoredPart index) implements Misread {
        @Override
        public String explain(String code) {
            return code + " changes the keys of " + index + ", or whether they are unique, and would miss its rows:"
                    + " make that change in a new version, whose upgrade builds the index";
        }
    }

    /** A new part whose place has entries. */
    record Occupied(StoredPart part, String runningVersion) implements Misread {
        @Override
        public String explain(String code) {
            return code + " adds " + part + ", but the state has old entries under that name: choose another name. To"
                    + " take them over, declare " + conversion(part.name(), runningVersion);
        }
    }

    /** @param subject such as "a request" */
    record Call(String subject, SortedSet<String> unread) implements Misread {
        @Override
        public String explain(String code) {
            return subject + " has " + unread + ", which " + code + " does not keep, although deployed clients and kept"
                    + " replies depend on it: keep the old types, mark a rename with @StoredAs in place of @JsonAlias,"
                    + " or add another request";
        }
    }
}
