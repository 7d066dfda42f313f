package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What a database promises of its transactions. Each level includes those before it. */
public enum IsolationLevel {
    READ_COMMITTED,
    SNAPSHOT_ISOLATION,
    SERIALIZABLE,
    STRICT_SERIALIZABLE;

    /** Takes the names that Elle uses. */
    public static IsolationLevel named(String word) {
        for (IsolationLevel level : values()) {
            if (level.word().equals(word)) {
                return level;
            }
        }
        throw new MalformedHistoryException("there is no consistency level '" + word + "'; there are "
                + String.join(", ", READ_COMMITTED.andStronger()));
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean includes(IsolationLevel other) {
        return compareTo(other) >= 0;
    }

    /** The names of the levels that a violation of this one rules out. */
    public List<String> andStronger() {
        return Stream.of(values())
                .filter(level -> level.includes(this))
                .map(IsolationLevel::word)
                .toList();
    }
}
