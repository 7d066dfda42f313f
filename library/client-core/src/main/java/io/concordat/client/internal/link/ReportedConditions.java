package io.concordat.client.internal.link;

import io.concordat.api.Condition;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.text.internal.Logs;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * What the members of a silent group have lately said about themselves, so that a timeout can name its cause. It is
 * only quoted, and decides nothing. Confined to the client's loop.
 */
public final class ReportedConditions {
    /** Causes before their effects. A missing quorum is left out, because the error says that itself. */
    private static final List<String> CAUSES = List.of(
            Condition.FAILED,
            Condition.STATES_DIFFER,
            Condition.MACHINE_BLOCKED,
            Condition.STALLED,
            Condition.DISK_FULL,
            Condition.RECOVERY,
            Condition.JOINING,
            Condition.BEHIND);

    private final Clock clock;
    private final SortedMap<Integer, Report> last = new TreeMap<>();

    private record Report(String code, String text, long at) {}

    ReportedConditions(Clock clock) {
        this.clock = clock;
    }

    /** {@code conditions}: the messages by their codes. */
    public void reported(int node, Map<String, String> conditions) {
        last.remove(node);
        CAUSES.stream()
                .filter(conditions::containsKey)
                .findFirst()
                .ifPresent(code -> last.put(
                        node,
                        new Report(
                                code,
                                code + ": " + firstSentence(conditions.getOrDefault(code, "")),
                                clock.monotonicNanos())));
    }

    /** The rest is for operators. Without brackets, a member's text cannot pass for the client's own advice. */
    private static String firstSentence(String message) {
        return Logs.oneLine(message, ConnectionErrors.LONGEST_MESSAGE)
                .split("\\. ", 2)[0]
                .replace('[', '(')
                .replace(']', ')');
    }

    /** Whether a member reports that it is catching up. */
    public boolean anyIsBehind() {
        return recent().values().stream().anyMatch(report -> report.code.equals(Condition.BEHIND));
    }

    /** How many members report a cause. */
    int members() {
        return recent().size();
    }

    /** Clauses to append to an error, one for each different report. */
    String describe(IntFunction<String> names) {
        Map<String, String> members = new LinkedHashMap<>();
        recent().forEach((node, report) ->
                members.merge(report.text, "node " + names.apply(node), (a, b) -> a + ", " + b));
        return members.entrySet().stream()
                .map(each -> "; " + each.getValue() + " reported " + each.getKey())
                .collect(Collectors.joining());
    }

    private SortedMap<Integer, Report> recent() {
        last.values().removeIf(report -> clock.monotonicNanos() - report.at > ConnectionErrors.RECENT_NANOS);
        return last;
    }
}
