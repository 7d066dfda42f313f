package io.concordat.jepsen.nemesis;

import io.concordat.change.Configuration;
import io.concordat.files.NodeFile;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.nemesis.ChangeSeries.Step;
import io.concordat.node.Invitations;
import io.concordat.node.JoinToken;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A node that joins, votes and leaves again. No other fault strikes it, and its connections have no links. A node that
 * it replaces stays as a learner, because the links and the tools of a run are made for the first nodes.
 */
final class GuestNode {
    /** Clocks of nodes jump by an hour. */
    private static final Duration VALID = Duration.ofDays(1);

    private static final Duration JOINING = Duration.ofSeconds(10);
    private static final Duration STARTING = Duration.ofMinutes(4);

    private final TestedCluster cluster;
    private @Nullable JoinToken token;

    GuestNode(TestedCluster cluster) {
        this.cluster = cluster;
    }

    /** @param replaced the node that does not vote meanwhile; 0 for none */
    List<Step> visit(int replaced) {
        return List.of(this::invite, this::join, () -> vote(replaced), () -> leave(replaced));
    }

    private int node() {
        return Objects.requireNonNull(token).member().node();
    }

    private boolean invite() {
        token = Invitations.invite(cluster.admin(), cluster.spareAddress(), VALID, false);
        return true;
    }

    private boolean join() throws IOException, TimeoutException {
        NodeFile usual = cluster.usualNodeFile();
        Invitations.join(
                Objects.requireNonNull(token),
                cluster.processes().home(node()),
                usual.settings().values(),
                JOINING);
        cluster.processes().startAll(List.of(node()), STARTING);
        return true;
    }

    private boolean vote(int replaced) {
        cluster.admin().change(next -> voting(voting(next, node(), true), replaced, false));
        return true;
    }

    private boolean leave(int replaced) {
        cluster.admin().change(next -> voting(next, replaced, true).withoutMember(node()));
        cluster.processes().kill(node());
        return true;
    }

    private static Configuration voting(Configuration next, int node, boolean votes) {
        return next.roster()
                .member(node)
                .map(member -> next.withMember(member.asVoter(votes)))
                .orElse(next);
    }
}
