package io.concordat.client.internal.routing;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.link.Backoff;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.client.internal.link.Setups;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.Frame;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * PBFT: keeps a connection to every voter, each with its own backoff. Requests go to all of them, and an answer counts
 * when f+1 voters have sent it.
 */
final class QuorumRouting implements Routing {
    private final ClientContext context;
    private final NodeConnections connections;
    private final WakeUp pump;
    private final QuorumConnection quorum;
    private final Backoff backoff;
    private final SortedMap<Integer, Integer> failures = new TreeMap<>();
    private final SortedMap<Integer, Long> dialAt = new TreeMap<>();

    /** @param pump makes the client send what waits, and so ask for a connection again */
    QuorumRouting(ClientContext context, NodeConnections connections, WakeUp pump) {
        this.context = context;
        this.connections = connections;
        this.pump = pump;
        ClientSetup setup = context.setup;
        int equal = setup.replies().matchingReplies(setup.nodes().size());
        // Learners have connections too, for their status.
        Supplier<Collection<GroupConnection>> voters = () -> connections.of(setup.nodes());
        this.quorum = new QuorumConnection(new PrimaryFirst(equal, context.loop, context.clock, voters));
        this.backoff = new Backoff(setup.timeouts().firstBackoff(), context.random);
    }

    @Override
    public @Nullable GroupConnection connection() {
        keepConnected();
        return quorum.open() ? quorum : null;
    }

    /** An event counts only when several voters have sent it, so idle sessions need all of them too. */
    @Override
    public void keepConnected() {
        long now = context.now();
        for (int node : context.setup.nodes()) {
            long due = dialAt.getOrDefault(node, now);
            if (due <= now) {
                connections.to(node);
            } else {
                pump.by(due);
            }
        }
    }

    @Override
    public boolean opened(int node) {
        failures.remove(node);
        dialAt.remove(node);
        return context.setup.nodes().contains(node);
    }

    @Override
    public void lost(int node, long longestPause) {
        ClientSetup setup = context.setup;
        if (!setup.nodes().contains(node)) {
            return;
        }
        quorum.lost(node);
        int failed = failures.merge(node, 1, Integer::sum);
        // A client of many groups would otherwise spend its time on dialling a member that is down.
        boolean spare = quorum.connected() >= setup.nodes().size() - Setups.toleratedFaults(setup);
        long longest = spare ? Math.max(longestPause, setup.timeouts().busyBackoff()) : longestPause;
        if (!spare) {
            dialAt.replaceAll((other, at) -> Math.min(at, context.now() + longestPause));
        }
        long due = context.now() + backoff.delay(failed, longest);
        dialAt.put(node, due);
        pump.by(due);
    }

    /** Every voter sends events, so they say nothing about the primary. */
    @Override
    public void sentEvents(int node) {}

    @Override
    public Frame query(long id, Bytes query, int timeoutMillis) {
        return Messages.ordered(context, id, query, timeoutMillis);
    }

    /** Such an answer may be stale at a correct member, so it must never count among f+1. */
    @Override
    public boolean isUnordered(Answer answer) {
        return answer instanceof Answer.QueryAnswer query && !query.ordered();
    }

    /** Only answers that the client waits for are stored, so that a Byzantine node cannot fill the memory. */
    @Override
    public void received(
            GroupConnection from,
            Answer answer,
            Predicate<Answer> awaited,
            BiConsumer<GroupConnection, Answer> accept) {
        if (awaited.test(answer)) {
            quorum.received(from.node(), answer).forEach(agreed -> accept.accept(quorum, agreed));
        }
    }

    @Override
    public boolean givesReceipts() {
        return true;
    }

    @Override
    public boolean onlyLeaderAnswers() {
        return false;
    }

    /**
     * Every member accepts bundles, so one bundle may be in the log twice. A final refusal of the second log entry says
     * nothing about the first.
     */
    @Override
    public boolean provesNothingHappened(Answer.Failure failure) {
        return failure.nothingHappened();
    }

    @Override
    public boolean showsWhoServes(boolean newest) {
        return true;
    }

    @Override
    public void stop() {
        quorum.stop();
    }
}
