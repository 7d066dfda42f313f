package io.concordat.client.internal.routing;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.transport.Frame;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Raft: requests go to the presumed leader, and one answer is the result. */
final class LeaderRouting implements Routing {
    private final ClientContext context;
    private final NodeConnections connections;
    private final LeaderFinder finder;

    LeaderRouting(ClientContext context, NodeConnections connections, LeaderFinder finder) {
        this.context = context;
        this.connections = connections;
        this.finder = finder;
    }

    @Override
    public @Nullable GroupConnection connection() {
        return connections.to(finder.candidate());
    }

    /** A session that awaits events needs only the leader, which the {@link RollCall} checks. */
    @Override
    public void keepConnected() {}

    @Override
    public boolean opened(int node) {
        return false;
    }

    @Override
    public void lost(int node, long longestPause) {
        finder.unreachable(node, context.now(), longestPause);
    }

    /** Only the leader sends events. */
    @Override
    public void sentEvents(int node) {
        if (context.setup.nodes().contains(node)) {
            finder.leads(node);
        }
    }

    @Override
    public Frame query(long id, Bytes query, int timeoutMillis) {
        return Messages.query(context.setup.group(), id, query, timeoutMillis, false);
    }

    @Override
    public boolean isUnordered(Answer answer) {
        return false;
    }

    @Override
    public void received(
            GroupConnection from,
            Answer answer,
            Predicate<Answer> awaited,
            BiConsumer<GroupConnection, Answer> accept) {
        accept.accept(from, answer);
    }

    @Override
    public boolean givesReceipts() {
        return false;
    }

    @Override
    public boolean onlyLeaderAnswers() {
        return true;
    }

    @Override
    public boolean provesNothingHappened(Answer.Failure failure) {
        return failure.nothingHappened() || failure.isFinal();
    }

    /** A late answer may come from a former leader. */
    @Override
    public boolean showsWhoServes(boolean newest) {
        return newest;
    }

    @Override
    public void stop() {}
}
