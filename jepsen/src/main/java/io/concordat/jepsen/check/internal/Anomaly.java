package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.SafeText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A proof that transactions are not strictly serializable.
 *
 * @param name as in Adya's thesis (1999) and in Elle
 * @param cycle each transaction must precede the next, and the last one the first; empty when one read is the proof
 */
public record Anomaly(String name, Operation culprit, String explanation, List<Dependency> cycle) {
    /** Why one transaction must precede another. */
    public enum Relation {
        /** The second updates a key after the first did. */
        WW,
        /** The second reads what the first wrote. */
        WR,
        /** The first reads a key before the second updates it. */
        RW,
        /** The first returned before the second was called. */
        REALTIME;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** {@code reason} completes the sentence "The transaction precedes the next one, because". */
    public record Dependency(Operation transaction, Relation relation, String reason) {}

    static Anomaly of(String name, Operation culprit, String explanation) {
        return new Anomaly(name, culprit, explanation, List.of());
    }

    static Anomaly of(List<Dependency> cycle) {
        long antiDependencies = count(cycle, Relation.RW);
        String name = antiDependencies > 1
                ? "G2-item"
                : antiDependencies == 1 ? "G-single" : count(cycle, Relation.WR) > 0 ? "G1c" : "G0";
        Operation last = cycle.stream()
                .map(Dependency::transaction)
                .max(Comparator.comparing(Operation::required).thenComparingInt(Operation::returned))
                .orElseThrow();
        String path = cycle.stream()
                .map(d -> "(" + SafeText.excerpt(d.transaction.describe()) + ") -" + d.relation.word() + "-> ")
                .collect(Collectors.joining());
        return new Anomaly(
                count(cycle, Relation.REALTIME) > 0 ? name + "-realtime" : name,
                last,
                "a cycle of dependencies: " + path + "the first",
                List.copyOf(cycle));
    }

    private static long count(List<Dependency> cycle, Relation relation) {
        return cycle.stream().filter(d -> d.relation == relation).count();
    }
}
