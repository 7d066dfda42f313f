package io.concordat.engine.internal.apply;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.UnansweredQuery;
import io.concordat.engine.internal.execution.usage.CallBooking;
import io.concordat.engine.internal.execution.usage.TimedCall;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.order.intake.ClientFrames;
import io.concordat.engine.internal.order.intake.PendingReads.Read;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Frame;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The checks and replies of queries, which are the same with and without readers. Confined to the applying loop. */
final class QueryRules {
    private final ClientFrames frames;
    final StateStanding standing;
    private final Clock clock;
    private final int mostBytes;
    private final Runnable asked;
    private final CallBooking booking;
    private final SlowQueries slowQueries = new SlowQueries();
    private final HeldAnswers held;

    /** What the machine has made of a query: its bytes, or else a refusal. */
    private record Result(Bytes bytes, ClientFrames.@Nullable Refusal refusal) {
        Result(ErrorCode code, String why) {
            this(Bytes.EMPTY, new ClientFrames.Refusal(code, why));
        }
    }

    /** {@code asked} runs for each query that is due. */
    QueryRules(ReplicaEpoch epoch, StateStanding standing, Runnable asked, CallBooking booking) {
        this.frames = epoch.frames();
        this.standing = standing;
        this.clock = epoch.clock();
        this.mostBytes = epoch.mostReplyBytes();
        this.asked = asked;
        this.booking = booking;
        this.held = new HeldAnswers(frames, this::send);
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
        Result result = ask(() -> machine.query(query.from().clientKey(), query.query()));
        long took = clock.monotonicNanos() - began;
        query.took(took);
        if (result.refusal == null) {
            held.add(query, machine.appliedIndex(), result.bytes, took);
        } else {
            send(query, query.refusal(frames, result.refusal), took);
            held.waited(took);
        }
    }

    void sendHeld() {
        held.send();
    }

    void book(TimedCall ofReader) {
        booking.bookOfReader(ofReader);
    }

    /** {@code machine} throws as {@link GroupMachine#query} does. */
    Frame replyTo(Read query, long index, Supplier<Bytes> machine) {
        Result result = ask(machine);
        return result.refusal == null
                ? query.reply(frames, index, result.bytes)
                : query.refusal(frames, result.refusal);
    }

    private Result ask(Supplier<Bytes> machine) {
        try {
            Bytes answer = machine.get();
            return answer.length() <= mostBytes
                    ? new Result(answer, null)
                    : new Result(
                            ErrorCode.REPLY_DROPPED, BundleResult.tooLarge("the answer", answer.length(), mostBytes));
        } catch (CancellationException e) {
            throw e;
        } catch (IllegalStateException e) {
            return new Result(UnansweredQuery.codeOf(e), String.valueOf(e.getMessage()));
        }
    }

    void send(Read query, Frame reply, long tookNanos) {
        sent(query, query.answer(reply), tookNanos);
    }

    private void send(List<HeldAnswers.Held> answered, Frame reply) {
        answered.forEach(each -> each.query().drop());
        boolean hadRoom = ClientFrames.sendIfRoom(answered.get(0).query().from(), reply);
        answered.forEach(each -> sent(each.query(), hadRoom, each.tookNanos()));
    }

    private void sent(Read query, boolean hadRoom, long tookNanos) {
        if (hadRoom) {
            slowQueries.took(query, tookNanos);
        } else {
            query.from().send(query.refusal(frames, ClientFrames.NO_ROOM_FOR_ANSWER));
        }
    }

    void refuse(Read query, ErrorCode code, String why) {
        query.answer(query.refusal(frames, new ClientFrames.Refusal(code, why)));
    }
}
