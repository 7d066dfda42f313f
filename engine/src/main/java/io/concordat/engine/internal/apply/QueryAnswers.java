package io.concordat.engine.internal.apply;

import io.concordat.api.internal.AttemptRequest;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.order.intake.OrderedQuery;
import io.concordat.engine.internal.order.intake.PendingReads;
import io.concordat.engine.internal.order.intake.Routes;
import io.concordat.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a query is answered, and whether by a reader or by the executing instance. Queries that are not ordered
 * in the log wait here for their index. Confined to the applying loop.
 */
final class QueryAnswers {
    private static final String CHANGING = "the configuration is changing";

    private final QueryRules rules;
    private final @Nullable ReaderQueries readers;
    private final TreeMap<Long, List<PendingReads.Read>> waiting = new TreeMap<>();

    QueryAnswers(QueryRules rules, @Nullable ReaderQueries readers) {
        this.rules = rules;
        this.readers = readers;
    }

    /** Takes an ordered query directly after its batch. Returns whether the executing instance must answer it. */
    boolean ordered(Bundle query, Routes.@Nullable Route route, GroupMachine machine) {
        if (route == null || readers == null || needsNoReader(query.payload(), machine)) {
            return route != null;
        }
        OrderedQuery awaited = route.query();
        return awaited != null && !readers.takeOrdered(query, awaited);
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
        if (readers != null) {
            readers.limitPinnedHeap();
        }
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

    private static boolean needsNoReader(Bytes query, GroupMachine machine) {
        // Only the executing instance can note what an attempt reads, and know that nothing has changed since.
        return OutboxRequest.isMarked(query) || AttemptRequest.isMarked(query) || machine.isFast(query);
    }

    static boolean areFast(List<PendingReads.Read> queries, GroupMachine machine) {
        return queries.stream().allMatch(query -> machine.isFast(query.query()));
    }

    /** The epoch has ended. */
    void refuse(List<PendingReads.Read> queries) {
        queries.forEach(query -> rules.refuse(query, ErrorCode.NOT_LEADER, CHANGING));
    }

    void refuseWaiting() {
        waiting.values().forEach(this::refuse);
        waiting.clear();
        if (readers != null) {
            // With this code, a client that has named this member asks it again.
            readers.refuseAll(ErrorCode.LEADERSHIP_LOST, CHANGING);
        }
    }

    void stateReplaced() {
        if (readers != null) {
            readers.refuseAll(ErrorCode.NOT_LEADER, "the state of this member is being replaced");
        }
    }

    private void answer(List<PendingReads.Read> queries, GroupMachine machine) {
        for (PendingReads.Read query : queries) {
            if (readers != null && readers.skips(query)) {
                query.drop();
            } else if (rules.admits(query, machine)) {
                if (readers == null || needsNoReader(query.query(), machine)) {
                    rules.answerHere(query, machine);
                } else {
                    readers.add(query);
                }
            }
        }
        rules.sendHeld();
        if (readers != null) {
            readers.submit();
        }
    }
}
