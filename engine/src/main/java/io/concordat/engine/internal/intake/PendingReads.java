package io.concordat.engine.internal.intake;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.intake.Backpressure.ClientShare;
import io.concordat.engine.internal.intake.PendingBundles.Arrival;
import io.concordat.error.ErrorCode;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Queries that wait for the protocol to name the index at which they may be answered (Raft thesis, section 6.4). All
 * queries that wait when a round begins share it. Confined to the loop.
 */
public final class PendingReads {
    /** Open at a time; more would only make each round smaller. */
    private static final int ROUNDS = 2;

    private final ClientFrames frames;
    private final Backpressure backpressure;
    private final TreeMap<Long, List<Read>> rounds = new TreeMap<>();
    private List<Read> queue = new ArrayList<>();
    private long lastRound;

    /** One query; {@code share} holds its bytes and its slot. */
    public record Read(ClientConnection from, long id, Bytes query, long deadline, ClientShare share) {
        boolean expired(long now) {
            return Arrival.isOver(deadline, now);
        }

        /** Sends the reply and returns what admission took from the client's share. Any thread. */
        public void answer(Frame reply) {
            share.reads.giveBack(1);
            share.pending.giveBack(query.length());
            from.send(reply);
        }
    }

    public PendingReads(ClientFrames frames, Backpressure backpressure) {
        this.frames = frames;
        this.backpressure = backpressure;
    }

    public void add(Read query) {
        queue.add(query);
    }

    /**
     * Begins a round for all waiting queries and returns its number; null when none waits or enough rounds are open.
     * Queries that waited too long are refused.
     */
    public @Nullable Long nextRound(long now) {
        if (queue.isEmpty() || rounds.size() >= ROUNDS) {
            return null;
        }
        expire(now);
        if (queue.isEmpty()) {
            return null;
        }
        lastRound++;
        rounds.put(lastRound, queue);
        queue = new ArrayList<>();
        return lastRound;
    }

    private void expire(long now) {
        List<Read> late = queue.stream().filter(query -> query.expired(now)).toList();
        if (!late.isEmpty()) {
            queue.removeIf(query -> query.expired(now));
            answer(late, backpressure.late(late.size()));
        }
    }

    /** The queries of a confirmed round; empty when it was refused before. */
    public List<Read> serve(long round) {
        List<Read> queries = rounds.remove(round);
        return queries == null ? List.of() : queries;
    }

    public void refuse(long round, int leader) {
        answer(serve(round), new ClientFrames.Refusal(ErrorCode.NOT_LEADER, "", leader, true));
    }

    public void refuseAll(ClientFrames.Refusal why) {
        List<Read> all = new ArrayList<>(queue);
        rounds.values().forEach(all::addAll);
        queue.clear();
        rounds.clear();
        answer(all, why);
    }

    private void answer(List<Read> queries, ClientFrames.Refusal why) {
        for (Read query : queries) {
            query.answer(frames.noAnswer(query.id(), why));
        }
    }
}
