package io.concordat.cli.inspect;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.cli.internal.PathArguments;
import io.concordat.files.BackupFile;
import io.concordat.files.InputFile;
import io.concordat.node.internal.restore.HistoryLog;
import io.concordat.node.internal.restore.MemberHistory;
import io.concordat.node.internal.restore.MemberLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say whether a member's history is read in addition to its logs, or in their place. */
final class EntrySources {
    @Option(
            names = "--history",
            description = "Also read the older commands that the setting log.history has kept. The member may be"
                    + " running.")
    private boolean history;

    @Option(
            names = "--base",
            paramLabel = "BACKUP",
            converter = PathArguments.Source.class,
            description = "Execute the history from the state in this earlier backup on. Implies --history.")
    private @Nullable Path base;

    /** What a subcommand does with a member. */
    interface GroupReader {
        /** Throws if the options name a group that is not there. */
        List<GroupDefinition> groups(Configuration configuration);

        /** Chooses among the removed groups and those of the {@code present} configuration. */
        List<GroupDefinition> groups(Configuration present, Map<GroupDefinition, MemberLogs> removed);

        void read(InspectedGroup group, RowStream rows) throws IOException;
    }

    boolean readsHistory() {
        return history || base != null;
    }

    void read(Path home, RowStream rows, GroupReader reader) throws IOException {
        if (!readsHistory()) {
            readLogs(home, rows, reader);
            return;
        }
        try (InputFile file = base == null ? null : InputFile.open(base)) {
            if (file != null) {
                file.refuseTerminal();
            }
            BackupFile backup = file == null ? null : BackupFile.open(file);
            MemberHistory kept = new MemberHistory(home, rows::note);
            kept.withLogs(logs -> {
                readHistory(kept, logs, backup, rows, reader);
                return true;
            });
        }
    }

    private static void readLogs(Path home, RowStream rows, GroupReader reader) throws IOException {
        if (MemberHistory.exists(home)) {
            rows.note("this member has a history. With --history you see older commands, even while it runs.");
        }
        MemberLogs.read(home, rows::note, logs -> {
            for (GroupDefinition group : reader.groups(logs.configuration())) {
                if (logs.of(group) == null) {
                    rows.note("group " + group.name() + ": this member has nothing of it yet.");
                } else {
                    reader.read(new InspectedGroup(logs, group), rows);
                }
            }
            return true;
        });
    }

    private static void readHistory(
            MemberHistory kept, MemberLogs present, @Nullable BackupFile backup, RowStream rows, GroupReader reader)
            throws IOException {
        Map<GroupDefinition, MemberLogs> removed = kept.removed(present.configuration());
        for (GroupDefinition group : reader.groups(present.configuration(), removed)) {
            MemberLogs logs = removed.getOrDefault(group, present);
            HistoryLog log = kept.of(logs, group);
            if (removed.containsKey(group)) {
                rows.note("group " + group.name() + ": what follows is from before this group was removed.");
            }
            try {
                reader.read(
                        new InspectedGroup(logs, group, log, backup == null ? null : kept.base(backup, group)), rows);
            } finally {
                log.describeFlaws().forEach(flaw -> rows.note("group " + group.name() + ": " + flaw));
            }
        }
    }
}
