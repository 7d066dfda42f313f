package io.concordat.cli.inspect;

import io.concordat.api.KeyRange;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.PathArguments;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.host.restore.LogReplay;
import io.concordat.engine.internal.host.restore.LogSurvey;
import io.concordat.engine.internal.snapshot.ForeignSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.files.BackupFile;
import io.concordat.files.InputFile;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.restore.BackupSnapshots;
import io.concordat.node.internal.restore.MemberLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the state in a stopped member, in a backup, or after a part of a history. */
@Command(
        name = "state",
        description = "List the maps of a stopped member or a backup with their sizes, or print their entries. Each"
                + " row names the index of its state.",
        footer = {
            "",
            "Examples:",
            "  concordat inspect state my/node-1 --group main --at 811 --base my.backup",
            "  concordat inspect state my.backup --map counter --prefix orders/",
            "  concordat inspect state my/node-1 --at 811 --key alice --classpath bank.jar --machine ledger=bank.Ledger"
        })
final class InspectStateCommand extends Inspection {
    /**
     * The largest size of a small state with the log after it. So much can be replayed within the heap that a listing
     * may take.
     */
    private static final long SMALL_BYTES = 16 << 20;

    @Parameters(
            paramLabel = "DIR/node-I|BACKUP",
            converter = PathArguments.Source.class,
            description = "The directory of a member or of a group of one, or a backup; - for stdin.")
    private Path source = Path.of("");

    @Option(
            names = "--at",
            paramLabel = "INDEX",
            description = "Show one group's state after this entry. Executing the log up to there needs the state"
                    + " machine, and a member's heap.")
    private @Nullable Long at;

    @Mixin
    private EntryFilter filter = new EntryFilter();

    @Override
    Path source() {
        return source;
    }

    @Override
    void inspect(RowStream rows) throws IOException {
        filter.prepare();
        if (Files.isDirectory(source) || sources.readsHistory()) {
            sources.read(source, rows, this);
            return;
        }
        try (InputFile file = InputFile.open(source)) {
            file.refuseTerminal();
            BackupFile backup = BackupFile.open(file);
            ConfigurationChecks.ofRevision(backup.configuration());
            for (GroupDefinition group : groups(backup.configuration())) {
                ofBackup(backup, group, rows);
            }
        }
    }

    @Override
    public List<GroupDefinition> groups(Configuration configuration) {
        List<GroupDefinition> chosen = super.groups(configuration);
        if (at != null && chosen.size() > 1) {
            throw CommandFailed.usage("--at needs one group, because each has its own indexes", "--group NAME");
        }
        return chosen;
    }

    /** A removed group must be chosen by its name. Among groups of one name, the index decides. */
    @Override
    public List<GroupDefinition> groups(Configuration present, Map<GroupDefinition, MemberLogs> removed) {
        List<GroupDefinition> chosen = super.groups(present, removed);
        if (chosen.stream().map(GroupDefinition::name).distinct().count() != 1) {
            return groups(present);
        }
        GroupDefinition found = chosen.get(0);
        for (GroupDefinition each : chosen) {
            MemberLogs former = removed.get(each);
            if (at == null || at > (former == null ? present : former.configuration()).floorOf(each)) {
                found = each;
            }
        }
        return List.of(found);
    }

    private void ofBackup(BackupFile backup, GroupDefinition group, RowStream rows) throws IOException {
        ForeignSnapshot snapshot = new BackupSnapshots(backup).of(group);
        Manifest stored = snapshot.manifest();
        if (at != null && at != stored.index()) {
            throw CommandFailed.usage(
                    "a backup holds no log, and has group " + group.name() + " only at index " + stored.index(),
                    "no --at, or a member's directory");
        }
        listing(backup.configuration(), group, stored.index(), rows).list(snapshot);
    }

    private StateListing listing(Configuration configuration, GroupDefinition group, long index, RowStream rows) {
        return new StateListing(group, index, codecs(configuration, group, rows), filter, rows);
    }

    @Override
    public void read(InspectedGroup inspected, RowStream rows) throws IOException {
        inspected.log.each(entry -> {
            rows.progress.at(inspected.definition.name(), entry.index());
            inspected.survey.add(entry);
        });
        long index = at == null ? inspected.survey.last() : at;
        if (inspected.needsHistory(index)) {
            ofHistory(inspected, rows);
        } else {
            ofLog(inspected, index, rows);
        }
    }

    private void ofHistory(InspectedGroup inspected, RowStream rows) throws IOException {
        ForeignSnapshot base = inspected.base;
        long first = base == null
                ? inspected.log.history().floor() + 1
                : base.manifest().index();
        long index = at == null ? Math.max(first, inspected.survey.last()) : at;
        String outOfReach = "index " + index + " of group " + inspected.definition.name() + " is out of reach: ";
        if (base != null && index == first) {
            listing(inspected.logs.configuration(), inspected.definition, index, rows)
                    .list(base);
        } else if (base != null && index < first) {
            throw CommandFailed.usage(outOfReach + "the backup is from index " + first, "an earlier backup as --base");
        } else if (index < first || index > inspected.survey.last()) {
            throw CommandFailed.usage(
                    outOfReach + inspected.describeRange(), "an index in that range, or another member");
        } else {
            replay(inspected, index, rows);
        }
    }

    private void ofLog(InspectedGroup inspected, long index, RowStream rows) throws IOException {
        MemberLogs logs = inspected.logs;
        GroupDefinition group = inspected.definition;
        LogSurvey survey = inspected.survey;
        if (at != null) {
            survey.requireReach(at);
        }
        Manifest stored = survey.states().upTo(index).orElse(null);
        boolean behind = (stored == null ? 0 : stored.index()) < index;
        // A replay of epoch 0 needs the services of all groups.
        boolean builtIn = !group.services().isEmpty()
                && logs.configuration().groups().stream()
                        .allMatch(each -> ShownMessages.BUILT_IN.containsAll(each.services()));
        boolean small = survey.bytesToReplay() + (stored == null ? 0 : stored.bytes()) <= SMALL_BYTES;
        if (behind && (at != null || hasMachine(logs.configuration(), group) || (builtIn && small))) {
            replay(inspected, index, rows);
            return;
        }
        if (stored != null) {
            StateListing listing = listing(logs.configuration(), group, stored.index(), rows);
            listing.list(
                    stored, entries -> survey.states().each(stored, entries), borrowed.content(logs, group, stored));
        }
        if (behind) {
            String replay = " For the state there, pass --group " + group.name() + " --at " + index
                    + (builtIn ? "" : " " + codeOptions(logs.configuration(), group));
            rows.note("group " + group.name() + ": " + (stored == null ? "no state is stored, and " : "")
                    + "the log goes on to index " + index + "."
                    + (stored != null && stored.store() != null && !MachineOnDisk.isAmong(group.versions())
                            ? ""
                            : replay));
        }
    }

    private void replay(InspectedGroup inspected, long index, RowStream rows) throws IOException {
        GroupDefinition group = inspected.definition;
        LogReplay replay = inspected.replay(code(inspected, rows), index, index).executeUpTo(index);
        FrozenGroup state = replay.state();
        StateListing listing = listing(inspected.logs.configuration(), group, state.index(), rows);
        listing.visitAll(entries -> state.view().scan(KeyRange.all(), entries), replay.storeContent());
        listing.finish(state.own() != null, null);
        noteIfRewritten(replay, group, rows);
        long committed = inspected.survey.committed();
        if (index > committed) {
            rows.note("group " + group.name() + ": the entries after " + committed + " may be uncommitted.");
        }
    }
}
