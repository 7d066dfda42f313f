package io.concordat.services.limiter.state;

import io.concordat.bytes.Bytes;
import io.concordat.services.limiter.RateLimit;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored patterns with a {@code *}, as they apply to Envoy's descriptors. As in Envoy's own service, they are
 * compared entry by entry, a {@code *} stays within its entry, and the first entry that differs decides between two
 * patterns. Only a last {@code *} before any {@code =} of its entry, as in {@code shop/*}, covers further entries.
 */
final class DescriptorPatterns {
    /** Bounds the recursion. */
    private static final int MOST_ENTRIES = 64;

    /** Each character stands for one byte. In their order, the patterns with one beginning follow each other. */
    private final TreeMap<String, RateLimit> patterns = new TreeMap<>();

    private static String text(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    static boolean hasStar(Bytes pattern) {
        return text(pattern).contains("*");
    }

    /** A {@code limit} of null removes the pattern. */
    void store(Bytes pattern, @Nullable RateLimit limit) {
        if (limit == null) {
            patterns.remove(text(pattern));
        } else if (hasStar(pattern)) {
            patterns.put(text(pattern), limit);
        }
    }

    @Nullable
    RateLimit of(Bytes descriptor) {
        return below("", List.of(text(descriptor).split(",", MOST_ENTRIES)));
    }

    /** The best pattern that begins with {@code matched} and continues like the {@code entries}. */
    private @Nullable RateLimit below(String matched, List<String> entries) {
        String next = patterns.ceilingKey(matched);
        if (next == null || !next.startsWith(matched)) {
            return null;
        }
        String entry = entries.get(0);
        RateLimit found = null;
        // A star that a client has sent must not select a pattern ahead of its turn.
        int star = entry.indexOf('*');
        if (star < 0) {
            found = entries.size() == 1
                    ? patterns.get(matched + entry)
                    : below(matched + entry + ",", entries.subList(1, entries.size()));
        }
        int longest = Math.min(star < 0 ? entry.length() : star, sharedWithAny(matched + entry) - matched.length());
        for (int literal = longest; found == null && literal >= 0; literal--) {
            found = withStarAfter(matched, entry.substring(0, literal), entries);
        }
        return found;
    }

    /** The length of the longest beginning of {@code text} that a pattern has too. */
    private int sharedWithAny(String text) {
        return Math.max(shared(text, patterns.floorKey(text)), shared(text, patterns.ceilingKey(text)));
    }

    private static int shared(String text, @Nullable String other) {
        int length = 0;
        int most = other == null ? 0 : Math.min(text.length(), other.length());
        while (other != null && length < most && text.charAt(length) == other.charAt(length)) {
            length++;
        }
        return length;
    }

    /** Tries each entry that has its first star after {@code literal}, the longer ones first. */
    private @Nullable RateLimit withStarAfter(String matched, String literal, List<String> entries) {
        String head = matched + literal + "*";
        Map.Entry<String, RateLimit> candidate = patterns.lowerEntry(head + Character.MAX_VALUE);
        while (candidate != null && candidate.getKey().startsWith(head)) {
            String pattern = candidate.getKey();
            int comma = pattern.indexOf(',', matched.length());
            String upToEntry = comma < 0 ? pattern : pattern.substring(0, comma + 1);
            if (fits(pattern.substring(matched.length(), comma < 0 ? pattern.length() : comma), entries.get(0))) {
                RateLimit found = null;
                if (comma >= 0 && entries.size() > 1) {
                    found = below(upToEntry, entries.subList(1, entries.size()));
                } else if (comma < 0 && (entries.size() == 1 || isOpen(pattern))) {
                    found = candidate.getValue();
                }
                if (found != null) {
                    return found;
                }
            }
            candidate = patterns.lowerEntry(upToEntry);
        }
        return null;
    }

    private static boolean isOpen(String pattern) {
        int lastEntry = Math.max(pattern.lastIndexOf(','), pattern.indexOf('/')) + 1;
        return pattern.endsWith("*") && pattern.indexOf('=', lastEntry) < 0;
    }

    /** {@code wanted} has at least one star, and each stands for any text. */
    private static boolean fits(String wanted, String entry) {
        String[] parts = wanted.split("\\*", -1);
        if (!entry.startsWith(parts[0])) {
            return false;
        }
        int at = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = entry.indexOf(parts[i], at);
            if (found < 0) {
                return false;
            }
            at = found + parts[i].length();
        }
        String last = parts[parts.length - 1];
        return entry.length() - at >= last.length() && entry.endsWith(last);
    }
}
