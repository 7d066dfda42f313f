package io.concordat.client.internal.change;

import io.concordat.api.internal.OutboxRequest;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.NodeOperations;
import io.concordat.client.ClientException;
import io.concordat.client.Leadership;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.reads.IdempotentRequests;
import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Requests for administrators. Unless a method says otherwise, the leader answers alone, also under PBFT. Futures fail
 * with {@link ClientException}; WRONG_IDENTITY means that this client's key is not enrolled as an administrator's.
 * Thread-safe; nothing here blocks.
 */
public final class Administration {
    private static final int TRANSFER = 1;
    private static final int SNAPSHOT = 2;

    private final ClientCore client;
    private final ClientContext context;

    private Administration(ClientCore client) {
        this.client = client;
        this.context = client.context;
    }

    public static Administration through(ClientCore client) {
        return new Administration(client);
    }

    /**
     * Makes {@code node} the leader, or with 0 another member than the present leader. Fails with NO_SUCH_NODE or
     * TRANSFER_FAILED.
     *
     * <p>A Raft leader hands over within an election timeout, with 0 to the member with the longest log. Under PBFT the
     * primary need not help: the backups end its view, and those of the members whose turn comes before that of {@code
     * node}. After a TIMEOUT, the last of these views may still end.
     */
    public CompletableFuture<Leadership> transferLeadership(int node, Duration timeout) {
        long by = context.deadline(timeout);
        boolean pbft = context.setup.replies().everyMember();
        CompletableFuture<Leadership> first = transfer(pbft, node, by);
        return Futures.cancelling(first, first.exceptionallyCompose(failure -> {
            if (!(Futures.cause(failure) instanceof ClientException e) || e.code() != ErrorCode.USAGE) {
                return first;
            }
            // The files of this client may be older than a switch of the protocol.
            CompletableFuture<Void> refreshed = new CompletableFuture<>();
            client.refresh.before(true, () -> context.deliver(() -> refreshed.complete(null)));
            return refreshed.thenCompose(
                    done -> context.setup.replies().everyMember() == pbft ? first : transfer(!pbft, node, by));
        }));
    }

    private CompletableFuture<Leadership> transfer(boolean pbft, int node, long by) {
        return pbft
                ? Futures.map(
                        PrimaryChange.run(client, node, by), view -> new Leadership(view.primary(), view.number()))
                : Futures.map(
                        ask(0, TRANSFER, node, Duration.ofNanos(by - context.now())),
                        done -> new Leadership(done.leader(), done.term()));
    }

    /**
     * Makes {@code node}, or with 0 the leader, write a snapshot of everything executed so far. Completes with its
     * index when it is durable. Fails with SNAPSHOT_REFUSED if it cannot be written, and with BUSY if too many requests
     * wait.
     */
    public CompletableFuture<Long> saveSnapshot(int node, Duration timeout) {
        if (node != 0 && !client.allMembers().contains(node)) {
            return CompletableFuture.failedFuture(new ClientException(
                    ErrorCode.NO_SUCH_NODE, "node " + node + " is not among the members " + client.allMembers()));
        }
        return Futures.map(ask(node, SNAPSHOT, node, timeout), Answer.AdminAnswer::index);
    }

    /** As {@link #saveSnapshot(int, Duration)}, but not before {@code node} has executed the batch {@code index}. */
    public CompletableFuture<Long> saveSnapshot(int node, long index, Duration timeout) {
        long by = context.deadline(timeout);
        return client.status(node, index, timeout, timeout).thenCompose(status -> {
            Duration left = Duration.ofNanos(by - context.now());
            if (status.getAppliedIndex() >= index) {
                return saveSnapshot(node, left);
            }
            if (left.isNegative()) {
                throw new ClientException(ErrorCode.NOT_READY, "node " + node + " has not reached index " + index);
            }
            return saveSnapshot(node, index, left);
        });
    }

    /**
     * Ends the session with this id (16 bytes), or up to 1,000 sessions of this client key (32 bytes), and frees their
     * locks. Completes with the number of ended sessions.
     */
    public CompletableFuture<Integer> endSessions(Bytes sessionOrKey, Duration timeout) {
        if (sessionOrKey.length() != 16 && sessionOrKey.length() != 32) {
            return CompletableFuture.failedFuture(new ClientException(
                    ErrorCode.MALFORMED,
                    "a session id has 16 bytes and a client key 32, not " + sessionOrKey.length()));
        }
        return endSessions(sessionOrKey, 0, context.deadline(timeout));
    }

    /**
     * Approves discarding undelivered messages, and completes with the count of those that were discarded. That is at
     * most a page, so repeat the call until it is 0. Fails with APPROVALS_NEEDED while others must follow.
     */
    public CompletableFuture<Integer> discard(OutboxRequest.Discard request, Duration timeout) {
        return endSessions(request.encode(), 0, context.deadline(timeout));
    }

    /** If the group no longer accepts {@code index}, it returns a newer one, and the request is repeated with that. */
    private CompletableFuture<Integer> endSessions(Bytes sessionOrKey, long index, long by) {
        CompletableFuture<Answer> asked =
                client.ask(0, by, id -> Messages.end(context, id, index, sessionOrKey, context.timeoutMillis(by)));
        return Futures.cancelling(asked, asked.thenCompose(answer -> {
            Answer.QueryAnswer done = (Answer.QueryAnswer) answer;
            done.failure().orThrow();
            try {
                ByteReader in = new ByteReader(done.bytes());
                int ended = in.u32();
                long newer = in.u64();
                return newer == 0 ? CompletableFuture.completedFuture(ended) : endSessions(sessionOrKey, newer, by);
            } catch (MalformedException e) {
                throw new ClientException(ErrorCode.INTERNAL, String.valueOf(e.getMessage()));
            }
        }));
    }

    /** For the other modules of Concordat: one of {@link NodeOperations}. The answer is not verified. */
    public CompletableFuture<Bytes> operation(int node, int operation, Bytes question, Duration timeout) {
        IdempotentRequests.FrameFactory frame =
                id -> Messages.operation(context.setup.group(), id, operation, question);
        return Futures.map(client.ask(node, context.deadline(timeout), frame), answer -> {
            Answer.AdminAnswer done = (Answer.AdminAnswer) answer;
            done.failure().orThrow();
            return done.payload();
        });
    }

    private CompletableFuture<Answer.AdminAnswer> ask(int asked, int operation, int node, Duration timeout) {
        IdempotentRequests.FrameFactory question = id -> Messages.admin(context.setup.group(), id, operation, node);
        return Futures.map(client.ask(asked, context.deadline(timeout), question), answer -> {
            Answer.AdminAnswer done = (Answer.AdminAnswer) answer;
            done.failure().orThrow();
            return done;
        });
    }
}
