package io.concordat.simulation.internal.invariants;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** What one group on busy machines must do to stay steady. Under Raft a term counts as a view. */
public final class ProgressInvariants {
    private static final double MOST_ORDERED = 1.2;
    private static final double LEAST_SERVED = 0.9;
    private static final int MOST_NEW_VIEWS = 3;

    /** The default checkpoint interval. A member that is no further behind has caught up. */
    private static final long USUAL_LAG = 64;

    private final Checks checks;

    // Only looked up: the order of a hash table cannot influence a run.
    private final Set<Command> distinct = new HashSet<>();
    private final Map<Repeat, Integer> newViews = new HashMap<>();
    private final Map<Integer, Long> aloneSince = new HashMap<>();

    private Map<Integer, Long> lags = Map.of();
    private long orderedIndex;
    private long orderedBytes;
    private long distinctBytes;

    private record Command(Bytes session, long number, long term) {}

    private record Repeat(int from, int to, long view, long connection) {}

    /** @param begun whether the member follows a leader in {@code view}, or is that leader */
    public record Standing(long view, boolean begun) {}

    public ProgressInvariants(Checks checks) {
        this.checks = checks;
    }

    /**
     * A member that waits for a later view, while most members work in an earlier one, is missing from all quorums.
     *
     * @param members the correct ones that run
     * @param excused the members that have lost state: they must not vote in the view of the others
     */
    public void stand(SortedMap<Integer, Standing> members, Set<Integer> excused, long now, long longest) {
        members.forEach((node, own) -> {
            long earlier = members.values().stream()
                    .filter(other -> other.begun && other.view < own.view)
                    .count();
            if (own.begun || excused.contains(node) || 2 * earlier <= members.size()) {
                aloneSince.remove(node);
                return;
            }
            long alone = now - aloneSince.computeIfAbsent(node, same -> now);
            checks.require(
                    alone < longest,
                    "no-member-alone",
                    () -> "node " + node + " has waited alone for view " + own.view + " for " + alone / 1_000_000
                            + " ms without faults: " + members);
        });
    }

    /** Nothing but slow CPUs has happened since the group entered view {@code before}, which has no slow primary. */
    public void keepsView(int node, long view, long before) {
        checks.require(
                view <= before,
                "slow-cpu-keeps-view",
                () -> "node " + node + " has left view " + before + " for " + view + ", although the only faults are"
                        + " slow CPUs, and the primary of that view is not slow and has not had its turn");
    }

    /**
     * A replica executes the entry at {@code index}. A client may bundle a command anew, so commands are counted.
     *
     * @param term the term under Raft, whose clients must send a new leader all that the old one has not answered;
     *     otherwise 0
     */
    public void ordered(long index, long term, List<Bundle> bundles) {
        if (index <= orderedIndex) {
            return;
        }
        orderedIndex = index;
        for (Bundle bundle : bundles) {
            if (bundle.kind() == Bundle.Kind.COMMANDS) {
                long bytesEach = bundle.payload().length() / Math.max(1, bundle.count());
                for (long number = bundle.firstNumber(); number <= bundle.lastNumber(); number++) {
                    orderedBytes += bytesEach;
                    distinctBytes += distinct.add(new Command(bundle.session(), number, term)) ? bytesEach : 0;
                }
            }
        }
    }

    /** To be checked when the load ends: each repeat takes capacity from a group that is short of it already. */
    public void orderedOnce() {
        checks.require(
                orderedBytes <= MOST_ORDERED * distinctBytes,
                "ordered-once",
                () -> orderedBytes + " bytes of commands were ordered, more than " + MOST_ORDERED + " times the "
                        + distinctBytes + " distinct ones");
    }

    /** About the commands that were submitted from {@code afterNanos} after the last fault. */
    public void loadIsServed(long served, long submitted, long afterNanos) {
        checks.require(
                served >= LEAST_SERVED * submitted,
                "load-is-served",
                () -> "from " + afterNanos / 1_000_000 + " ms after the faults, " + served + " of " + submitted
                        + " commands were served");
    }

    /** A NEW-VIEW, with its hundreds of signatures, leaves on a connection that will deliver it. */
    public void sendsNewView(int from, int to, long view, long connection) {
        int copies = newViews.merge(new Repeat(from, to, view, connection), 1, Integer::sum);
        checks.require(
                copies <= MOST_NEW_VIEWS,
                "few-new-views",
                () -> "node " + from + " sends the NEW-VIEW of view " + view + " to node " + to + " " + copies
                        + " times on one connection");
    }

    /**
     * A member that was behind at the previous call must be less behind now, if it had the capacity. Returns whether
     * any is still behind.
     *
     * @param executed the index of each correct member
     * @param saturated the members that had no CPU to spare since that call: the group does not wait for them
     */
    public boolean lagsShrink(SortedMap<Integer, Long> executed, Set<Integer> saturated) {
        long newest = executed.values().stream().max(Long::compare).orElse(0L);
        SortedMap<Integer, Long> behind = new TreeMap<>();
        executed.forEach((node, index) -> {
            long lag = newest - index;
            long before = lags.getOrDefault(node, Long.MAX_VALUE);
            checks.require(
                    lag < before || saturated.contains(node),
                    "lag-shrinks",
                    () -> "without faults, the lag of node " + node + " has gone from " + before + " to " + lag
                            + " entries");
            if (lag > USUAL_LAG) {
                behind.put(node, lag);
            }
        });
        lags = behind;
        return !behind.isEmpty();
    }
}
