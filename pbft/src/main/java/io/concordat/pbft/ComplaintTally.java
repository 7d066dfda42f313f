package io.concordat.pbft;

import io.concordat.pbft.PbftMessage.Complaints;
import io.concordat.pbft.PbftMessage.Complaints.Complaint;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The last complaint of each member. Complaints expire, so that unrelated pauses do not add up to a view change. */
final class ComplaintTally {
    private final int needed;
    private final long lifeNanos;
    private final SortedMap<Integer, Received> latest = new TreeMap<>();

    private record Received(long view, Complaint complaint, long at) {}

    ComplaintTally(Quorums quorums, PbftConfig config) {
        this.needed = quorums.oneCorrect();
        this.lifeNanos = config.complaintNanos();
    }

    /** Why {@code message} is neither one complaint nor a proof; null if it is. Signatures are checked elsewhere. */
    static @Nullable String validate(Complaints message, Quorums quorums) {
        List<Integer> signers = message.signers();
        if (signers.size() != 1 && signers.size() != quorums.oneCorrect()) {
            return "it has " + signers.size() + " complaints, and a proof has " + quorums.oneCorrect();
        }
        if (!quorums.members().containsAll(signers)) {
            return "a signer is not a member";
        }
        return signers.stream().distinct().sorted().toList().equals(signers)
                ? null
                : "its signers are not distinct and ascending";
    }

    /** Counts a valid message. Returns the proof that its view ends, or null while there is none. */
    @Nullable
    Complaints add(Complaints message, long now) {
        long view = message.term();
        message.complaints().forEach(each -> latest.put(each.signer(), new Received(view, each, now)));
        List<Complaint> fresh = latest.values().stream()
                .filter(each -> each.view() == view && now - each.at() < lifeNanos)
                .map(Received::complaint)
                .limit(needed)
                .toList();
        return fresh.size() < needed ? null : new Complaints(view, fresh);
    }

    void withdraw(int member) {
        latest.remove(member);
    }
}
