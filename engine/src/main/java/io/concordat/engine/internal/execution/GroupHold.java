package io.concordat.engine.internal.execution;

import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.HoldEntry;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.Invariant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps a group's machine from running between the last check of an upgrade and the switch. Confined to the thread that
 * executes.
 *
 * <p>Group 0 ends its hold by its own time, and the change expires at that same time. Any other group cannot tell by
 * its time whether group 0 has decided the change. So it follows the votes of its members, who vote for the end only
 * when group 0 has passed that time without the change. The group takes the highest number that f+1 voters have
 * reached, so a liar can neither begin a hold nor end one early.
 */
final class GroupHold {
    private final MerkleState state;
    private HoldStatus status;

    GroupHold(MerkleState state) throws MalformedException {
        this.state = state;
        this.status = HoldStatus.read(state);
    }

    HoldStatus status() {
        return status;
    }

    /** At the first entry of an epoch. Returns the indexes that the upgrade to that epoch has not prepared. */
    List<String> epochBegins() {
        Hold.Certificate last = status.certificate();
        if (last == null) {
            return List.of();
        }
        store(HoldStatus.NONE.stoppedAt(status.stoppedNanos()));
        try {
            EpochEnd end = EpochEnd.read(state);
            return end != null && end.next().digest().equals(last.hold().next())
                    ? last.hold().trusted()
                    : List.of();
        } catch (MalformedException e) {
            throw new Invariant.Violation("the end of the last epoch cannot be read: " + e.getMessage());
        }
    }

    /**
     * Before a batch at {@code now}: whether it runs no timers, and so no commands either.
     *
     * @param waitsForDate whether the batch leaves due timers to the next one anyway, as the first of an epoch does
     */
    boolean batchBegins(long now, boolean waitsForDate) {
        boolean held = status.holdsAt(now);
        if (!held && !waitsForDate && status.stoppedNanos() != 0) {
            store(status.stoppedAt(0));
        }
        return held;
    }

    /** The time that queries get. It stands still with the timers, or they would find one overdue. */
    long timeOfMachine(long now) {
        return status.stoppedNanos() == 0 ? now : status.stoppedNanos();
    }

    /** The next deadline of the group at {@code now}, given the one that it has without a hold. */
    long deadline(long now, long usual) {
        long end = status.lastsAt(now) ? status.untilNanos() + 1 : Long.MAX_VALUE;
        return status.holdsAt(now) ? end : Math.min(end, usual);
    }

    BundleResult execute(Bundle bundle, HoldEntry entry, ChangeJudge judge, long index, long now) {
        boolean decides = judge.history().group() == 0;
        BundleResult result;
        if (decides && entry instanceof HoldEntry.Begin begin) {
            result = begin(bundle, begin.certificate(), judge, index, now);
        } else if (!decides && entry instanceof HoldEntry.Vote vote && count(bundle.clientKey(), vote, judge)) {
            result = BundleResult.of(bundle, 0, Bytes.EMPTY);
        } else {
            result = BundleResult.failed(bundle, ErrorCode.MALFORMED, "this group takes no such entry of a hold");
        }
        if (status.holdsAt(now) && status.stoppedNanos() == 0) {
            store(status.stoppedAt(now));
        }
        return result;
    }

    private BundleResult begin(Bundle bundle, Hold.Certificate certificate, ChangeJudge judge, long index, long now) {
        Hold hold = certificate.hold();
        if (!certificate.equals(status.certificate())) {
            if (hold.epoch() != judge.history().epoch() + 1 || now > hold.expiresNanos() || !isNewer(hold)) {
                return BundleResult.failed(bundle, ErrorCode.TIMEOUT, "the hold has expired");
            } else if (status.lastsAt(now)) {
                return BundleResult.failed(bundle, ErrorCode.TIMEOUT, "another upgrade is in its last step");
            } else if (!isProved(certificate, judge)) {
                return BundleResult.failed(bundle, ErrorCode.WRONG_CONFIGURATION, "all voters must sign a hold");
            }
            long until = now + hold.lastsNanos();
            store(new HoldStatus(certificate, HoldEntry.Vote.holding(index), until, Collections.emptySortedMap(), 0));
        }
        return BundleResult.of(
                bundle, 0, new ByteWriter(8).u64(status.untilNanos()).toBytes());
    }

    private boolean isNewer(Hold hold) {
        Hold.Certificate last = status.certificate();
        return last == null || hold.expiresNanos() > last.hold().expiresNanos();
    }

    private static boolean isProved(Hold.Certificate certificate, ChangeJudge judge) {
        return certificate.isSignedByAll(
                judge.history().cluster(), judge.history().roster(), judge.verifier());
    }

    /** Without a certificate nothing is stored, because a voter may still run a release that knows no holds. */
    private boolean count(Bytes key, HoldEntry.Vote vote, ChangeJudge judge) {
        Roster roster = judge.history().roster();
        Optional<ClusterMember> voter =
                roster.voters().stream().filter(each -> each.key().equals(key)).findFirst();
        Hold.Certificate offered = vote.certificate();
        Hold.Certificate newest = voter.isPresent()
                        && offered != null
                        && offered.hold().epoch() > judge.history().epoch()
                        && isNewer(offered.hold())
                        && isProved(offered, judge)
                ? offered
                : status.certificate();
        if (voter.isEmpty() || newest == null) {
            return false;
        }
        SortedMap<Integer, Long> votes = new TreeMap<>(status.votes());
        votes.merge(voter.get().node(), vote.number(), Math::max);
        long number = votes.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(roster.oneCorrect() - 1L)
                .findFirst()
                .orElse(0L);
        store(new HoldStatus(newest, number, 0, votes, status.stoppedNanos()));
        return true;
    }

    private void store(HoldStatus next) {
        Invariant.check(
                next.certificate() != null || (next.number() == 0 && next.untilNanos() == 0),
                "a hold begins without the signatures of all voters");
        status = next;
        next.write(state);
    }
}
