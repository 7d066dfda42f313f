package io.concordat.engine.internal.execution.schema;

import io.concordat.api.internal.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reports some of the maps that the calls of a machine create without a family. Thread-safe. */
public final class UndeclaredWatch {
    private final Consumer<StoredPart> listener;
    private final List<String> reported = new ArrayList<>();

    public UndeclaredWatch(Consumer<StoredPart> listener) {
        this.listener = listener;
    }

    /** {@code opened} is complete. A mounted service has a version of its own, which a call does not show. */
    public void follow(Schema opened, StateSurvey survey) {
        if (opened.machines().size() == 1) {
            Set<String> names = opened.parts().stream().map(Schema.Part::name).collect(Collectors.toSet());
            opened.creations().onLaterMap = (name, entries, keys, values) -> {
                if (!names.contains(name)
                        && opened.families().stream().noneMatch(each -> name.startsWith(each.prefix()))) {
                    report(new Schema.Part(StoredPart.MAP, name, entries, keys, values, opened.version()), survey);
                }
            };
        }
    }

    private synchronized void report(Schema.Part map, StateSurvey survey) {
        if (UndeclaredMaps.isWorthKeeping(map.name(), reported)) {
            reported.add(map.name());
            try {
                listener.accept(survey.describe(map, StoredPart.Origin.UNDECLARED));
            } catch (RuntimeException e) {
                // Only some members get here, so a codec that cannot describe itself must not fail the call.
                return;
            }
        }
    }
}
