package io.concordat.engine.internal.diagnosis;

import io.concordat.api.Codec;
import io.concordat.engine.internal.execution.MapFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The formats of the records that the machines of one group use in a test. A test has only the present classes, so the
 * formats of earlier releases come from a file. Its lines look like {@code version 1 | map 'a' | Account.cents | long}.
 * Thread-safe.
 */
public final class RecordFormats {
    private static final String SEPARATOR = " | ";

    /** The maps of each machine that was opened, by its version. The oldest comes first. */
    private final Map<String, Set<MapFormat>> versions = new LinkedHashMap<>();

    private final Set<String> mistakes = new LinkedHashSet<>();

    /** {@code maps} are all that one machine has created in {@code open}. */
    synchronized void opened(String version, Set<MapFormat> maps) {
        maps.forEach(map -> map.mistake().ifPresent(mistakes::add));
        Set<MapFormat> previous = Set.of();
        for (Map.Entry<String, Set<MapFormat>> each : versions.entrySet()) {
            previous = each.getValue();
            if (each.getKey().equals(version)) {
                break;
            }
        }
        requireReadable(previous, version, maps);
        versions.computeIfAbsent(version, same -> new LinkedHashSet<>()).addAll(maps);
    }

    /** A version that converts a map opens it with several codecs, and one of them must read it. */
    private void requireReadable(Set<MapFormat> previous, String version, Set<MapFormat> maps) {
        for (MapFormat stored : previous) {
            SortedSet<String> lost = maps.stream()
                    .filter(each -> each.map().equals(stored.map()))
                    .map(each -> UnreadParts.of(stored.parts(), each.parts()))
                    .min(Comparator.comparingInt(Set::size))
                    .orElseGet(TreeSet::new);
            if (!lost.isEmpty()) {
                mistakes.add(
                        "The map '" + stored.map() + "' holds " + lost + ", which the new code of version " + version
                                + " does not read. Keep the old name, or mark it with"
                                + " @JsonAlias or @JsonIgnoreProperties.");
            }
        }
    }

    /**
     * Returns the lines of the versions that are not yet among {@code recorded}.
     *
     * @throws AssertionError with all mistakes
     */
    public synchronized List<String> compare(List<String> recorded, Codec.@Nullable Pair<?, ?> codec) {
        List<String> found = new ArrayList<>(mistakes);
        List<String> added = new ArrayList<>();
        versions.forEach((version, maps) -> {
            String prefix = "version " + version + SEPARATOR;
            SortedSet<String> now = new TreeSet<>();
            maps.forEach(map -> addLines(prefix + "map '" + map.map() + "'", map.parts(), now));
            if (codec != null) {
                addLines(prefix + "requests", codec.requests().asOf(version).describeFormat(), now);
                addLines(prefix + "replies", codec.replies().asOf(version).describeFormat(), now);
            }
            SortedSet<String> before = recorded.stream()
                    .filter(line -> line.startsWith(prefix))
                    .collect(Collectors.toCollection(TreeSet::new));
            if (before.isEmpty()) {
                added.addAll(now);
            } else if (!before.equals(now)) {
                found.add("The records of version " + version + " have changed. Mark additions with @Since, and make"
                        + " other changes in a new version. If this version was never deployed, or its bytes are the"
                        + " same, delete its lines from the file.");
                before.stream().filter(line -> !now.contains(line)).forEach(line -> found.add("- " + line));
                now.stream().filter(line -> !before.contains(line)).forEach(line -> found.add("+ " + line));
            }
        });
        if (!found.isEmpty()) {
            throw new AssertionError(String.join("\n", found));
        }
        return added;
    }

    private static void addLines(String subject, SortedMap<String, String> parts, Set<String> lines) {
        parts.forEach((part, type) -> lines.add(String.join(SEPARATOR, subject, part, type)));
    }
}
