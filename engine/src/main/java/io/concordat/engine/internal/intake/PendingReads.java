package io.concordat.engine.internal.intake;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.intake.Backpressure.ClientShare;
import io.concordat.engine.internal.intake.PendingBundles.Arrival;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Queries that wait for the protocol to name the index at which they may be answered (Raft thesis, section 6.4). All
 * queries that wait when a round begins share it, and so do the questions of members for that index.
 * Confined to the loop.
 */
public final class PendingReads {
    /** Open at a time; more would only make each round smaller. */
    private static final int ROUNDS = 2;
    /** If the protocol merges them. Further queries wait here, where they can expire. */
    private static final int MERGED_ROUNDS = 64;

    /** If the leader is distant. A query that is held back would wait longer than if the client had sent it there. */
    private static final int DISTANT_ROUNDS = 1_024;

    private static final long DISTANT_NANOS = 5_000_000;

    private final Clock clock;
    private final ClientFrames frames;
    private final Backpressure backpressure;
    private final TreeMap<Long, Round> rounds = new TreeMap<>();
    private List<Read> queue = new ArrayList<>();

    /** By member. Each has one question at most, because the answer to its newest one serves the others too. */
    private final TreeMap<Integer, LongConsumer> questions = new TreeMap<>();

    private long lastRound;
    private long lastRoundNanos = DISTANT_NANOS;

    /** How the protocol confirms rounds, which decides how many may be open. */
    public enum Confirmation {
        /** Each with its own messages to several members. */
        SEPARATE,
        /** All with the same messages, as a Raft leader does. A query that is held back would only miss those. */
        MERGED,
        /** Each with one question to the leader. */
        BY_LEADER
    }

    private record Round(List<Read> queries, List<LongConsumer> questions, long beganAt) {}

    /** One query; {@code share} holds its bytes and its slot. */
    public record Read(ClientConnection from, long id, Bytes query, long deadline, ClientShare share) {
        boolean expired(long now) {
            return Arrival.isOver(deadline, now);
        }

        /** Returns whether the query has waited too long, and is answered now. */
        public boolean refuseIfLate(ClientFrames frames, long now) {
            if (expired(now)) {
                answer(frames.noAnswer(id, share.whole.late(1)));
            }
            return expired(now);
        }

        /** The state machine has needed so long for it. On the applying loop. */
        public void took(long nanos) {
            share.whole.queried(nanos);
        }

        /** Sends the reply and returns what admission took from the client's share. Any thread. */
        public void answer(Frame reply) {
            share.reads.giveBack(1);
            share.pending.giveBack(query.length());
            from.send(reply);
        }
    }

    public PendingReads(ClientFrames frames, Backpressure backpressure, Clock clock) {
        this.clock = clock;
        this.frames = frames;
        this.backpressure = backpressure;
    }

    public void add(Read query) {
        queue.add(query);
    }

    /** {@code answer} gets the index, unless the round is refused. */
    public void addQuestion(int member, LongConsumer answer) {
        questions.put(member, answer);
    }

    private boolean noneWaits() {
        return queue.isEmpty() && questions.isEmpty();
    }

    /**
     * Begins a round for all waiting queries and returns its number; null when none waits or enough rounds are open.
     * Queries that waited too long are refused.
     */
    public @Nullable Long nextRound(long now, Confirmation how) {
        if (noneWaits() || rounds.size() >= mostRounds(how)) {
            return null;
        }
        expire(now);
        if (noneWaits()) {
            return null;
        }
        lastRound++;
        rounds.put(
                lastRound,
                new Round(
                        queue,
                        questions.isEmpty() ? List.of() : List.copyOf(questions.values()),
                        clock.monotonicNanos()));
        questions.clear();
        queue = new ArrayList<>();
        return lastRound;
    }

    private int mostRounds(Confirmation how) {
        return switch (how) {
            case SEPARATE -> ROUNDS;
            case MERGED -> MERGED_ROUNDS;
            case BY_LEADER -> lastRoundNanos < DISTANT_NANOS ? ROUNDS : DISTANT_ROUNDS;
        };
    }

    private void expire(long now) {
        List<Read> late = queue.stream().filter(query -> query.expired(now)).toList();
        if (!late.isEmpty()) {
            queue.removeIf(query -> query.expired(now));
            answer(late, backpressure.late(late.size()));
        }
    }

    /** Answers the questions of a confirmed round, and returns its queries; none when it was refused before. */
    public List<Read> serve(long round, long index) {
        Round served = end(round);
        served.questions().forEach(question -> question.accept(index));
        return served.queries();
    }

    private Round end(long round) {
        Round ended = rounds.remove(round);
        if (ended == null) {
            return new Round(List.of(), List.of(), 0);
        }
        lastRoundNanos = clock.monotonicNanos() - ended.beganAt();
        return ended;
    }

    public void refuse(long round, int leader) {
        answer(end(round).queries(), new ClientFrames.Refusal(ErrorCode.NOT_LEADER, "", leader, true));
    }

    public void refuseAll(ClientFrames.Refusal why) {
        List<Read> all = new ArrayList<>(queue);
        rounds.values().forEach(round -> all.addAll(round.queries()));
        questions.clear();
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
