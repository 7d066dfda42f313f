package io.concordat.cli.proof;

import io.concordat.change.internal.TrustedEpochs;
import io.concordat.node.internal.json.Json;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What {@code verify} has not tied to the auditor's keys and epochs. Honest files have such parts too. */
final class Unproved {
    private static final int ITEMS_IN_TEXT = 12;

    /** Scripts read the keys. */
    enum Part {
        KEYS("keys", "they come from the checked files themselves; pass your own with --keys"),
        CONFIGURATION("configuration", "its clients, groups or settings of epoch 0 are not those in your cluster.toml"),
        LATER_EPOCHS("laterEpochs", "your file epochs ends earlier, so retired keys could have signed this"),
        ENDED_EPOCHS("endedEpochs", "the epoch has ended, and its voters could have signed this afterwards"),
        LOGS("logs", "this protocol signs no entries, so they were checked only for damage"),
        STATES("states", "no quorum has signed a state from which these groups can be read"),
        SNAPSHOTS("snapshots", "no signatures are stored for these snapshots"),
        SAVED_STATES("savedStates", "nobody signs the saved state of a stop, but inspect and recover prefer it"),
        HISTORY("history", "it keeps no commit certificates"),
        DURABLE_STORES(
                "durableStores",
                "they were not found, or do not match as keyed stores; name stores elsewhere with --stores"),
        RECOVERY("recovery", "recover would finish an interrupted recovery with these files, which were not read"),
        CLIENT_SIGNATURES("clientSignatures", "those in the log are not checked; a receipt proves one"),
        NOTES("notes", "only their writer vouches for them"),
        LOCAL_FILES("localFiles", "the member's own settings, keys and other files, which nobody signs"),
        UNKNOWN_FILES("unknownFiles", "this release does not write such files");

        private final String key;
        private final String why;

        Part(String key, String why) {
            this.key = key;
            this.why = why;
        }
    }

    private final Map<Part, Set<String>> parts = new EnumMap<>(Part.class);

    void add(Part part, String item) {
        parts.computeIfAbsent(part, first -> new LinkedHashSet<>()).add(item);
    }

    void addIfLater(TrustedEpochs trusted, long epoch) {
        if (epoch > trusted.history().epoch()) {
            add(Part.LATER_EPOCHS, "after epoch " + trusted.history().epoch());
        }
    }

    /** In JSON one object {@code unproved}, and in text a line for each part. */
    Map<String, Object> facts(boolean json) {
        Map<String, Object> facts = new LinkedHashMap<>();
        parts.forEach((part, items) -> {
            if (json) {
                facts.put(part.key, Json.object("why", part.why, "items", List.copyOf(items)));
            } else {
                String rest = items.size() > ITEMS_IN_TEXT ? ", and more that -o json lists" : "";
                facts.put(
                        "unproved " + part.key,
                        items.stream().limit(ITEMS_IN_TEXT).collect(Collectors.joining(", ")) + rest + " (" + part.why
                                + ")");
            }
        });
        return json ? Json.object("unproved", facts) : facts;
    }
}
