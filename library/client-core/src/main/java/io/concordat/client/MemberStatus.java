package io.concordat.client;

import io.concordat.api.Condition;
import io.concordat.client.internal.Futures;
import io.concordat.runtime.internal.StatusConditions;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What one node reports about one group. Under PBFT a single report proves nothing. Immutable. */
public final class MemberStatus {
    private final int node;
    private final String group;
    private final StatusReply reply;
    private final String error;

    private MemberStatus(int node, String group, StatusReply reply, String error) {
        this.node = node;
        this.group = group;
        this.reply = reply;
        this.error = error;
    }

    /** Asks all members of {@code group}. The future completes normally, also if none answers in time. */
    public static CompletableFuture<List<MemberStatus>> ofAll(ClientGroup group, Duration timeout) {
        return Futures.results(group.client().nodes().stream()
                .map(node -> ask(group, node, timeout))
                .toList());
    }

    private static CompletableFuture<MemberStatus> ask(ClientGroup group, int node, Duration timeout) {
        // This index is never reached, so the node does not hash its state.
        return group.client()
                .status(node, Long.MAX_VALUE, Duration.ZERO, timeout)
                .handle((reply, failure) -> failure == null
                        ? new MemberStatus(node, group.name(), reply, "")
                        : new MemberStatus(
                                node,
                                group.name(),
                                StatusReply.getDefaultInstance(),
                                String.valueOf(Futures.cause(failure).getMessage())));
    }

    public int node() {
        return node;
    }

    public String group() {
        return group;
    }

    /** Whether the node has answered. If not, its numbers are 0 and its role is empty. */
    public boolean reachable() {
        return error.isEmpty();
    }

    /** Why the node has not answered; empty if it has. */
    public String error() {
        return error;
    }

    /** Whether the member can serve requests. */
    public boolean ready() {
        return leader() != 0 && !role().equals("recovery") && reply.getConditionsCount() == 0;
    }

    /** Why the member is not ready, and its {@linkplain Condition#isWarning warnings}. */
    public List<Condition> conditions() {
        return StatusConditions.of(reply).entrySet().stream()
                .map(each -> new Condition(group, each.getKey(), each.getValue()))
                .toList();
    }

    /** As {@link io.concordat.api.GroupStatus#role}. */
    public String role() {
        return reply.getRole();
    }

    /** The epoch in which the member's group runs. */
    public long epoch() {
        return reply.getEpoch();
    }

    /** Raft's term, PBFT's view. Both begin again in each epoch. */
    public long term() {
        return reply.getTerm();
    }

    /** The node that this member follows; 0 for none. */
    public int leader() {
        return reply.getLeader();
    }

    public long commitIndex() {
        return reply.getCommitIndex();
    }

    public long appliedIndex() {
        return reply.getAppliedIndex();
    }

    /** The index of the newest snapshot; 0 for none. */
    public long snapshotIndex() {
        return reply.getSnapshotIndex();
    }

    @Override
    public String toString() {
        String state = role() + ", term " + term() + ", applied " + appliedIndex()
                + (ready() ? "" : ", not ready " + reply.getConditionsMap());
        return "node " + node + " in " + group + ": " + (reachable() ? state : error);
    }
}
