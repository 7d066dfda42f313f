package io.concordat.engine.internal.replica;

import io.concordat.change.internal.MemberNames;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.protocol.Effect;
import io.concordat.runtime.internal.Logs;
import org.slf4j.Logger;

/** Logs one line for each new leader, and for each time this member gives up its leader. Keeps the reason. */
final class LeaderLog {
    private static final Logger LOG = Logs.of(LeaderLog.class);

    private LeaderLog() {}

    static void changed(ReplicaContext context, Effect.RoleChanged before, Effect.RoleChanged change) {
        if (before.leader() == change.leader() && before.term() == change.term()) {
            return;
        }
        String term = context.everyMember() ? "view" : "term";
        String group = context.group().name();
        if (!change.reason().isEmpty()) {
            LOG.info(
                    "group {}: this node has left {} {} and asks for another leader: {}",
                    group,
                    term,
                    before.term(),
                    change.reason());
            if (context.everyMember()) {
                context.parts().counters.lastViewChange = "left view " + before.term() + " of epoch "
                        + context.history().epoch() + ": " + change.reason();
            }
        }
        if (change.leader() != 0) {
            String leader = context.history()
                    .roster()
                    .member(change.leader())
                    .map(MemberNames::shown)
                    .orElse(Integer.toString(change.leader()));
            LOG.info("group {}: node {} leads {} {}", group, leader, term, change.term());
        }
    }
}
