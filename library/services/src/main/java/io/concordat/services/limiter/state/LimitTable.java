package io.concordat.services.limiter.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Listed;
import io.concordat.services.limiter.RateLimit;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The stored limits by pattern: a name, or a prefix and {@code *}. */
public final class LimitTable {
    private static final Bytes LIMITS = Bytes.utf8("l");

    private final KeyedState state;
    /** Derived from the state: the limits for prefixes, without their {@code *}. */
    private final TreeMap<Bytes, RateLimit> prefixes = new TreeMap<>();

    private final DescriptorPatterns descriptors = new DescriptorPatterns();

    LimitTable(KeyedState state) {
        this.state = state;
        state.scan(LIMITS, LIMITS, (key, value) -> {
            derive(key.slice(1, key.length() - 1), Entry.decode(value, RateLimit::decode));
            return true;
        });
    }

    /** The pattern without its {@code *}; null if it is a name. */
    static @Nullable Bytes prefixOf(Bytes pattern) {
        int last = pattern.length() - 1;
        return pattern.get(last) == '*' ? pattern.slice(0, last) : null;
    }

    /** A {@code limit} of null removes the pattern. */
    public void store(Bytes pattern, @Nullable RateLimit limit) {
        Bytes key = Bytes.concat(LIMITS, pattern).compact();
        if (limit == null) {
            state.remove(key);
        } else {
            ByteWriter out = new ByteWriter(RateLimit.BYTES);
            limit.encode(out);
            state.put(key, out.toBytes());
        }
        derive(pattern.compact(), limit);
    }

    private void derive(Bytes pattern, @Nullable RateLimit limit) {
        descriptors.store(pattern, limit);
        Bytes prefix = prefixOf(pattern);
        if (prefix != null && limit != null) {
            prefixes.put(prefix, limit);
        } else if (prefix != null) {
            prefixes.remove(prefix);
        }
    }

    /** The limit that is stored for exactly this pattern. */
    @Nullable
    RateLimit ofPattern(Bytes pattern) {
        Bytes found = state.get(Bytes.concat(LIMITS, pattern));
        return found == null ? null : Entry.decode(found, RateLimit::decode);
    }

    /** The limit of the name itself, else that of the longest prefix. */
    @Nullable
    RateLimit of(Bytes name) {
        RateLimit exact = ofPattern(name);
        if (exact != null) {
            return exact;
        }
        // The greatest key up to the name either is its longest prefix or shares a shorter beginning with it.
        Bytes from = name;
        while (true) {
            var below = prefixes.floorEntry(from);
            if (below == null) {
                return null;
            }
            Bytes prefix = below.getKey();
            int common = common(name, prefix);
            if (common == prefix.length()) {
                return below.getValue();
            }
            from = name.slice(0, common);
        }
    }

    /** The limit of a descriptor of Envoy itself, else that of the best pattern. */
    @Nullable
    RateLimit ofDescriptor(Bytes descriptor) {
        RateLimit exact = DescriptorPatterns.hasStar(descriptor) ? null : ofPattern(descriptor);
        return exact == null ? descriptors.of(descriptor) : exact;
    }

    private static int common(Bytes a, Bytes b) {
        int length = 0;
        while (length < a.length() && length < b.length() && a.get(length) == b.get(length)) {
            length++;
        }
        return length;
    }

    List<Listed.Entry> list(Bytes prefix, Bytes after, int most) {
        return Entry.after(state, LIMITS, prefix, after, most).stream()
                .map(each -> {
                    RateLimit limit = Entry.decode(each.value(), RateLimit::decode);
                    return new Listed.Entry(each.name(), false, limit, limit.burst(), 0);
                })
                .toList();
    }
}
