package io.concordat.cli.internal.search;

import io.concordat.bytes.Bytes;
import io.concordat.node.internal.json.Json;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds keys by what an operator has typed: one value, or the components of a record, such as {@code contract,2}. */
public final class KeySearch {
    /** A longer text is compared only as a whole. This bounds the recursion of regular expressions. */
    private static final int MAX_CHARS = 500;

    private static final String OUTSIDE_QUOTES = "(?=[^\"]*+(?:\"[^\"]*+\"[^\"]*+)*+$)";

    /** Around the components in a record's JSON and in its {@code toString}. */
    private static final Pattern BRACKETS = Pattern.compile("^(?:[\\w\"=:]*[\\[({])+|[\\])}]+$");

    private final String typed;
    private final KeyMatch match;
    private final SearchTerm whole;
    private final List<List<SearchTerm>> readings;
    private final List<EncodedKeyPattern> patterns;

    public KeySearch(String typed, KeyMatch match, boolean ignoreCase) {
        this.typed = typed;
        this.match = match;
        this.whole = new SearchTerm(typed, ignoreCase);
        this.readings = divisions(typed)
                .map(parts -> parts.stream()
                        .map(part -> new SearchTerm(part, ignoreCase))
                        .toList())
                .toList();
        this.patterns = readings.stream()
                .map(terms -> new EncodedKeyPattern(terms, match))
                .toList();
    }

    private static Stream<List<String>> divisions(String typed) {
        if (typed.isEmpty() || typed.length() > MAX_CHARS) {
            return Stream.empty();
        }
        Stream<List<String>> divided = Stream.of(",", "/", ":", " ")
                .map(separator -> Stream.of(typed.split(separator + OUTSIDE_QUOTES, -1))
                        .map(part -> BRACKETS.matcher(part.strip()).replaceAll(""))
                        .toList())
                .filter(parts -> !parts.contains(""));
        return Stream.concat(Stream.of(List.of(typed)), divided).distinct();
    }

    /**
     * @param shown the key as text, as hex, or as the number of a built-in service
     * @param decoded by the key's own codec. Without it, the types of a binary key are guessed
     */
    public boolean matches(Object shown, @Nullable Object decoded) {
        if (matchesEnd(whole, shown instanceof Number ? shown.toString() : shown)) {
            return true;
        } else if (decoded != null) {
            return matchesEnd(whole, decoded) || (decoded instanceof Map<?, ?> && matchesRecord(decoded));
        }
        Bytes bytes = SearchTerm.bytesOf(shown);
        return bytes != null && patterns.stream().anyMatch(pattern -> pattern.matches(bytes));
    }

    private boolean matchesRecord(Object key) {
        List<Map.Entry<?, ?>> components = flattened(Map.entry("", key)).toList();
        for (List<SearchTerm> terms : readings) {
            int spare = components.size() - terms.size();
            for (int from = 0; from <= spare && (from == 0 || match != KeyMatch.PREFIX); from++) {
                if (matchesLeading(terms, components.subList(from, components.size()))) {
                    return true;
                }
            }
        }
        return Json.of(key).equals(typed);
    }

    private boolean matchesLeading(List<SearchTerm> terms, List<Map.Entry<?, ?>> components) {
        return IntStream.range(0, terms.size()).allMatch(at -> {
            SearchTerm term =
                    terms.get(at).forField(String.valueOf(components.get(at).getKey()));
            Object value = components.get(at).getValue();
            return at < terms.size() - 1 ? term.is(value) : matchesEnd(term, value);
        });
    }

    /** Only the last term may name less than a whole value. */
    private boolean matchesEnd(SearchTerm term, @Nullable Object value) {
        return switch (match) {
            case COMPONENTS -> term.is(value);
            case PREFIX -> term.begins(value);
            case PART -> term.occursIn(value);
        };
    }

    private static Stream<Map.Entry<?, ?>> flattened(Map.Entry<?, ?> component) {
        return component.getValue() instanceof Map<?, ?> record && SearchTerm.bytesOf(record) == null
                ? record.entrySet().stream().flatMap(KeySearch::flattened)
                : Stream.of(component);
    }
}
