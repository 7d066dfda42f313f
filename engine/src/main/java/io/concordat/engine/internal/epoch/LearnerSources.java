package io.concordat.engine.internal.epoch;

import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The voters that a learner asks, in turn, and what they have reported. */
final class LearnerSources {
    private static final long ANSWER_NANOS = 1_000_000_000;

    /** Each request costs a voter a read of its log and a signature. */
    private static final long PAUSE_NANOS = 20_000_000;

    private static final long VALID_NANOS = 3_000_000_000L;

    private final Roster roster;
    private final List<Integer> voters;
    private final Set<Integer> connected = new TreeSet<>();
    private final TreeMap<Integer, Long> silentSince = new TreeMap<>();
    private final TreeMap<Integer, Report> reports = new TreeMap<>();
    private int turn;
    private int asked;
    private long askedAt;
    private boolean hurried = true;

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
        silentSince.remove(node);
        if (is) {
            connected.add(node);
        } else {
            connected.remove(node);
            asked = asked == node ? 0 : asked;
        }
    }

    /** The voter to ask now, or 0 to wait. One that has not answered is left out for a while, if there are others. */
    int next(long now) {
        if (asked != 0 && now - askedAt > ANSWER_NANOS) {
            silentSince.put(asked, now);
            asked = 0;
        }
        if (asked != 0 || (!hurried && now - askedAt < PAUSE_NANOS)) {
            return 0;
        }
        silentSince.values().removeIf(since -> now - since > 2 * VALID_NANOS);
        if (silentSince.keySet().containsAll(connected)) {
            silentSince.clear();
        }
        for (int left = voters.size(); left > 0 && asked == 0; left--) {
            turn = (turn + 1) % voters.size();
            int voter = voters.get(turn);
            asked = connected.contains(voter) && !silentSince.containsKey(voter) ? voter : 0;
        }
        askedAt = now;
        hurried = false;
        return asked;
    }

    /** {@code more}: the answer has helped, and further entries exist. */
    void answered(int node, boolean more) {
        asked = asked == node ? 0 : asked;
        hurried |= more;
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
