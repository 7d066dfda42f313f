package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.IsolationLevel;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One reason why a history is invalid.
 *
 * @param name for transactions, as in Adya's thesis (1999) and in Elle; empty for other models
 * @param breaks the weakest level that it rules out; null for other models
 * @param explanation sentences that call the operations A, B, C and so on
 * @param operations the one that is blamed comes first
 * @param cycle why each of the operations precedes the next, and the last one the first; may be empty
 * @param key the key on which transactions without a cycle disagree; null otherwise
 */
public record Anomaly(
        String name,
        @Nullable IsolationLevel breaks,
        String explanation,
        List<Operation> operations,
        List<Dependency> cycle,
        @Nullable Object key) {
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

    /**
     * The label of an edge between transactions.
     *
     * @param timed whether it holds only if the database respects real time
     * @param reason completes the sentence "The transaction precedes the next one, because"
     */
    public record Dependency(Relation relation, @Nullable Object key, boolean timed, Supplier<String> reason) {}

    public static Anomaly of(String explanation, Operation... operations) {
        return new Anomaly("", null, explanation, List.of(operations), List.of(), null);
    }

    /** What the explanation calls the operation at this position. */
    public static String letter(int position) {
        return Character.toString('A' + position % 26) + (position < 26 ? "" : String.valueOf(position / 26));
    }

    /** A value for use in an explanation. */
    public static String text(@Nullable Object value) {
        return SafeText.excerpt(Edn.write(HistoryBuilder.ABSENT.equals(value) ? null : value));
    }

    /** The keys by which the transaction at this position takes part. */
    public List<@Nullable Object> keysOf(int position) {
        return cycle.isEmpty()
                ? Collections.singletonList(key)
                : Arrays.asList(
                        cycle.get(position).key(),
                        cycle.get(Math.floorMod(position - 1, cycle.size())).key());
    }

    /** The first example of each kind, the gravest first. A kind that occurs without real time is not repeated. */
    public static List<Anomaly> oneOfEachKind(List<Anomaly> anomalies) {
        Map<String, Anomaly> examples = new LinkedHashMap<>();
        anomalies.stream()
                .sorted(Comparator.comparingInt(Anomaly::mildness)
                        .thenComparingInt(anomaly -> AnomalyKind.rank(anomaly.kind())))
                .forEachOrdered(anomaly -> examples.putIfAbsent(anomaly.kind(), anomaly));
        return List.copyOf(examples.values());
    }

    private int mildness() {
        return breaks == null ? 0 : -breaks.andStronger().size();
    }

    private String kind() {
        return name.replace("-realtime", "");
    }

    public Operation culprit() {
        return operations.get(0);
    }

    /** The explanation and its operations in one line. */
    public String line(Function<Operation, String> describe) {
        StringBuilder line = new StringBuilder(name.isEmpty() ? "" : name + ": ").append(explanation);
        for (int i = 0; i < operations.size(); i++) {
            line.append(i == 0 ? " " : "; ").append(letter(i)).append(" is ").append(describe.apply(operations.get(i)));
        }
        return line.toString();
    }

    /** In one line, for a verdict. */
    public String reason() {
        return line(o -> SafeText.excerpt(o.describe()));
    }
}
