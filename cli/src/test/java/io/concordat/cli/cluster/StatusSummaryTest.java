package io.concordat.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.internal.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatusSummaryTest {
    private static Map<String, Object> row(int node, String group, Map<String, ?> others) {
        Map<String, Object> row = Json.object("node", node, "group", group, "role", "follower", "term", 3L);
        row.putAll(Map.of("appliedIndex", 812L, "stateHash", "0123456789abcdef".repeat(4), "stateUsedPercent", 12));
        row.putAll(Map.of("release", "0.8.0", "ready", true, "evidence", 0, "syncs", 77L));
        row.putAll(others);
        return row;
    }

    @Test
    void aHealthyNodeHasNoNotes() {
        assertThat(StatusSummary.lines(List.of(row(1, "main", Map.of()))))
                .containsExactly(
                        "node  group  role      term  applied  hash      used  release  ready",
                        "1     main   follower  3     812      01234567  12%   0.8.0    yes");
    }

    @Test
    void aDeployedVersionThatIsNotActiveIsNotedOnce() {
        Map<String, ?> deployed =
                Map.of("newerVersions", Map.of("docs", List.of("2")), "revision", 8, "newestRevision", 9);
        assertThat(StatusSummary.lines(List.of(row(1, "docs", deployed), row(2, "docs", deployed))))
                .endsWith(
                        "",
                        "Deployed but not active: engine revision 9, version 2 of docs."
                                + " See `concordat upgrade --dry-run`.");
    }

    @Test
    void problemsAreExplainedBelowTheTable() {
        List<String> lines = StatusSummary.lines(List.of(
                Map.of("node", 1, "reachable", false, "error", "connection refused"),
                row(2, "jobs", Map.of("ready", false, "conditions", Map.of("behind", "by 9 s"), "differedAt", 40L)),
                row(3, "jobs", Map.of("failedCalls", 4L, "lastFailedCall", "expire", "timersOverdueMillis", 2_500L)),
                row(4, "jobs", Map.of("evidence", 2, "leaderTaskFailures", 3L))));

        assertThat(lines)
                .containsExactly(
                        "node  group  role         term  applied  hash      used  release  ready  failed",
                        "1            unreachable                                          no",
                        "2     jobs   follower     3     812      01234567  12%   0.8.0    no",
                        "3     jobs   follower     3     812      01234567  12%   0.8.0    yes    4",
                        "4     jobs   follower     3     812      01234567  12%   0.8.0    yes",
                        "",
                        "Node 1: unreachable: connection refused",
                        "Node 2, group jobs: behind: by 9 s",
                        "Node 2, group jobs: its state has differed: at index 40",
                        "Node 3, group jobs: failed calls: 4 since its start. The last: expire",
                        "Node 3, group jobs: overdue timers: held up for 2.5 s",
                        "Node 4, group jobs: failed leader tasks: 3 since its start; see its log",
                        "Node 4, group jobs: cases of evidence: 2; see `concordat evidence ls`");
    }

    @Test
    void oneProblemOfManyGroupsGetsOneNote() {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            rows.add(row(1, "t" + i, Map.of("conditions", Map.of("behind", "at index " + i))));
        }

        assertThat(StatusSummary.lines(rows))
                .hasSize(1_003)
                .endsWith("Node 1, group t0: behind: at index 0 (also in t1, t2, t3 and 996 more)");
    }

    @Test
    void longNamesKeepBothEndsAndNumbersAndNotesStayWhole() {
        String name = "concordat-" + "x".repeat(50) + "-2";
        String group = "tenant-" + "y".repeat(50) + "-17";
        String advice = "start the other members, ".repeat(12) + "and wait";

        List<String> lines = StatusSummary.lines(List.of(row(
                2,
                group,
                Map.of("name", name, "appliedIndex", Long.MAX_VALUE, "conditions", Map.of("stalled", advice)))));

        assertThat(lines).allMatch(line -> line.length() <= 100);
        assertThat(lines.get(1)).matches("2 +conco.*….*x-2 +tenan.*….*y-17 +follower +3 +" + Long.MAX_VALUE + " .*");
        assertThat(String.join("\n", lines).replace("\n  ", " ")).contains(name, group, advice);
    }

    @Test
    void aFaultyMemberNeitherWidensNorFloodsNorControlsTheTerminal() {
        String noise = "\u001b[2J\n".repeat(10_000);

        List<String> lines = StatusSummary.lines(List.of(
                row(1, noise, Map.of("role", noise, "release", noise, "conditions", Map.of(noise, noise))),
                row(2, "main", Map.of())));

        assertThat(lines)
                .hasSizeLessThan(60)
                .allMatch(line -> line.length() <= 100 && line.chars().noneMatch(Character::isISOControl));
        assertThat(lines.get(2)).matches("2 +main +follower +3 +812 +01234567 +12% +0.8.0 +yes");
    }
}
