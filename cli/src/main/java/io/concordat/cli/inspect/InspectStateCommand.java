package io.concordat.cli.inspect;

import io.concordat.api.KeyRange;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.internal.PathArguments;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.restore.LogReplay;
import io.concordat.engine.internal.restore.LogSurvey;
import io.concordat.engine.internal.snapshot.ForeignSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.files.BackupFile;
import io.concordat.files.InputFile;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.restore.BackupSnapshots;
import io.concordat.node.internal.restore.MemberLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the state in a stopped member or in a backup. */
@Command(
        name = "state",
        description = "List the maps of a stopped member or a backup with their sizes, or print their entries. Each"
                + " row names the index of its state. A backup also shows the maps in a RocksDbStore.",
        footer = {
            "",
            "Examples:",
            "  concordat inspect state my.backup --map counter --prefix orders/",
            "  concordat inspect state my/node-1 --at 811 --key alice --classpath bank.jar --machine ledger=bank.Ledger"
        })
final class InspectStateCommand extends Inspection {
    /** Of a state and the log after it. So much can be replayed within the heap that a listing may take. */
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
    void inspect(RowStream rows) throws IOException {
        filter.prepare();
        if (Files.isDirectory(source)) {
            MemberLogs.read(source, rows::note, logs -> {
                for (GroupDefinition group : groups(logs, rows)) {
                    ofMember(logs, group, rows);
                }
                return true;
            });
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
    List<GroupDefinition> groups(Configuration configuration) {
        List<GroupDefinition> chosen = super.groups(configuration);
        if (at != null && chosen.size() > 1) {
            throw CommandFailed.usage("--at needs one group, because each has its own indexes", "--group NAME");
        }
        return chosen;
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

    private void ofMember(MemberLogs logs, GroupDefinition group, RowStream rows) throws IOException {
        StoredLog log = logs.require(group);
        LogSurvey survey = logs.survey(log);
        log.each(entry -> {
            rows.progress.at(group.name(), entry.index());
            survey.add(entry);
        });
        if (at != null) {
            survey.requireReach(at);
        }
        long index = at == null ? survey.last() : at;
        Manifest stored = survey.states().upTo(index).orElse(null);
        boolean behind = (stored == null ? 0 : stored.index()) < index;
        // A replay of epoch 0 needs the services of all groups.
        boolean builtIn = !group.services().isEmpty()
                && logs.configuration().groups().stream()
                        .allMatch(each -> ShownMessages.BUILT_IN.containsAll(each.services()));
        boolean small = survey.bytesToReplay() + (stored == null ? 0 : stored.bytes()) <= SMALL_BYTES;
        if (behind && (at != null || hasMachine(logs.configuration(), group) || (builtIn && small))) {
            show(
                    LogReplay.upTo(logs.disk(), log, code(logs, group, survey.states(), rows), index),
                    logs.configuration(),
                    group,
                    rows);
            if (index > survey.committed()) {
                rows.note(
                        "group " + group.name() + ": the entries after " + survey.committed() + " may be uncommitted.");
            }
            return;
        }
        if (stored != null) {
            StateListing listing = listing(logs.configuration(), group, stored.index(), rows);
            survey.states().each(stored, GroupMachine.machineEntries(listing));
            listing.finish(stored.own() != null, stored.store());
        }
        if (behind) {
            String replay = " For the state there, pass --group " + group.name() + " --at " + index
                    + (builtIn ? "" : " " + codeOptions(logs.configuration(), group));
            rows.note("group " + group.name() + ": " + (stored == null ? "no state is stored, and " : "")
                    + "the log goes on to index " + index + "."
                    + (stored != null && stored.store() != null ? "" : replay));
        }
    }

    private void show(LogReplay replay, Configuration configuration, GroupDefinition group, RowStream rows) {
        FrozenGroup state = replay.state();
        StateListing listing = listing(configuration, group, state.index(), rows);
        state.view().scan(KeyRange.all(), GroupMachine.machineEntries(listing));
        listing.finish(state.own() != null, null);
        noteIfRewritten(replay, group, rows);
    }
}
