package io.concordat.engine.internal.execution.apply;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.change.start.ReplicaEpoch;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.health.StateStanding;
import io.concordat.engine.internal.execution.health.Trust.Use;
import io.concordat.engine.internal.execution.usage.CallBooking;
import io.concordat.engine.internal.execution.usage.TimedCall;
import io.concordat.engine.internal.order.intake.ClientFrames;
import io.concordat.engine.internal.order.intake.PendingReads.Read;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;

/** The checks and replies of queries, which are the same with and without readers. Confined to the applying loop. */
final class QueryRules {
    /**
     * Replies leave together, so that they share a wake-up and a write to the socket. They wait for this time and one
     * more query, as they would if that query had arrived first.
     */
    private static final long MOST_HELD_NANOS = 500_000;

    private static final int MOST_HELD_BYTES = 64 << 10;

    private final ClientFrames frames;
    final StateStanding standing;
    private final Clock clock;
    private final int mostBytes;
    private final Runnable asked;
    private final CallBooking booking;
    private final SlowQueries slowQueries = new SlowQueries();
    private final List<Answered> held = new ArrayList<>();
    private long heldNanos;
    private long heldBytes;

    private record Answered(Read query, Frame reply, long tookNanos) {}

    /** {@code asked} runs for each query that is due. */
    QueryRules(ReplicaEpoch epoch, StateStanding standing, Runnable asked, CallBooking booking) {
        this.frames = epoch.frames();
        this.standing = standing;
        this.clock = epoch.clock();
        this.mostBytes = epoch.mostReplyBytes();
        this.asked = asked;
        this.booking = booking;
    }

    /** If not, the query has got its refusal. */
    boolean admits(Read query, GroupMachine machine) {
        asked.run();
        if (standing.needsRepair()) {
            refuse(query, ErrorCode.NOT_LEADER, "the state of this member differs from that of a quorum");
            return false;
        }
        standing.require(Use.ANSWER);
        String forbidden = machine.refusalOfQuery(query.from().clientKey(), query.query());
        if (forbidden != null) {
            refuse(query, ErrorCode.WRONG_IDENTITY, forbidden);
            return false;
        }
        if (slowQueries.isRepeated(query)) {
            refuse(query, ErrorCode.REPLY_DROPPED, "this query was answered before");
            return false;
        }
        if (query.expired(clock.monotonicNanos())) {
            query.refuseAsLate(frames);
            return false;
        }
        return true;
    }

    /**
     * Asks the executing instance. Commands wait meanwhile, so only this time limits the number of waiting reads. The
     * reply may wait for {@link #sendHeld}.
     */
    void answerHere(Read query, GroupMachine machine) {
        query.stopsWaiting();
        long began = clock.monotonicNanos();
        // A copy, because the machine may use its array again for the next query, which may be another client's.
        Frame reply = replyTo(
                query,
                machine.appliedIndex(),
                () -> Bytes.wrap(
                        machine.query(query.from().clientKey(), query.query()).toArray()));
        long took = clock.monotonicNanos() - began;
        query.took(took);
        held.add(new Answered(query, reply, took));
        heldNanos += took;
        heldBytes += reply.length();
        if (heldNanos >= MOST_HELD_NANOS || heldBytes >= MOST_HELD_BYTES) {
            sendHeld();
        }
    }

    void sendHeld() {
        held.forEach(each -> send(each.query, each.reply, each.tookNanos));
        held.clear();
        heldNanos = 0;
        heldBytes = 0;
    }

    void book(TimedCall ofReader) {
        booking.bookOfReader(ofReader);
    }

    /** {@code machine} throws as {@link GroupMachine#query} does. */
    Frame replyTo(Read query, long index, Supplier<Bytes> machine) {
        try {
            Bytes answer = machine.get();
            return answer.length() <= mostBytes
                    ? query.reply(frames, index, answer)
                    : noAnswer(
                            query,
                            ErrorCode.REPLY_DROPPED,
                            BundleResult.tooLarge("the answer", answer.length(), mostBytes));
        } catch (CancellationException e) {
            throw e;
        } catch (IllegalStateException e) {
            return noAnswer(query, ErrorCode.INTERNAL, String.valueOf(e.getMessage()));
        }
    }

    void send(Read query, Frame reply, long tookNanos) {
        if (query.answer(reply)) {
            slowQueries.took(query, tookNanos);
        } else {
            query.from().send(query.refusal(frames, ClientFrames.NO_ROOM_FOR_ANSWER));
        }
    }

    void refuse(Read query, ErrorCode code, String why) {
        query.answer(noAnswer(query, code, why));
    }

    private Frame noAnswer(Read query, ErrorCode code, String why) {
        return query.refusal(frames, new ClientFrames.Refusal(code, why));
    }
}
