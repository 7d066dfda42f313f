package io.concordat.engine.internal.order.intake;

import io.concordat.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Deficit round robin (Shreedhar and Varghese 1995): flows take turns by bytes, not by pieces. A flow with any credit
 * takes a whole piece, and sits out the rounds that repay its debt.
 *
 * <p>A round of large pieces is long. So, as in fq_codel (RFC 8290), small pieces may <em>overtake</em> it. That only
 * advances what the round would give: they are charged like all others, and a flow may owe no more for them than
 * others have owed for one piece.
 */
final class DeficitRoundRobin<L extends DeficitRoundRobin.Flow> {
    /** What a flow may take before others have their turn, and the most that counts as small. */
    static final int QUANTUM = 32 << 10;

    /** So many times more than the round may overtake it. A stream of new flows would otherwise starve the old ones. */
    private static final int LEAD = 8;

    private final Supplier<L> create;
    private final Map<Bytes, L> flows = new LinkedHashMap<>();
    /** An empty flow stays until it has repaid its debt. */
    private final Deque<L> round = new ArrayDeque<>();

    private final Queue<L> hurried =
            new PriorityQueue<>(Comparator.<L>comparingLong(flow -> flow.due).thenComparingLong(flow -> flow.arrival));
    /** The bytes that hurried flows have taken in all. */
    private long clock;

    private long arrivals;
    private long overtaken;
    private long deepestDebt;

    /** What may have a turn. */
    abstract static class Flow {
        Bytes id = Bytes.EMPTY;
        boolean hurried;
        boolean inRound;
        /** When its piece would be through if all hurried flows had equal parts, so that the smallest is the first. */
        long due;

        long arrival;
        long credit = QUANTUM;

        abstract boolean isEmpty();

        /** The size of its next piece. Called only when it is not empty. */
        abstract long nextBytes();
    }

    DeficitRoundRobin(Supplier<L> create) {
        this.create = create;
    }

    /** All that wait or have waited lately. */
    Collection<L> flows() {
        return flows.values();
    }

    /** The flow of a client key or session. */
    L flow(Bytes id) {
        L known = flows.get(id);
        if (known != null) {
            return known;
        }
        L flow = create.get();
        flow.id = id.compact();
        flows.put(flow.id, flow);
        return flow;
    }

    /** {@code flow} has another piece. If it is {@code urgent}, the flow overtakes while its pieces are small. */
    void waits(L flow, long bytes, boolean urgent) {
        if (flow.hurried) {
            return;
        }
        if (urgent) {
            flow.hurried = true;
            flow.due = clock + bytes * (hurried.size() + 1);
            flow.arrival = ++arrivals;
            hurried.add(flow);
        } else {
            enterRound(flow);
        }
    }

    private void enterRound(L flow) {
        if (!flow.inRound) {
            flow.inRound = true;
            toEndOfRound(flow);
        }
    }

    private void toEndOfRound(L flow) {
        flow.credit = Math.min(QUANTUM, flow.credit + QUANTUM);
        round.addLast(flow);
    }

    /** The flow whose turn it is; null when none waits. */
    @Nullable
    L next() {
        while (!hurried.isEmpty() || !round.isEmpty()) {
            L flow = (isOvertaking() ? hurried : round).element();
            if (isOvertaking()) {
                if (flow.credit > -deepestDebt && hasPieceToHurry(flow)) {
                    return flow;
                }
                hurried.remove().hurried = false;
                enterRound(flow);
            } else if (!flow.isEmpty() && flow.credit > 0) {
                return flow;
            } else if (flow.credit < QUANTUM) {
                toEndOfRound(round.removeFirst());
            } else {
                round.removeFirst().inRound = false;
                if (!flow.hurried) {
                    flows.remove(flow.id);
                }
            }
        }
        return null;
    }

    private static boolean hasPieceToHurry(Flow flow) {
        return !flow.isEmpty() && flow.nextBytes() <= QUANTUM;
    }

    private boolean isOvertaking() {
        return !hurried.isEmpty() && (overtaken < LEAD * QUANTUM || round.isEmpty());
    }

    /** {@code flow}, whose turn it was, has taken a piece. */
    void took(L flow, long bytes) {
        flow.credit -= bytes;
        if (isOvertaking()) {
            overtaken = Math.min(LEAD * QUANTUM, overtaken + bytes);
            clock += bytes;
            hurried.remove().hurried = false;
            waits(flow, flow.isEmpty() ? 0 : flow.nextBytes(), hasPieceToHurry(flow));
        } else {
            overtaken = Math.max(0, overtaken - LEAD * bytes);
            deepestDebt = Math.max(deepestDebt, -flow.credit);
        }
    }

    void clear() {
        flows.clear();
        round.clear();
        hurried.clear();
        overtaken = 0;
        deepestDebt = 0;
    }
}
