package io.concordat.engine.internal.handover;

import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.engine.internal.handover.EntriesAhead.Range;
import io.concordat.pacing.internal.TransitClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;
import java.util.stream.Stream;

/** The voters that a learner asks, in turn, and what they have reported. */
final class LearnerSources {
    private static final long ANSWER_NANOS = 1_000_000_000;
    /** A voter that has answered poorly or not at all is left out so many times as long as it was awaited. */
    private static final int LEFT_OUT_TIMES = 6;

    /** Each request costs a voter a read of its log and a signature. */
    private static final long PAUSE_NANOS = 20_000_000;

    private static final long VALID_NANOS = 3_000_000_000L;

    /** In a group without new entries, each voter is asked so often. That keeps its report valid. */
    private static final long IDLE_ROUND_NANOS = 2_000_000_000L;

    /** Requests for waiting reads keep to half of the rate beyond which a voter drops them. */
    private static final long HURRY_COST_NANOS = 2_000_000;

    private static final long HURRY_BURST_NANOS = 100_000_000;

    private final Roster roster;
    private final List<Integer> voters;
    private final Set<Integer> connected = new TreeSet<>();
    private final TreeMap<Integer, Long> leftOutUntil = new TreeMap<>();
    private final TreeMap<Integer, Report> reports = new TreeMap<>();

    /** The voters that had nothing newer than the learner's log. Each will send its next entries by itself. */
    private final Set<Integer> level = new TreeSet<>();

    /** The oldest first. */
    private final List<Request> asked = new ArrayList<>();

    /** The entries of each voter's last answer, and one more, divided by the time that it took. */
    private final TreeMap<Integer, Double> paces = new TreeMap<>();

    private final RequestWindow window = new RequestWindow();
    private int turn;
    private long askedAt;
    private boolean hurried = true;
    private long hurriedUntil = Long.MIN_VALUE; // a monotonic clock may be negative

    record Report(long term, int leader, long executed, long at) {
        static final Report NONE = new Report(0, 0, 0, 0);
    }

    /** {@code together}: the requests under way with it. {@code link} has shown the monotonic time until {@code at}. */
    private record Request(int voter, Range range, int together, long at, TransitClock link) {}

    LearnerSources(Roster roster) {
        this.roster = roster;
        this.voters = roster.voters().stream().map(ClusterMember::node).toList();
    }

    List<Integer> voters() {
        return voters;
    }

    void connected(int node, boolean is) {
        leftOutUntil.remove(node);
        level.remove(node);
        if (is) {
            connected.add(node);
        } else {
            connected.remove(node);
            window.forget(node);
            asked.removeIf(request -> request.voter() == node);
        }
    }

    /** Gives up overdue requests. For {@code inTransit}, see {@link io.concordat.protocol.Protocol#inTransit}. */
    void await(Set<Integer> inTransit, long now) {
        for (Request request : List.copyOf(asked)) {
            if (request.link().observe(now, inTransit.contains(request.voter())) - request.at() > ANSWER_NANOS) {
                asked.remove(request);
                leaveOut(request, now);
            }
        }
    }

    private void leaveOut(Request request, long now) {
        leftOutUntil.put(request.voter(), now + LEFT_OUT_TIMES * (now - request.at()));
    }

    List<Range> awaited() {
        return asked.stream().map(Request::range).toList();
    }

    /** Whether a request may overlap the others. */
    boolean mayOverlap(long now) {
        return window.size() > 1 && asked.size() < window.size() && now - askedAt >= PAUSE_NANOS;
    }

    /** Whether a request is due even if none may overlap. */
    boolean due(long now) {
        return asked.isEmpty() && (hurried || now - askedAt >= Math.max(PAUSE_NANOS, restNanos() / 2));
    }

