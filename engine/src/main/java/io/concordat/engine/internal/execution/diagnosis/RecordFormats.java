package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.api.Codec;
import io.concordat.api.StateMachine;
import io.concordat.api.internal.Schema;
import io.concordat.engine.internal.execution.MapFormat;
import io.concordat.engine.internal.execution.schema.UnreadParts;
import io.concordat.text.internal.Logs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The formats of the records that the machines of one group use in a test. A test has only the present classes, so the
 * formats of earlier releases come from a {@link FormatsFile}. Thread-safe.
 */
public final class RecordFormats {
    /** The maps of each machine that was opened, by its version. The oldest comes first. */
    private final Map<String, Set<StoredFormat>> versions = new LinkedHashMap<>();

    /** Formats that a later version has opened beside a new one, in order to convert the map. */
    private final Set<StoredFormat> converted = new LinkedHashSet<>();

    private final Set<String> mistakes = new LinkedHashSet<>();
    /** Pairs of a version and a subject. */
    private final Set<List<String>> declared = new LinkedHashSet<>();

    private final Set<Loss> losses = new LinkedHashSet<>();

    /** A typed map that a machine has created. */
    public record OpenedMap(String name, Codec<?> keys, Codec<?> values) {}

    /** What a version does not read. Its code may convert more than a format shows, so the file can accept that. */
    private record Loss(String version, String subject, String parts) {
        /** The first notation whose check found such a loss. */
        int notation() {
            return parts.contains(UnreadParts.NAME) ? FormatsFile.WITH_NAMES : FormatsFile.WITH_LAYOUTS;
        }

        String acceptance() {
            return "accept for version " + version + " | " + subject + " | " + parts;
        }

        String message() {
            return "The " + subject + " holds " + parts + ", which the new code of version " + version
                    + " does not read.";
        }
    }

    /** {@code maps} are all that {@code machine} has created in {@code open}. */
    public synchronized void opened(StateMachine machine, Collection<OpenedMap> maps) {
        String version = machine.version();
        Set<StoredFormat> formats = new LinkedHashSet<>();
        for (OpenedMap map : maps) {
            Optional<MapFormat> values = MapFormat.of(machine, map.name, map.values);
            values.flatMap(MapFormat::mistake).ifPresent(mistakes::add);
            formats.add(
                    StoredFormat.ofValues(map.name, values.map(MapFormat::parts).orElseGet(TreeMap::new)));
            MapFormat.of(machine, map.name, map.keys)
                    .ifPresent(keys -> formats.add(StoredFormat.ofKeys(map.name, keys.parts())));
        }
        Set<StoredFormat> previous =
                versions.getOrDefault(version, versions.values().stream().reduce(Set.of(), (older, newer) -> newer));
        losses.addAll(losses(previous, version, formats));
        previous.stream()
                .filter(old -> formats.contains(old) && !previous.containsAll(sameSubject(old, formats)))
                .forEach(converted::add);
        versions.computeIfAbsent(version, same -> new LinkedHashSet<>()).addAll(formats);
    }

    /** What a version has declared needs no line in the file. */
    public synchronized void declares(String version, Schema schema) {
        List<String> opened = List.copyOf(versions.keySet());
        int own = opened.indexOf(version);
        // A subclass inherits the conversions of earlier versions.
        Stream<Schema.Part> conversions = schema.converted.stream()
                .filter(each -> own < 1 || each.version().get().equals(opened.get(own - 1)));
        Stream.concat(schema.abandoned.stream(), conversions)
                .map(Schema.Part::name)
                .flatMap(name -> Stream.of(
                        StoredFormat.ofValues(name, new TreeMap<>()), StoredFormat.ofKeys(name, new TreeMap<>())))
                .forEach(format -> declared.add(List.of(version, format.subject())));
    }

