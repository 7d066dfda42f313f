package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.api.internal.LayoutFormat;
import io.concordat.engine.internal.execution.schema.CodecFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The text in which a test keeps the formats of earlier releases. Its lines look like
 * {@code version 1 | map 'a' | Account.cents | long}. Other lines stay as they are. Not thread-safe.
 */
final class FormatsFile {
    private static final Pattern LINE = Pattern.compile("version (.*?) \\| (.*?) \\| (.*?) \\| ?(.*)", Pattern.DOTALL);
    private static final Pattern DIGITS = Pattern.compile("\\d{1,20}");
    private static final Comparator<String> OLDEST_FIRST = Comparator.comparing(version -> DIGITS.matcher(version)
            .replaceAll(number -> "0".repeat(20 - number.group().length()) + number.group()));

    /** Release 0.7 wrote no layouts and no substitutes, and merged types with the same simple name. */
    static final int WITH_LAYOUTS = 2;

    /** Releases up to 0.10 wrote no {@link CodecFormat#NAME}. */
    static final int WITH_NAMES = 3;

    /** Releases up to 0.15 wrote no timers and no families, and compared less. */
    static final int PRESENT = 4;

    private final List<String> text;

    private record Line(String version, String subject, String part, String description) {
        static Optional<Line> parse(String text) {
            Matcher line = LINE.matcher(text.strip());
            return line.matches()
                    ? Optional.of(new Line(line.group(1), line.group(2), line.group(3), line.group(4)))
                    : Optional.empty();
        }

        @Override
        public String toString() {
            return String.join(" | ", "version " + version, subject, part, description)
                    .strip();
        }
    }

    FormatsFile(List<String> text) {
        this.text = new ArrayList<>(text);
    }

    List<String> text() {
        return text;
    }

    /** The first line of a format whose separators were changed. Its version would look new, and pass unchecked. */
    Optional<String> damagedLine() {
        return text.stream()
                .map(String::strip)
                .filter(line -> line.matches("(?!#|accept ).*\\((value|layout)\\).*")
                        && Line.parse(line).isEmpty())
                .findFirst();
    }

    boolean hasLine(String line) {
        return text.stream().anyMatch(each -> each.strip().equals(line));
    }

    void addLine(String line) {
        text.add(line);
    }

    boolean hasVersion(String version) {
        return !linesOf(version).isEmpty();
    }

    /** Whether the lines of this version were written before that notation existed. */
    boolean predates(String version, int notation) {
        return hasVersion(version)
                && IntStream.rangeClosed(notation, PRESENT).noneMatch(each -> hasLine(notationLine(version, each)));
    }

    private boolean hasFirstNotation(String version) {
        return predates(version, WITH_LAYOUTS);
    }

    private static String notationLine(String version, int notation) {
        return "version " + version + " | notation " + notation;
    }

    /** The newest version before this one. */
    Optional<String> versionBefore(String version) {
        return lines().map(Line::version)
                .filter(each -> OLDEST_FIRST.compare(each, version) < 0)
                .max(OLDEST_FIRST);
    }

    /**
     * The recorded formats of a version. Parts are left out where lines may mix several types: for a map with several
     * codecs, and for namesakes in the first notation, which the {@code present} formats reveal.
     */
    List<StoredFormat> formatsOf(String version, Collection<StoredFormat> present) {
        List<Line> previous = linesOf(version);
        List<StoredFormat> formats = new ArrayList<>();
        previous.stream()
                .collect(Collectors.groupingBy(Line::subject, TreeMap::new, Collectors.toList()))
                .forEach((subject, lines) -> {
                    SortedMap<String, String> parts = new TreeMap<>();
                    lines.forEach(line -> parts.put(line.part, line.description));
                    boolean mixed = parts.size() < lines.size()
                            || (hasFirstNotation(lines.get(0).version)
                                    && present.stream()
                                            .anyMatch(each -> each.subject().equals(subject) && each.hasNamesakes()));
                    if (hasFirstNotation(lines.get(0).version)) {
                        // It lacks what annotations write instead, so that counts as unchanged.
                        present.stream()
                                .filter(each -> each.subject().equals(subject))
                                .flatMap(each -> each.parts().entrySet().stream())
                                .filter(part -> part.getKey().endsWith(CodecFormat.WRITTEN_AS)
                                        && parts.containsKey(part.getKey().replace(CodecFormat.WRITTEN_AS, "")))
                                .forEach(part -> parts.put(part.getKey(), part.getValue()));
                    }
                    formats.add(new StoredFormat(subject, mixed ? new TreeMap<>() : parts));
                });
        return formats;
    }

