package io.concordat.engine.internal.replica;

import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.health.GroupCounters;
import io.concordat.protocol.Effect;
import io.concordat.text.internal.Logs;
import org.slf4j.Logger;

/** Logs one line for each new leader, and for each time this member gives up its leader. Keeps the reason. */
final class LeaderLog {
    private static final Logger LOG = Logs.of(LeaderLog.class);

    private LeaderLog() {}

    static void changed(
            ReplicaEpoch epoch, GroupCounters counters, Effect.RoleChanged before, Effect.RoleChanged change) {
        if (before.leader() == change.leader() && before.term() == change.term()) {
            return;
        }
        String term = epoch.everyMember() ? "view" : "term";
        String group = epoch.group().name();
        String reason = change.reason().isEmpty() ? before.reason() : change.reason();
        if (!change.reason().isEmpty()) {
            log(
                    reason,
                    "group {}: this node has left {} {} and asks for another leader: {}",
                    group,
                    term,
                    before.term(),
                    change.reason());
            if (epoch.everyMember()) {
                counters.lastViewChange = "left view " + before.term() + " of epoch "
                        + epoch.history().epoch() + ": " + change.reason();
            }
        }
        if (change.leader() != 0) {
            String leader = epoch.history()
                    .roster()
                    .member(change.leader())
                    .map(MemberNames::shown)
                    .orElse(Integer.toString(change.leader()));
            log(reason, "group {}: node {} leads {} {}", group, leader, term, change.term());
        }
    }

    /** Planned turns would write megabytes a day for each group, and push the audit lines out of the log file. */
    private static void log(String reason, String pattern, Object... arguments) {
        if (reason.endsWith(Rotation.HAD_ITS_TURN)) {
            LOG.debug(pattern, arguments);
        } else {
            LOG.info(pattern, arguments);
        }
    }
}