    /** A version that converts a map opens it with several codecs, and one of them must read it. */
    private List<Loss> losses(Collection<StoredFormat> previous, String version, Set<StoredFormat> formats) {
        List<Loss> found = new ArrayList<>();
        for (StoredFormat stored : previous) {
            List<StoredFormat> readers = sameSubject(stored, formats);
            if (readers.isEmpty() && isRenamed(stored, previous, formats)) {
                found.add(new Loss(version, stored.subject(), "entries under that name"));
            } else if (!converted.contains(stored)) {
                readers.stream()
                        .map(each -> each.parts().isEmpty()
                                ? Set.<String>of()
                                : UnreadParts.of(stored.parts(), each.parts()))
                        .min(Comparator.comparingInt(Set::size))
                        .stream()
                        .flatMap(Set::stream)
                        // Names are a loss of their own, so that the lines by which older files accept the others still
                        // match.
                        .collect(Collectors.groupingBy(
                                part -> part.contains(UnreadParts.NAME), TreeMap::new, Collectors.toList()))
                        .forEach((names, unread) -> found.add(new Loss(version, stored.subject(), unread.toString())));
            }
        }
        return found;
    }

    /** A version may give up a map. But if a new map has the same format, it probably expects the old entries. */
    private static boolean isRenamed(StoredFormat map, Collection<StoredFormat> previous, Set<StoredFormat> formats) {
        return map.isOfValues()
                && !map.parts().isEmpty()
                && formats.stream()
                        .anyMatch(each -> each.isOfValues()
                                && sameSubject(each, previous).isEmpty()
                                && UnreadParts.of(map.parts(), each.parts()).isEmpty());
    }

    private static List<StoredFormat> sameSubject(StoredFormat format, Collection<StoredFormat> among) {
        return among.stream()
                .filter(each -> each.subject().equals(format.subject()))
                .toList();
    }

    /**
     * Returns the lines that the file has from now on.
     *
     * @throws AssertionError with all mistakes
     */
    public synchronized List<String> compare(List<String> recorded, Codec.@Nullable Pair<?, ?> codec) {
        FormatsFile file = new FormatsFile(recorded);
        List<String> found = new ArrayList<>(mistakes);
        file.damagedLine()
                .ifPresent(line -> found.add("Restore the file of formats. This line cannot be read: " + line));
        found.addAll(unacceptedLosses(file));
        versions.forEach((version, maps) -> {
            List<StoredFormat> formats = new ArrayList<>(maps);
            if (codec != null) {
                formats.add(new StoredFormat(
                        "requests", codec.requests().asOf(version).describeFormat()));
                formats.add(new StoredFormat(
                        "replies", codec.replies().asOf(version).describeFormat()));
            }
            List<String> changes = file.update(version, formats);
            if (!changes.isEmpty()) {
                found.add("The records of version " + version + " have changed. Mark additions with @Since, and make"
                        + " other changes in a new version. Other keys need a map with another name. If this version"
                        + " was never deployed, or its bytes are the same, delete its lines from the file.");
                found.addAll(changes);
                if (changes.stream().anyMatch(line -> line.contains(UnreadParts.NAME))) {
                    found.add("A record or an enum writes its (name) exactly while it belongs to a sealed interface."
                            + " Keep the old interface, and mark a new one with @Since.");
                }
            }
        });
        if (!found.isEmpty()) {
            throw new AssertionError(String.join("\n", found));
        }
        return file.text();
    }

    private List<String> unacceptedLosses(FormatsFile file) {
        Set<Loss> all = new LinkedHashSet<>(losses);
        // A test that begins with a new version has its predecessor only in the file.
        versions.entrySet().stream()
                .findFirst()
                .filter(first -> !file.hasVersion(first.getKey()))
                .ifPresent(first -> all.addAll(
                        losses(file.before(first.getKey(), first.getValue()), first.getKey(), first.getValue())));
        all.removeIf(loss -> file.hasLine(loss.acceptance()) || declared.contains(List.of(loss.version, loss.subject)));
        List<String> messages = new ArrayList<>();
        for (Loss loss : all) {
            if (file.predates(loss.version, loss.notation())) {
                // This version has passed a weaker check, and may be deployed already.
                Logs.of(RecordFormats.class).warn("{} Check that no such data is stored.", loss.message());
                file.addLine(loss.acceptance());
            } else {
                messages.add(loss.message()
                        + " Keep the old names and types, or use @JsonAlias or @JsonIgnoreProperties"
                        + " for a component. If nothing is lost, add this line to the file:\n" + loss.acceptance());
            }
        }
        return messages;
    }
}
