package io.concordat.client.internal.routing;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.transport.Frame;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Where the requests of one epoch go, and which answers count. Each protocol has its own rule. Confined to the client's
 * loop.
 */
public interface Routing {
    /** The connection for a request to the group, or null while it is being dialled. */
    @Nullable
    GroupConnection connection();

    /** Dials what idle sessions need to receive their events. */
    void keepConnected();

    /** Returns whether the sessions must identify themselves on the new connection to {@code node}. */
    boolean opened(int node);

    /** The connection to {@code node} has ended. It is dialled again within about {@code longestPause}. */
    void lost(int node, long longestPause);

    /** {@code node} has sent events of sessions in this epoch. */
    void sentEvents(int node);

    /** A linearizable read. */
    Frame query(long id, Bytes query, int timeoutMillis);

    /** Whether {@code answer} belongs to {@code UnorderedReads}, which has a stricter rule than {@link #received}. */
    boolean isUnordered(Answer answer);

    /**
     * Takes a voter's answer of this epoch, and passes what counts from now on to {@code accept}.
     *
     * @param awaited whether an answer is worth keeping until other voters confirm it
     */
    void received(
            GroupConnection from, Answer answer, Predicate<Answer> awaited, BiConsumer<GroupConnection, Answer> accept);

    /** Whether the voters can prove a reply until it is acknowledged. */
    boolean givesReceipts();

    /**
     * Whether results and events come in order from the node that gets the commands. If not, they also come from voters
     * that get none, so a session must identify itself to them.
     */
    boolean onlyLeaderAnswers();

    /** Whether no command of a bundle with this answer was or will be executed, so its numbers may be used again. */
    boolean provesNothingHappened(Answer.Failure failure);

    /** Whether a success shows where to send the next request. {@code newest}: it answers the newest request. */
    boolean showsWhoServes(boolean newest);

    /** The epoch has ended, and the sessions send their bundles again. */
    void stop();
}
