package io.concordat.engine.internal.apply;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.context.StateStanding;
import io.concordat.engine.internal.context.Trust.Use;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.intake.PendingReads;
import io.concordat.engine.internal.readers.QueryJob;
import io.concordat.engine.internal.usage.CallBooking;
import io.concordat.engine.internal.usage.TimedCall;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers queries that are not ordered in the log. They wait here for their index. Confined to the applying loop. */
final class QueryAnswers implements ReaderQueries.Rules {
    private final ClientFrames frames;
    private final StateStanding standing;
    private final Clock clock;
    private final int mostBytes;
    private final Runnable asked;
    private final CallBooking booking;
    private final @Nullable ReaderQueries readers;
    private final SlowQueries slowQueries = new SlowQueries();
    private final TreeMap<Long, List<PendingReads.Read>> waiting = new TreeMap<>();

    /** {@code asked} runs for each query that is due. {@code readers} gives null for a machine that has none. */
    QueryAnswers(
            ReplicaContext context,
            Runnable asked,
            CallBooking booking,
            Function<ReaderQueries.Rules, @Nullable ReaderQueries> readers) {
        this.frames = context.frames();
        this.standing = context.parts().standing;
        this.clock = context.clock();
        this.mostBytes = context.mostReplyBytes();
        this.asked = asked;
        this.booking = booking;
        this.readers = readers.apply(this);
    }

    /** Answers from the state at {@code index} or later. */
    void answerAt(long index, List<PendingReads.Read> queries, GroupMachine machine) {
        if (machine.appliedIndex() >= index) {
            answer(queries, machine);
        } else {
            waiting.computeIfAbsent(index, i -> new ArrayList<>()).addAll(queries);
        }
    }

    /** The state has advanced. */
    void reached(GroupMachine machine) {
        while (!waiting.isEmpty() && waiting.firstKey() <= machine.appliedIndex()) {
            answer(waiting.pollFirstEntry().getValue(), machine);
        }
    }

    /** The thread that executes a batch also answers the queries that wait for it. */
    boolean waitingAreFast(GroupMachine machine, int most) {
        int count = 0;
        for (List<PendingReads.Read> queries : waiting.values()) {
            count += queries.size();
            if (count > most || !areFast(queries, machine)) {
                return false;
            }
        }
        return true;
    }

    static boolean areFast(List<PendingReads.Read> queries, GroupMachine machine) {
        return queries.stream().allMatch(query -> machine.isFast(query.query()));
    }

    /** The epoch has ended. */
    void refuse(List<PendingReads.Read> queries) {
        queries.forEach(query -> query.answer(noAnswer(query, ErrorCode.NOT_LEADER, "the configuration is changing")));
    }

    void refuseWaiting() {
        waiting.values().forEach(this::refuse);
        waiting.clear();
        if (readers != null) {
            readers.refuseAll("the configuration is changing");
        }
    }

    void stateReplaced() {
        if (readers != null) {
            readers.refuseAll("the state of this member is being replaced");
        }
    }

    private void answer(List<PendingReads.Read> queries, GroupMachine machine) {
        for (PendingReads.Read query : queries) {
            if (readers != null && readers.has(query)) {
                query.drop();
            } else if (admits(query, machine)) {
                if (readers == null || machine.isFast(query.query())) {
                    answerHere(query, machine);
                } else {
                    readers.add(query);
                }
            }
        }
        if (readers != null) {
            readers.submit();
        }
    }

    @Override
    public boolean admits(PendingReads.Read query, GroupMachine machine) {
        asked.run();
        if (standing.needsRepair()) {
            query.answer(
                    noAnswer(query, ErrorCode.NOT_LEADER, "the state of this member differs from that of a quorum"));
            return false;
        }
        standing.require(Use.ANSWER);
        String forbidden = machine.refusalOfQuery(query.from().clientKey(), query.query());
        if (forbidden != null) {
            query.answer(noAnswer(query, ErrorCode.WRONG_IDENTITY, forbidden));
            return false;
        }
        if (slowQueries.isRepeated(query)) {
            query.answer(noAnswer(query, ErrorCode.REPLY_DROPPED, "this query was answered before"));
            return false;
        }
        return !query.refuseIfLate(frames, clock.monotonicNanos());
    }

    @Override
    public void answerHere(PendingReads.Read query, GroupMachine machine) {
        long began = clock.monotonicNanos();
        reply(
                query,
                machine.appliedIndex(),
                () -> machine.query(query.from().clientKey(), query.query()),
                () -> clock.monotonicNanos() - began);
    }

    @Override
    public void book(TimedCall ofReader) {
        booking.bookOfReader(ofReader);
    }

    @Override
    public void reply(PendingReads.Read query, long index, Supplier<Bytes> machine, LongSupplier nanos) {
        Frame reply;
        try {
            Bytes answer = machine.get();
            reply = answer.length() <= mostBytes
                    ? frames.answer(query.id(), index, answer)
                    : noAnswer(
                            query,
                            ErrorCode.REPLY_DROPPED,
                            BundleResult.tooLarge("the answer", answer.length(), mostBytes));
        } catch (CancellationException e) {
            throw e;
        } catch (IllegalStateException e) {
            reply = noAnswer(query, ErrorCode.INTERNAL, String.valueOf(e.getMessage()));
        }
        long took = nanos.getAsLong();
        // Nobody waits behind a reader's long query, so it must not shrink the room for other clients.
        if (readers == null || took < QueryJob.LONG_NANOS) {
            query.took(took);
        }
        if (query.answer(reply)) {
            slowQueries.took(query, took);
        } else {
            query.from().send(frames.noAnswer(query.id(), ClientFrames.NO_ROOM_FOR_ANSWER));
        }
    }

    private Frame noAnswer(PendingReads.Read query, ErrorCode code, String why) {
        return frames.noAnswer(query.id(), new ClientFrames.Refusal(code, why));
    }
}
