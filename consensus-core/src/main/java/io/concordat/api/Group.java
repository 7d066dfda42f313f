package io.concordat.api;

import io.concordat.bytes.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A replicated state machine, as its users see it. Thread-safe. Callbacks of the futures may block. */
public interface Group {
    String name();

    /**
     * Replicates a command and executes it exactly once. Finds the leader by itself. Completes within the timeout of
     * the node or client, by default 10 seconds. It never blocks: an overloaded group refuses with {@code BUSY}.
     *
     * <p>The commands of one thread are executed in the order of submission, even if they continue in a new session.
     * Cancelling the future drops a command that has not been sent yet.
     */
    CompletableFuture<Outcome> submit(Bytes command);

    default CompletableFuture<Outcome> submit(byte[] command) {
        return submit(Bytes.copyOf(command));
    }

    /**
     * Executes a sequence of any length in order, at the rate of the group and in bounded memory. Blocks until its end,
     * and takes each command only when there is room for it. The timeout limits the time without any reply.
     *
     * <p>After a command without a reply, no further one is sent, but those that were already sent may be executed. An
     * exception of the iterator is thrown once the commands before it have ended, and one of {@code outcomes} at once.
     *
     * @param outcomes gets the outcome of each command that was taken, in order, on the calling thread
     * @return the number of commands
     * @throws OutcomeException for the first command without a reply, once all that were taken have ended
     * @throws java.util.concurrent.CancellationException if the thread is interrupted, likewise. It stays interrupted
     */
    default long submitAll(Iterable<Bytes> commands, Consumer<Outcome> outcomes) {
        throw new UnsupportedOperationException("this view of the group " + name() + " takes no sequence; use submit");
    }

    /**
     * The same group and session, with another timeout for each call. It covers connecting, opening a session and all
     * retries. With zero or less, a call ends at once.
     */
    Group within(Duration timeout);

    /**
     * The same group with a further session, whose commands neither wait behind those of this one nor keep an order
     * with them. Keep the result: its session is renewed until the client closes. A view without a shared session
     * returns itself.
     */
    default Group withOwnSession(Duration timeToLive) {
        return this;
    }

    /**
     * The same group, with queries answered by {@code node}, which stay linearizable. With 0 the leader answers, or the
     * program's own member if that is a learner, or a Raft follower that is up to date and no slower. The group answers
     * instead if {@code node} is down or refuses, has not begun the query after half of the call's time, or has been
     * silent or unready for half of the remaining time. Otherwise a long query stays there.
     *
     * <p>A learner serves as a read replica, under both protocols. It also feeds {@link #listen}, and answers a remote
     * client's {@link #queryStale}. Under PBFT the caller trusts that one
     * learner, while naming a voter has no effect.
     *
     * @throws IllegalArgumentException if there is no such member. The client first asks the cluster, which blocks
     */
    Group readingAt(int node);

    /**
     * Calls {@code receiver} with the events that the state machine emits to the session of this group's commands: each
     * once, in order, until the result is closed. {@code lost} runs when that session has expired or was ended by an
     * administrator. The next command opens a new one.
     */
    default AutoCloseable onEvent(Consumer<Bytes> receiver, Runnable lost) {
        throw new UnsupportedOperationException("this view of the group " + name() + " receives no events");
    }

    /**
     * Calls {@code listener} with every batch of changes after {@code afterIndex}: in order, each once, one call at a
     * time. It continues by itself after restarts of members and changes of the leader or the members. A majority
     * vouches for each change under Raft, and f+1 members do under PBFT.
     * The key needs the right to read the whole group.
     *
     * <p>The members keep only their newest changes ({@code changes.kept-bytes}). A listener that needs older ones gets
     * {@link Changes.Listener#gap}. Returns at once; {@link Subscription#ended} tells when and why it has ended.
     *
     * @param afterIndex the last index that the caller has processed; 0 for all from the beginning. An index from
     *     before a restore gives a gap. One that the group has never reached ends the subscription after some seconds
     */
    default Subscription listen(long afterIndex, Changes.Listener listener) {
        throw new UnsupportedOperationException("this view of the group " + name() + " receives no changes");
    }

    /** Reads linearizably. */
    CompletableFuture<Outcome> query(Bytes query);

    default CompletableFuture<Outcome> query(byte[] query) {
        return query(Bytes.copyOf(query));
    }

    /**
     * Reads the state of the program's own member, without a quorum. It sends no message if the member has reached
     * {@code position}. The answer may be stale by any amount, but it comes from the state after a whole batch at that
     * position or later. If the member is idle, the query runs on the caller's thread before this returns. No timeout
     * ends it then, but an interrupt of that thread reaches it.
     *
     * <p>It is refused with {@code NOT_READY} if the member does not reach the position within the timeout, has
     * stopped or was removed, or has found that its state differs from that of others.
     *
     * @param position a {@link #position} of this group from any process, or the index of a change; 0 for any state
     * @throws UnsupportedOperationException in a remote client, which has no member. With {@link #readingAt}, it asks
     *     that learner instead, and reads linearizably if the learner cannot answer
     */
    default CompletableFuture<Outcome> queryStale(Bytes query, long position) {
        throw new UnsupportedOperationException("this view of the group " + name()
                + " has no member of its own; use query, or get the group from Node.group");
    }

    /**
     * A position in the group's log that covers every reply to {@link #submit} and {@link #query} that this client has
     * received; 0 before the first. With it, {@link #queryStale} sees those commands at any member. It never
     * decreases, and costs no message.
     */
    default long position() {
        throw new UnsupportedOperationException("this view of the group " + name() + " has no position");
    }
}
