package io.concordat.engine.internal.execution.schema;

import io.concordat.api.internal.Schema;
import io.concordat.engine.internal.execution.schema.StoredPart.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds what is wrong with a schema, whatever version has run before. */
final class SchemaMistakes {
    private static final Set<String> OF_THE_JDK = Set.of("ZoneId", "ZonedDateTime", "Currency");

    private final Set<String> mistakes = new LinkedHashSet<>();

    private SchemaMistakes() {}

    static List<String> in(Schema declared, StoredSchema schema, List<StoredPart> converted, boolean cannotUndoTimers) {
        SchemaMistakes found = new SchemaMistakes();
        found.mistakes.addAll(declared.mistakes());
        found.checkNamesakes(schema, converted);
        if (!declared.hasEqualJdks()) {
            found.checkJdkData(schema);
        }
        if (cannotUndoTimers) {
            found.mistakes.add("a callback of Timers that throws must be undone, but this machine overrides"
                    + " freeze(), or has a store that cannot undo: keep all its data in keyed state, or"
                    + " use StateTimers");
        }
        declared.wirings().stream()
                .filter(timers -> !timers.isWired())
                .forEach(timers -> found.mistakes.add("nextDeadline() does not ask the timers '" + timers.name()
                        + "', so they never run: use Timers, or always return their nextDeadline() there"));
        return List.copyOf(found.mistakes);
    }

    private void checkNamesakes(StoredSchema schema, List<StoredPart> converted) {
        Map<Place, List<StoredPart>> byPlace = new HashMap<>();
        schema.inUse().filter(part -> !part.isFamily()).forEach(part -> {
            List<StoredPart> namesakes = byPlace.computeIfAbsent(part.place(), same -> new ArrayList<>());
            for (StoredPart earlier : namesakes) {
                List<Misread> unread = SchemaComparison.between(earlier, part);
                if (!earlier.isAmong(converted)
                        && !unread.isEmpty()
                        && !SchemaComparison.between(part, earlier).isEmpty()) {
                    mistakes.add("open() creates " + part + " twice, with codecs that cannot read each other's "
                            + (unread.get(0) instanceof Misread.Values values ? values.unread() : "keys")
                            + ": give one another name, or declare StateSchema.of(state).converts(\"" + part.name()
                            + "\", EARLIER_VERSION)");
                }
            }
            namesakes.add(part);
        });
    }

    private void checkJdkData(StoredSchema schema) {
        schema.inUse().forEach(part -> {
            checkJdkData(part.toString(), part.values());
            checkJdkData("the key of " + part, part.keys());
        });
        for (StoredSchema.Calls calls : schema.calls()) {
            checkJdkData("a request", calls.requests());
            Map<String, CodecFormat> declared = calls.replies().byRequest();
            declared.forEach((request, reply) -> checkJdkData("the reply to the " + request, reply));
            if (declared.isEmpty()) {
                checkJdkData("a reply", calls.replies());
            }
        }
    }

    private void checkJdkData(String subject, CodecFormat format) {
        format.members().forEach((part, member) -> {
            if (member instanceof CodecFormat.Typed typed && !(member instanceof CodecFormat.Case)) {
                typed.type()
                        .withArguments()
                        // A type of the program with that name has members of its own.
                        .filter(type -> OF_THE_JDK.contains(type.simpleName())
                                && format.membersOf(type).isEmpty())
                        .forEach(type -> mistakes.add(subject + " has a " + type.simpleName() + " in " + part
                                + ", which members with different JDKs read differently: use io.concordat.api.Zone,"
                                + " an offset or text, or declare StateSchema.of(state).keepsJdksEqual()"));
            }
        });
    }
}
