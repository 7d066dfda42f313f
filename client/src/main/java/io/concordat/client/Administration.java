package io.concordat.client;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.Messages.Answer;
import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Requests for administrators. The leader answers them alone, also under PBFT. Futures fail with {@link
 * ClientException}; WRONG_IDENTITY means that this client's key is not enrolled as an administrator's. Thread-safe;
 * nothing here blocks.
 */
public final class Administration {
    private static final int TRANSFER = 1;
    private static final int SNAPSHOT = 2;

    private final ClusterClient client;

    private Administration(ClusterClient client) {
        this.client = client;
    }

    public static Administration through(ClusterClient client) {
        return new Administration(client);
    }

    public record Leadership(int leader, long term) {}

    /**
     * Transfers leadership to {@code node}, or with 0 to the member with the longest log. Fails with NO_SUCH_NODE, or
     * with TRANSFER_FAILED after an election timeout.
     */
    public CompletableFuture<Leadership> transferLeadership(int node, Duration timeout) {
        return ask(0, TRANSFER, node, timeout).thenApply(done -> new Leadership(done.leader(), done.term()));
    }

    /**
     * Makes {@code node}, or with 0 the leader, write a snapshot of everything executed so far. Completes with its
     * index when it is durable. Fails with SNAPSHOT_REFUSED if it cannot be written, and with BUSY if too many requests
     * wait.
     */
    public CompletableFuture<Long> saveSnapshot(int node, Duration timeout) {
        return ask(node, SNAPSHOT, node, timeout).thenApply(Answer.AdminAnswer::index);
    }

    /**
     * Ends the session with this id (16 bytes), or up to 1,000 sessions of this client key (32 bytes), and frees their
     * locks. Completes with the number of ended sessions.
     */
    public CompletableFuture<Integer> endSessions(Bytes sessionOrKey, Duration timeout) {
        return endSessions(sessionOrKey, 0, client.deadline(timeout));
    }

    /** If the group no longer accepts {@code index}, it returns a newer one, and the request is repeated with that. */
    private CompletableFuture<Integer> endSessions(Bytes sessionOrKey, long index, long by) {
        return client.ask(0, by, id -> Messages.end(client, id, index, sessionOrKey, client.timeoutMillis(by)))
                .thenCompose(answer -> {
                    Answer.QueryAnswer done = (Answer.QueryAnswer) answer;
                    done.failure().orThrow();
                    try {
                        ByteReader in = new ByteReader(done.bytes());
                        int ended = in.u32();
                        long newer = in.u64();
                        return newer == 0
                                ? CompletableFuture.completedFuture(ended)
                                : endSessions(sessionOrKey, newer, by);
                    } catch (MalformedException e) {
                        throw new ClientException(ErrorCode.INTERNAL, String.valueOf(e.getMessage()));
                    }
                });
    }

    private CompletableFuture<Answer.AdminAnswer> ask(int asked, int operation, int node, Duration timeout) {
        IdempotentRequests.FrameFactory question = id -> Messages.admin(client.setup.group(), id, operation, node);
        return client.ask(asked, client.deadline(timeout), question).thenApply(answer -> {
            Answer.AdminAnswer done = (Answer.AdminAnswer) answer;
            done.failure().orThrow();
            return done;
        });
    }
}