    /** Records the formats of a version. Returns the lines, with - or +, by which its bytes have changed. */
    List<String> update(String version, Collection<StoredFormat> formats) {
        List<Line> before = linesOf(version);
        List<Line> now = formats.stream()
                .flatMap(format -> format.parts().entrySet().stream()
                        .filter(part -> StoredFormat.isRecorded(part.getKey()))
                        .map(part -> new Line(version, format.subject(), part.getKey(), part.getValue())))
                // A name may contain the separator, so both sides of the comparison are split alike.
                .flatMap(line -> Line.parse(line.toString()).stream())
                .distinct()
                .sorted(Comparator.comparing(Line::toString))
                .toList();
        boolean hasNames = !predates(version, WITH_NAMES);
        boolean hasAllSubjects = !predates(version, PRESENT);
        List<Line> comparable = now.stream()
                .filter(line -> hasNames || !line.part.endsWith(CodecFormat.NAME))
                .filter(line -> hasAllSubjects || line.subject.matches("(?s)(key of )?map '.*|requests|replies"))
                .toList();
        List<String> changes = before.isEmpty()
                ? List.of()
                : changes(
                        before, hasFirstNotation(version) ? inFirstNotation(comparable, before) : comparable, formats);
        text.removeIf(each -> Line.parse(each)
                .filter(line -> line.version.equals(version) && !now.contains(line))
                .isPresent());
        if (!now.isEmpty() && !hasLine(notationLine(version, PRESENT))) {
            text.add(notationLine(version, PRESENT));
        }
        now.stream().filter(line -> !before.contains(line)).map(Line::toString).forEach(text::add);
        return changes;
    }

    /** A layout may get new names and further constants, because neither changes its bytes. */
    private static List<String> changes(List<Line> before, List<Line> now, Collection<StoredFormat> formats) {
        List<Line> removed = before.stream()
                .filter(line -> !now.contains(line) && !isRenamed(line, formats))
                .toList();
        Stream<Line> added = now.stream()
                .filter(line -> !before.contains(line))
                .filter(line -> !LayoutFormat.isPart(line.part) || !removed.isEmpty());
        return Stream.concat(removed.stream().map(line -> "- " + line), added.map(line -> "+ " + line))
                .toList();
    }

    private static boolean isRenamed(Line line, Collection<StoredFormat> formats) {
        return LayoutFormat.isPart(line.part)
                && formats.stream()
                        .anyMatch(format -> format.subject().equals(line.subject)
                                && LayoutFormat.keeps(format.parts(), line.part, line.description));
    }

    /** The lines in the first notation, which has only one of several merged parts with the same name. */
    private static List<Line> inFirstNotation(List<Line> lines, List<Line> recorded) {
        Map<List<String>, List<Line>> merged = lines.stream()
                .filter(line ->
                        !line.subject.startsWith(StoredFormat.KEY) && !line.part.endsWith(CodecFormat.WRITTEN_AS))
                .map(line -> recorded.contains(line)
                        ? line
                        : new Line(line.version, line.subject, plain(line.part), plain(line.description)))
                .collect(Collectors.groupingBy(
                        line -> List.of(line.subject, line.part), LinkedHashMap::new, Collectors.toList()));
        return merged.values().stream()
                .flatMap(same -> same.stream().anyMatch(recorded::contains)
                        ? same.stream().filter(recorded::contains)
                        : same.stream())
                .toList();
    }

    private static String plain(String names) {
        return names.replaceAll("#\\d+", "");
    }

    private List<Line> linesOf(String version) {
        return lines().filter(line -> line.version.equals(version)).distinct().toList();
    }

    private Stream<Line> lines() {
        return text.stream().flatMap(each -> Line.parse(each).stream());
    }
}
