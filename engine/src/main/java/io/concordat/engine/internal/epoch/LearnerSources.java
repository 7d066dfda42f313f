package io.concordat.engine.internal.epoch;

import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.runtime.internal.TransitClock;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The voters that a learner asks, in turn, and what they have reported. */
final class LearnerSources {
    private static final long ANSWER_NANOS = 1_000_000_000;
    /** A voter that has not answered is left out so many times as long as it was awaited, also if it trickles bytes. */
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

    private int turn;
    private int asked;
    private long askedAt;
    /** Of the link to {@link #asked}. */
    private final TransitClock link = new TransitClock();

    private long askedOnLink;
    private boolean hurried = true;
    private long hurriedUntil = Long.MIN_VALUE; // a monotonic clock may be negative

    record Report(long term, int leader, long executed, long at) {
        static final Report NONE = new Report(0, 0, 0, 0);
    }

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
            asked = asked == node ? 0 : asked;
        }
    }

    /** See {@link io.concordat.protocol.Protocol#inTransit}. */
    void inTransit(Set<Integer> nodes, long now) {
        link.observe(now, nodes.contains(asked));
    }

    /** The voter to ask now, or 0 to wait. One that has not answered is left out for a while, if there are others. */
    int next(long now) {
        if (asked != 0 && link.at(now) - askedOnLink > ANSWER_NANOS) {
            leftOutUntil.put(asked, now + LEFT_OUT_TIMES * (now - askedAt));
            asked = 0;
        }
        if (asked != 0 || (!hurried && now - askedAt < Math.max(PAUSE_NANOS, restNanos() / 2))) {
            return 0;
        }
        leftOutUntil.values().removeIf(until -> now - until > 0);
        if (leftOutUntil.keySet().containsAll(connected)) {
            leftOutUntil.clear();
        }
        for (int left = voters.size(); left > 0 && asked == 0; left--) {
            turn = (turn + 1) % voters.size();
            int voter = voters.get(turn);
            asked = connected.contains(voter) && !leftOutUntil.containsKey(voter) ? voter : 0;
        }
        askedAt = now;
        askedOnLink = link.observe(now, false);
        hurried = false;
        return asked;
    }

    /** {@code more}: the answer has helped, and further entries exist. */
    void answered(int node, boolean more) {
        asked = asked == node ? 0 : asked;
        hurried |= more;
    }

    /** A read waits for entries, so the next request needs no pause. It goes to {@code voter}, if that is one. */
    void hurry(int voter, long now) {
        if (asked == 0 && !hurried && hurriedUntil < now + HURRY_BURST_NANOS) {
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
