package io.concordat.node.internal.restore;

import io.concordat.batch.Bundle;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.host.restore.LogSurvey;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.Manifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tells an operator what a recovery to earlier indexes would drop. It executes nothing. */
public final class RecoveryPreview {
    private RecoveryPreview() {}

    /** {@code until}: the last index to keep, by group. Throws if one is out of reach. */
    public static List<String> of(MemberLogs logs, Map<String, Long> until) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Map.Entry<String, Long> each : until.entrySet()) {
            describe(logs, MemberLogs.named(logs.configuration(), each.getKey()), each.getValue(), lines);
        }
        if (!until.isEmpty()) {
            lines.add("Other groups keep their later commands. The present keys, revocations,"
                    + " settings and versions stay, and fences do not repeat.");
            lines.add("Timers that fired after the chosen index fire again. Counters go back, so their values repeat,"
                    + " unless your state machine raises them in restored().");
            lines.add("If the cluster has run on without this member, the commands of all groups since then are lost."
                    + " So are revocations and other changes, unless you copy the newest file `epochs` here first.");
        }
        lines.add("All members must be stopped. This one becomes the only member of a new cluster,"
                + " under Raft. Its old files are kept.");
        return lines;
    }

    private static void describe(MemberLogs logs, GroupDefinition group, long index, List<String> lines)
            throws IOException {
        StoredLog log = logs.require(group);
        LogSurvey survey = logs.survey(log);
        long[] commands = {0};
        log.each(entry -> {
            if (survey.add(entry) && entry.index() > index) {
                commands[0] += entry.batch().bundles().stream()
                        .mapToLong(Bundle::count)
                        .sum();
            }
        });
        try {
            survey.requireReach(index);
        } catch (StorageException e) {
            throw new StorageException(e.code(), "group " + group.name() + ": " + e.getMessage(), e);
        }
        lines.add("Group " + group.name() + " continues from index " + index + ". Its log ends at " + survey.last()
                + ", and " + (commands[0] == 1 ? "1 command" : commands[0] + " commands") + " will be dropped.");
        if (survey.committed() < index) {
            lines.add("Its entries " + (survey.committed() + 1) + " to " + index
                    + " may be uncommitted, and will take effect.");
        }
        long stored = survey.states().upTo(index).map(Manifest::index).orElse(0L);
        if (stored < index && group.services().isEmpty()) {
            lines.add("Its entries " + (stored + 1) + " to " + index
                    + " are executed again. Changed code may give them other results.");
        }
        if (group.services().contains("etcd")) {
            lines.add("The users, passwords and roles of etcd are data of this group, so they go back too.");
        }
    }
}
