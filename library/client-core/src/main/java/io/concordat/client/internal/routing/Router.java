package io.concordat.client.internal.routing;

import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.runtime.internal.WakeUp;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives sessions and requests their connection to the group, by the {@link Routing} of the present epoch. Confined to
 * the client's loop.
 */
public final class Router {
    /** Outlasts the epochs. Under PBFT it only supplies the pauses after failures. */
    public final LeaderFinder finder;

    public final RollCall rollCall;

    private final ClientContext context;
    private final NodeConnections connections;
    private final WakeUp pump;
    private Routing routing;
    private boolean holds;

    /**
     * @param pump makes the client send what waits
     * @param follow takes the work that waits at other nodes to this new leader
     */
    public Router(
            ClientContext context,
            NodeConnections connections,
            RollCall.Client client,
            WakeUp pump,
            IntConsumer follow) {
        this.context = context;
        this.connections = connections;
        this.pump = pump;
        this.finder = new LeaderFinder(
                context.setup.nodes(),
                context.setup.timeouts(),
                context.random.split(),
                leader -> later(follow, leader));
        this.rollCall = new RollCall(context, finder, client);
        this.routing = ofPresentEpoch();
    }

    /** A session finds the leader in the middle of handling an answer, and must finish that first. */
    private void later(IntConsumer follow, int leader) {
        context.loop.execute(() -> {
            if (routing.onlyLeaderAnswers() && finder.candidate() == leader) {
                follow.accept(leader);
            }
        });
    }

    /** Whether an answer over {@code connection} shows that requests go to the right place. */
    public boolean sendsTo(GroupConnection connection) {
        return connection.node() == GroupConnection.ALL_MEMBERS || connection.node() == finder.candidate();
    }

    private Routing ofPresentEpoch() {
        return switch (context.setup.replies()) {
            case LEADER -> new LeaderRouting(context, connections, finder);
            case MATCHING -> new QuorumRouting(context, connections, pump);
        };
    }

    public Routing routing() {
        return routing;
    }

    /**
     * Answers of the old epoch are discarded with its routing, so they never count with new ones.
     *
     * @param ready the members that took part in the change
     */
    public void epochBegan(Set<Integer> ready) {
        routing.stop();
        routing = ofPresentEpoch();
        finder.restart(context.setup.nodes(), ready, context.now());
    }

    /** The connection to the leader or to all voters. Null while there is none; the client is pumped when there is. */
    public @Nullable GroupConnection toGroup() {
        if (holds) {
            return null;
        }
        rollCall.requested();
        if (context.now() < finder.readyAt()) {
            pump.by(finder.readyAt());
            return null;
        }
        return routing.connection();
    }

    /** While requests are held, {@link #toGroup} gives no connection. */
    public void hold(boolean held) {
        holds = held;
    }

    public boolean holds() {
        return holds;
    }

    public void pumpLater() {
        pump.by(Math.max(context.now(), finder.readyAt()));
    }
}
