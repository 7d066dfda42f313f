package io.concordat.cli.inspect;

import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.host.restore.LogReplay;
import io.concordat.engine.internal.host.restore.LogSurvey;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.snapshot.ForeignSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.node.internal.restore.HistoryLog;
import io.concordat.node.internal.restore.MemberCode;
import io.concordat.node.internal.restore.MemberLogs;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The entries of one group at a member, and the states at which their replay can begin. */
final class InspectedGroup {
    final MemberLogs logs;
    final GroupDefinition definition;
    final StoredLog log;
    final LogSurvey survey;

    /** The state in the backup of {@code --base}. */
    final @Nullable ForeignSnapshot base;

    /** Only the member's log. */
    InspectedGroup(MemberLogs logs, GroupDefinition definition) throws IOException {
        this(logs, definition, logs.require(definition), null);
    }

    InspectedGroup(MemberLogs logs, GroupDefinition definition, StoredLog log, @Nullable ForeignSnapshot base)
            throws IOException {
        this.logs = logs;
        this.definition = definition;
        this.log = log;
        this.survey = logs.survey(log);
        this.base = base;
    }

    /** Whether the state at {@code index} comes from the history, and not from the member's own snapshots. */
    boolean needsHistory(long index) {
        return log instanceof HistoryLog
                && (base != null || survey.states().upTo(index).isEmpty());
    }

    /** Whether there is neither a log nor a history. */
    boolean isEmpty() {
        return log instanceof HistoryLog history && !history.hasLog() && survey.last() == 0;
    }

    boolean hasStore() {
        return survey.states().upTo(Long.MAX_VALUE).map(Manifest::store).isPresent()
                || (base != null && base.manifest().store() != null);
    }

    /** Begins no later than at the state {@code latest} if it can, and may be given the entries up to {@code last}. */
    LogReplay replay(MemberCode code, long latest, long last) throws IOException {
        if (log instanceof HistoryLog history && needsHistory(latest)) {
            history.replay(
                    base == null ? history.origin() : base.manifest().id().position(), last);
            return LogReplay.after(base, logs.disk(), log, code);
        }
        return new LogReplay(logs.disk(), log, code, Math.max(survey.states().earliest(), latest));
    }

    /** Call it after the survey has got the entries. */
    String describeRange() {
        long earliest = survey.states().earliest();
        if (log instanceof HistoryLog history) {
            return history.describeRange()
                    + (history.hasLog() ? " The " + logRange() : "")
                    + (base == null
                            ? ""
                            : " Replies can be replayed after the backup at "
                                    + base.manifest().index() + ".");
        }
        return "the " + logRange()
                + (earliest > 1 ? " States and replies can be replayed from the snapshot at " + earliest + " on." : "");
    }

    private String logRange() {
        if (survey.first() > survey.last()) {
            return "log holds no entries.";
        }
        return "log holds the entries " + survey.first() + " to " + survey.last()
                + (survey.committed() == survey.last()
                        ? ", all committed."
                        : ". Those after " + survey.committed() + " may be uncommitted.");
    }
}
