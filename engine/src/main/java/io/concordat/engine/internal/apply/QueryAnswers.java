package io.concordat.engine.internal.apply;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.context.StateStanding;
import io.concordat.engine.internal.context.Trust.Use;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.intake.PendingReads;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;

/** Answers queries that are not ordered in the log. They wait here for their index. Confined to the applying loop. */
final class QueryAnswers {
    private final ClientFrames frames;
    private final StateStanding standing;
    private final Clock clock;
    private final int mostBytes;
    private final Runnable asked;
    private final SlowQueries slowQueries = new SlowQueries();
    private final TreeMap<Long, List<PendingReads.Read>> waiting = new TreeMap<>();

    /** {@code asked} runs for each query that is due. */
    QueryAnswers(ReplicaContext context, Runnable asked) {
        this.frames = context.frames();
        this.standing = context.parts().standing;
        this.clock = context.clock();
        this.mostBytes = context.mostReplyBytes();
        this.asked = asked;
    }

    /** Answers from the state at {@code index} or later. */
    void answerAt(long index, List<PendingReads.Read> queries, GroupMachine machine) {
        if (machine.appliedIndex() >= index) {
            queries.forEach(query -> answer(query, machine));
        } else {
            waiting.computeIfAbsent(index, i -> new ArrayList<>()).addAll(queries);
        }
    }

    /** The state has advanced. */
    void reached(GroupMachine machine) {
        while (!waiting.isEmpty() && waiting.firstKey() <= machine.appliedIndex()) {
            waiting.pollFirstEntry().getValue().forEach(query -> answer(query, machine));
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
    }

    private void answer(PendingReads.Read query, GroupMachine machine) {
        asked.run();
        if (standing.needsRepair()) {
            query.answer(
                    noAnswer(query, ErrorCode.NOT_LEADER, "the state of this member differs from that of a quorum"));
            return;
        }
        standing.require(Use.ANSWER);
        String forbidden = machine.refusalOfQuery(query.from().clientKey(), query.query());
        if (forbidden != null) {
            query.answer(noAnswer(query, ErrorCode.WRONG_IDENTITY, forbidden));
            return;
        }
        if (slowQueries.isRepeated(query)) {
            query.answer(noAnswer(query, ErrorCode.REPLY_DROPPED, "this query was answered before"));
            return;
        }
        long began = clock.monotonicNanos();
        if (query.refuseIfLate(frames, began)) {
            return;
        }
        Frame reply;
        try {
            Bytes answer = machine.query(query.from().clientKey(), query.query());
            reply = answer.length() <= mostBytes
                    ? frames.answer(query.id(), machine.appliedIndex(), answer)
                    : noAnswer(
                            query,
                            ErrorCode.REPLY_DROPPED,
                            BundleResult.tooLarge("the answer", answer.length(), mostBytes));
        } catch (CancellationException e) {
            throw e;
        } catch (IllegalStateException e) {
            reply = noAnswer(query, ErrorCode.INTERNAL, String.valueOf(e.getMessage()));
        }
        long took = clock.monotonicNanos() - began;
        query.took(took);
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
