package io.concordat.engine.internal.order.intake;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.order.intake.Backpressure.ClientShare;
import io.concordat.error.ErrorCode;
import io.concordat.pacing.internal.Overlap;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.internal.WakeUp;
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
    /** One is answered while the other travels. {@link Overlap} decides on further ones. */
    private static final int LEAST_ROUNDS = 2;
    /** Further queries wait here, where they can expire. */
    private static final int MOST_ROUNDS = Overlap.MOST_ROUNDS;

    private final Clock clock;
    private final WakeUp wakeUp;
    private final ClientFrames frames;
    private final Backpressure backpressure;
    private final TreeMap<Long, Round> rounds = new TreeMap<>();
    private List<Read> queue = new ArrayList<>();

    /** By member. Each has one question at most, because the answer to its newest one serves the others too. */
    private final TreeMap<Integer, LongConsumer> questions = new TreeMap<>();

    private long lastRound;
    private Overlap overlap = Overlap.ofReads();
    /** In the open rounds. */
    private long queriesInFlight;

    private record Round(List<Read> queries, List<LongConsumer> questions, long beganAt) {}

    /**
     * One query, which holds a part of its caller's share until it is answered or dropped. It must begin before its
     * {@code deadline}, and a reader gives it up at {@code endsAt}. An ordered query has a {@code session} in place of
     * an {@code id}.
     */
    public record Read(QueryCaller caller, long id, Bytes session, Bytes query, long deadline, long endsAt) {
        public ClientConnection from() {
            return caller.connection;
        }

        public boolean isOrdered() {
            return session.length() > 0;
        }

        /** For an ordered query, which outlives its bundle. If there is no room, refuses it and returns false. */
        public boolean takeShare(ClientFrames frames) {
            ClientShare share = caller.share;
            if (share.pending.left() < 0 || !share.reads.take(1)) {
                from().send(refusal(frames, share.whole.busy("too many reads are waiting")));
                return false;
            }
            // These bytes may exceed the share, because the bundle is about to give as many back.
            share.pending.add(query.length());
            return true;
        }

        public boolean sharesFrameWith(Read other) {
            return caller.sharesFrames && caller.equals(other.caller) && !isOrdered() && !other.isOrdered();
        }

        public Frame reply(ClientFrames frames, long index, Bytes answer) {
            return isOrdered() ? frames.answer(session, index, answer) : frames.answer(id, index, answer);
        }

        public Frame refusal(ClientFrames frames, ClientFrames.Refusal why) {
            return isOrdered() ? frames.noAnswer(session, why) : frames.noAnswer(id, why);
        }

        public boolean expired(long now) {
            return RequestDeadlines.isOver(deadline, now);
        }

        public void refuseAsLate(ClientFrames frames) {
            answer(refusal(frames, caller.share.whole.late(1)));
        }

        /** The machine is about to get it, or it has ended. Any thread. */
        public void stopsWaiting() {
            if (!caller.notBegun.isEmpty()) {
                caller.notBegun.remove(id);
            }
        }

        /** It has held up the applying loop for so long. On that loop. */
        public void took(long nanos) {
            caller.share.whole.queried(nanos);
        }

        /** Frees the client's share, and returns whether the reply had room and was sent. Any thread. */
        public boolean answer(Frame reply) {
            drop();
            return ClientFrames.sendIfRoom(from(), reply);
        }

        /** Frees the client's share without a reply. */
        public void drop() {
            stopsWaiting();
            caller.share.reads.giveBack(1);
            caller.share.pending.giveBack(query.length());
        }
    }

    public PendingReads(ClientFrames frames, Backpressure backpressure, Clock clock, WakeUp wakeUp) {
        this.clock = clock;
        this.wakeUp = wakeUp;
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
     *
     * @param asksOthers whether each round costs messages of its own. If not, holding queries back saves nothing
     */
    public @Nullable Long nextRound(boolean asksOthers) {
        if (noneWaits() || rounds.size() >= MOST_ROUNDS) {
            return null;
        }
        long now = clock.monotonicNanos();
        long due = asksOthers && rounds.size() >= LEAST_ROUNDS ? overlap.nextAt(now, rounds.size()) : now;
        if (now < due) {
            wakeUp.by(due);
            return null;
        }
        expire(now);
        if (noneWaits()) {
            return null;
        }
        lastRound++;
        rounds.put(lastRound, new Round(queue, questions.isEmpty() ? List.of() : List.copyOf(questions.values()), now));
        queriesInFlight += queue.size();
        overlap.beginGap(now);
        questions.clear();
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

    /** Answers the questions of a confirmed round, and returns its queries; none when it was refused before. */
    public List<Read> serve(long round, long index) {
        Round served = end(round);
        if (served == null) {
            return List.of();
        }
        long now = clock.monotonicNanos();
        overlap.answered(
                now, now - served.beganAt(), queriesInFlight + served.queries().size());
        served.questions().forEach(question -> question.accept(index));
        return served.queries();
    }

    private @Nullable Round end(long round) {
        Round ended = rounds.remove(round);
        queriesInFlight -= ended == null ? 0 : ended.queries().size();
        return ended;
    }

    public void refuse(long round, int leader) {
        Round refused = end(round);
        if (refused != null) {
            answer(refused.queries(), new ClientFrames.Refusal(ErrorCode.NOT_LEADER, "", leader, true));
        }
    }

    /** The way to another leader may be longer, which would pass for a queue. */
    public void leaderChanged() {
        overlap = Overlap.ofReads();
    }

    public void refuseAll(ClientFrames.Refusal why) {
        List<Read> all = new ArrayList<>(queue);
        rounds.values().forEach(round -> all.addAll(round.queries()));
        questions.clear();
        queue.clear();
        rounds.clear();
        queriesInFlight = 0;
        answer(all, why);
    }

    private void answer(List<Read> queries, ClientFrames.Refusal why) {
        for (Read query : queries) {
            query.answer(frames.noAnswer(query.id(), why));
        }
    }
}
