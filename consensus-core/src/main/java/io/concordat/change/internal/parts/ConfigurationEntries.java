package io.concordat.change.internal.parts;

import io.concordat.config.Settings;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The parts of a configuration that its encoding holds as named texts. Clients of release 0.3 decode each configuration
 * and check its digest. They refuse another format and further bytes, but keep texts with names that they do not know.
 * So a new part can only be such a text. No other class knows its name, and no setting can have that name.
 */
public record ConfigurationEntries(
        Settings settings, RightsTable rights, GroupRegistry registry, GroupEpochs epochs, EndedKeys ended) {
    private static final String RIGHTS = "clients.rights";
    private static final String REGISTRY = "groups.registry";
    private static final String EPOCHS = "groups.epochs";
    private static final String ENDED = "keys.ended";

    public ConfigurationEntries {
        for (String name : List.of(RIGHTS, REGISTRY, EPOCHS, ENDED)) {
            if (settings.values().containsKey(name)) {
                throw new IllegalArgumentException(name + " is no setting");
            }
        }
    }

    /** A configuration without these parts has the texts, and so the digest, that release 0.3 gives it. */
    public SortedMap<String, String> encode() {
        SortedMap<String, String> texts = new TreeMap<>(settings.values());
        if (!rights.isEmpty()) {
            texts.put(RIGHTS, rights.encode());
        }
        if (!registry.equals(GroupRegistry.NONE)) {
            texts.put(REGISTRY, registry.encode());
        }
        if (!epochs.equals(GroupEpochs.NONE)) {
            texts.put(EPOCHS, epochs.encode());
        }
        if (!ended.equals(EndedKeys.NONE)) {
            texts.put(ENDED, ended.encode());
        }
        return texts;
    }

    /** Throws {@link IllegalArgumentException} if a part is malformed. */
    public static ConfigurationEntries decode(SortedMap<String, String> texts) {
        SortedMap<String, String> settings = new TreeMap<>(texts);
        RightsTable rights = RightsTable.decode(Objects.requireNonNullElse(settings.remove(RIGHTS), ""));
        String registry = settings.remove(REGISTRY);
        String epochs = settings.remove(EPOCHS);
        EndedKeys ended = EndedKeys.decode(Objects.requireNonNullElse(settings.remove(ENDED), ""));
        return new ConfigurationEntries(
                new Settings(settings),
                rights,
                registry == null ? GroupRegistry.NONE : GroupRegistry.decode(registry),
                epochs == null ? GroupEpochs.NONE : GroupEpochs.decode(epochs),
                ended);
    }
}