    /** The voter to ask now, or 0. {@code kept} counts the answers of a voter that wait for their turn. */
    int ask(Range range, IntToLongFunction kept, long now) {
        leftOutUntil.values().removeIf(until -> now - until > 0);
        if (leftOutUntil.keySet().containsAll(connected)) {
            leftOutUntil.clear();
        }
        for (int left = voters.size(); left > 0; left--) {
            turn = (turn + 1) % voters.size();
            int voter = voters.get(turn);
            boolean free = requestsTo(voter).count() + kept.applyAsLong(voter) < EntriesAhead.MOST_PER_VOTER;
            if (free && connected.contains(voter) && !leftOutUntil.containsKey(voter)) {
                asked.add(new Request(voter, range, asked.size() + 1, now, new TransitClock()));
                askedAt = now;
                hurried = false;
                return voter;
            }
        }
        return 0;
    }

    private Stream<Request> requestsTo(int voter) {
        return asked.stream().filter(request -> request.voter() == voter);
    }

    boolean awaits(int voter, long after) {
        return requestsTo(voter).anyMatch(request -> request.range().after() == after);
    }

    /** {@code voter} is behind the learner. While requests overlap, each one to it would leave a gap. */
    void lags(int voter, long now) {
        if (window.size() > 1) {
            requestsTo(voter).findFirst().ifPresent(oldest -> leaveOut(oldest, now));
            asked.removeIf(request -> request.voter() == voter);
        }
    }

    /** The answer begins after {@code after}, and has so many useful {@code entries}. {@code more}: others follow. */
    void answered(int voter, long after, long entries, boolean more, long now) {
        hurried |= entries > 0 && more;
        List<Request> open = requestsTo(voter).toList();
        if (open.isEmpty()) {
            return;
        }
        // A voter answers in order, but drops a request while it reads for another.
        int position = Math.max(
                0, open.stream().map(each -> each.range().after()).toList().indexOf(after));
        asked.removeAll(open.subList(0, position + 1));
        Request request = open.get(position);
        long nanos = Math.max(1, now - request.at());
        if (after >= 0) {
            window.answered(voter, request.together(), nanos, request.link().at(now) - request.at());
        } else {
            window.hadNothing(voter);
        }
        double pace = (entries + 1.0) / nanos;
        paces.put(voter, pace);
        // A faulty voter could answer just in time, and with little. Only the f slowest are left out for that.
        List<Double> slowestFirst = paces.values().stream().sorted().toList();
        if (slowestFirst.size() >= roster.oneCorrect() && pace < slowestFirst.get(roster.oneCorrect() - 1) / 2) {
            leaveOut(request, now);
        }
    }

    /** A read waits for entries, so the next request needs no pause. It goes to {@code voter}, if that is one. */
    void hurry(int voter, long now) {
        if (asked.isEmpty() && !hurried && hurriedUntil < now + HURRY_BURST_NANOS) {
            hurriedUntil = Math.max(hurriedUntil, now) + HURRY_COST_NANOS;
            hurried = true;
            turn = voters.contains(voter) ? voters.indexOf(voter) - 1 : turn;
        }
    }

    /** Any answer other than "nothing newer" ends the rest. */
    void compared(int node, boolean isLevel) {
        if (isLevel) {
            level.add(node);
        } else {
            level.clear();
        }
    }

    /** The time between requests while a correct voter will send what is new, else 0. */
    long restNanos() {
        return level.size() >= roster.oneCorrect() ? IDLE_ROUND_NANOS / voters.size() : 0;
    }

    void reported(int node, Report report) {
        reports.put(node, report);
    }

    /** The furthest recent report that a correct voter has made or exceeded. */
    Report trusted(long now) {
        return reports.values().stream()
                .filter(report -> now - report.at() <= VALID_NANOS && report.leader() != 0)
                .sorted(Comparator.comparingLong(Report::executed).reversed())
                .skip(roster.oneCorrect() - 1L)
                .findFirst()
                .orElse(Report.NONE);
    }
}
