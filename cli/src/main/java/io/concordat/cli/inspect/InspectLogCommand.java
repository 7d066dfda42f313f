package io.concordat.cli.inspect;

import io.concordat.change.GroupDefinition;
import io.concordat.cli.CommandFailed;
import io.concordat.engine.internal.restore.LogReplay;
import io.concordat.engine.internal.restore.LogSurvey;
import io.concordat.node.internal.restore.MemberLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the commands in the logs of a stopped member. */
@Command(
        name = "log",
        description = "List the commands in the log of a stopped member, or of a copy: index, the proposer's time,"
                + " group, the caller's key and name, and the command. A note on stderr gives the range of each log.",
        footer = {
            "",
            "Examples:",
            "  concordat inspect log my/node-1 --client billing --from 800 -o json",
            "  concordat inspect log my/node-1 --replies --classpath bank.jar --machine ledger=bank.Ledger"
        })
final class InspectLogCommand extends Inspection {
    @Parameters(paramLabel = "DIR/node-I", description = "The directory of a member, or of a group of one.")
    private Path home = Path.of("");

    @Mixin
    private CommandFilter filter = new CommandFilter();

    @Option(
            names = "--replies",
            description = "Execute the log, and show each reply and the changes that timers publish."
                    + " This needs the state machine, and a member's heap.")
    private boolean replies;

    @Override
    void inspect(RowStream rows) throws IOException {
        filter.prepare(rows::note);
        if (Files.isRegularFile(home)) {
            throw CommandFailed.usage(
                    home + " is a file, and a backup holds no log",
                    "a member's directory, or `concordat inspect state`");
        }
        MemberLogs.read(home, rows::note, logs -> {
            for (GroupDefinition group : groups(logs, rows)) {
                list(logs, group, rows);
            }
            return true;
        });
    }

    private void list(MemberLogs logs, GroupDefinition group, RowStream rows) throws IOException {
        CommandRows commands = new CommandRows(
                group, codecs(logs.configuration(), group, rows), filter, row -> rows.print(row, CommandRows::columns));
        CommandListing listing = new CommandListing(logs, group, filter, commands);
        LogSurvey survey = listing.survey;
        long earliest = survey.states().earliest();
        LogReplay replay = replies
                ? new LogReplay(
                        logs.disk(),
                        listing.log,
                        code(logs, group, survey.states(), rows),
                        Math.max(earliest, filter.from - 1))
                : null;
        listing.run(replay, rows.progress);
        rows.note("group " + group.name() + ": " + range(survey)
                + (earliest > 1 ? " States and replies can be replayed from the snapshot at " + earliest + " on." : "")
                + commands.noMatch());
        if (replay != null) {
            noteIfRewritten(replay, group, rows);
        }
    }

    private static String range(LogSurvey survey) {
        if (survey.first() > survey.last()) {
            return "the log holds no entries.";
        }
        return "the log holds the entries " + survey.first() + " to " + survey.last()
                + (survey.committed() == survey.last()
                        ? ", all committed."
                        : ". Those after " + survey.committed() + " may be uncommitted.");
    }
}
