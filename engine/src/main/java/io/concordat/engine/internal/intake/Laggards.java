package io.concordat.engine.internal.intake;

import io.concordat.protocol.MemberProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides for which members a leader slows its clients down. Pure.
 *
 * <p>A member lags from when it is {@link #LAGS_NANOS} behind until it is within {@link #CAUGHT_UP_NANOS}. Lag is
 * measured in time, because a batch may have a hundred bytes or a million.
 *
 * <p>Two bounds limit the cost. A member that does not gain on the group gets {@link #PATIENCE_NANOS} in each {@link
 * #RETRY_NANOS}. A Byzantine member can pretend to gain, so no member gets more than {@link #ALLOWANCE_NANOS} plus a
 * tenth of the time.
 */
final class Laggards {
    static final long LAGS_NANOS = 3_000_000_000L;
    static final long CAUGHT_UP_NANOS = 500_000_000;
    static final long PATIENCE_NANOS = 20_000_000_000L;
    static final long RETRY_NANOS = 10 * PATIENCE_NANOS;
    static final long ALLOWANCE_NANOS = 180_000_000_000L;
    private static final int REFILL_DIVISOR = 10;
    /** Progress comes in bursts, so distances are compared no more often than this. */
    private static final long COMPARED_NANOS = 5_000_000_000L;

    /** With rising indexes. Only the first one may be older than {@link #LAGS_NANOS}. */
    private final List<Decided> history = new ArrayList<>();

    private final Map<Integer, Member> members = new TreeMap<>();

    private record Decided(long index, long at) {}

    /**
     * Returns the members to wait for until the next call.
     *
     * @param decided the last entry that this replica knows to be committed
     * @param others those in contact
     */
    List<Integer> update(long now, long decided, List<MemberProgress> others) {
        record(now, decided);
        members.values().forEach(member -> member.account(now));
        List<Integer> awaited = new ArrayList<>();
        for (MemberProgress other : others) {
            Member member = members.computeIfAbsent(other.node(), node -> new Member(now));
            long reached = Math.max(0, other.index());
            if (member.awaited(now, behindNanos(now, reached), decided - reached)) {
                awaited.add(other.node());
            }
        }
        return awaited;
    }

    private void record(long now, long decided) {
        if (history.isEmpty() || history.get(history.size() - 1).index() < decided) {
            history.add(new Decided(decided, now));
        }
        while (history.size() > 1 && now - history.get(1).at() >= LAGS_NANOS) {
            history.remove(0);
        }
    }

    /** For how long the entry after {@code reached} has been decided. Exact below {@link #LAGS_NANOS}. */
    private long behindNanos(long now, long reached) {
        for (Decided decided : history) {
            if (decided.index() > reached) {
                return now - decided.at();
            }
        }
        return 0;
    }

    /** It is kept while the member is out of contact, so that reconnecting does not renew its allowance. */
    private static final class Member {
        private long allowance = ALLOWANCE_NANOS;
        private long accountedAt;
        private boolean awaited;
        private boolean lags;
        private long gainedAt;
        private long comparedAt;
        private long comparedDistance;

        Member(long now) {
            this.accountedAt = now;
        }

        void account(long now) {
            long passed = now - accountedAt;
            allowance = Math.min(ALLOWANCE_NANOS, allowance + passed / REFILL_DIVISOR - (awaited ? passed : 0));
            accountedAt = now;
            awaited = false;
        }

        /** {@code distance}: the entries that it lacks. */
        boolean awaited(long now, long behindNanos, long distance) {
            boolean returns = now - comparedAt > PATIENCE_NANOS;
            if (!lags || returns || now - comparedAt >= COMPARED_NANOS) {
                gainedAt = !lags || returns || distance < comparedDistance ? now : gainedAt;
                comparedAt = now;
                comparedDistance = distance;
            }
            lags = behindNanos >= (lags ? CAUGHT_UP_NANOS : LAGS_NANOS);
            awaited = lags && allowance > 0 && (now - gainedAt) % RETRY_NANOS < PATIENCE_NANOS;
            return awaited;
        }
    }
}
