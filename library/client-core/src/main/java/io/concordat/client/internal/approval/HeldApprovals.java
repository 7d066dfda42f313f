package io.concordat.client.internal.approval;

import io.concordat.approval.internal.Approvals;
import io.concordat.approval.internal.ConfigurationDifference;
import io.concordat.approval.internal.ConfigurationFacts;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.ApprovalRules;
import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.client.ApprovalsNeeded;
import io.concordat.client.PendingChange;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.internal.Advice;
import io.concordat.memory.internal.Consequences;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The approvals that at least a quorum reports, by node. No single report is believed under PBFT. */
public record HeldApprovals(Configuration present, SortedMap<Integer, Approvals> byNode) {
    /** The limit on one voter's signed changes that the others neither confirm nor refute. Each takes time to fetch. */
    private static final int MOST_DOUBTFUL = 4;

    /** The changes that may have been signed, and those that an administrator has approved at a correct voter. */
    List<Hash> digests() {
        Stream<Hash> signed = ofVoters()
                .flatMap(held -> Stream.concat(
                        held.signed().stream().filter(this::isSigned),
                        held.signed().stream().filter(this::isDoubtful).limit(MOST_DOUBTFUL)));
        Stream<Hash> approved = ApprovalRules.administrators(present).stream()
                .flatMap(administrator -> byNode.values().stream()
                        .flatMap(held -> Stream.ofNullable(held.byKey().get(administrator.key())))
                        .filter(digest -> isAttested(administrator, digest)));
        return Stream.concat(signed, approved).distinct().toList();
    }

    /** Whether further reports are needed to tell if a change was signed. */
    boolean leavesDoubt() {
        return ofVoters().flatMap(held -> held.signed().stream()).anyMatch(this::isDoubtful);
    }

    private boolean isSigned(Hash digest) {
        return oneCorrectReports(held -> held.signed().contains(digest));
    }

    /** Only a quorum refutes a report, because it shares a correct voter with any quorum that may have signed. */
    private boolean isDoubtful(Hash digest) {
        long denials =
                ofVoters().filter(held -> !held.signed().contains(digest)).count();
        return !isSigned(digest) && denials < present.roster().quorum();
    }

    private boolean isAttested(EnrolledClient administrator, Hash digest) {
        return oneCorrectReports(held -> digest.equals(held.byKey().get(administrator.key())));
    }

    private boolean oneCorrectReports(Predicate<Approvals> fact) {
        return ofVoters().filter(fact).count() >= present.roster().oneCorrect();
    }

    private Stream<Approvals> ofVoters() {
        return present.roster().voters().stream().flatMap(voter -> Stream.ofNullable(byNode.get(voter.node())));
    }

    /** Empty for invalid settings, which a Byzantine voter may claim to have signed, but no correct one has. */
    Optional<PendingChange> listed(Configuration next) {
        try {
            return Optional.of(pending(next));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    PendingChange pending(Configuration next) {
        List<String> lines = new ArrayList<>(ConfigurationDifference.between(present, next));
        lines.addAll(Consequences.implied(present, next));
        if (isSigned(next.digest())) {
            lines.add("WARNING: members have signed this change, so it may take effect without further approvals. "
                    + Approvals.HOW_TO_VOID);
        } else if (isDoubtful(next.digest())) {
            lines.add("WARNING: a member claims to have signed this change, and too few others answer to refute that. "
                    + Approvals.HOW_TO_VOID);
        }
        return new PendingChange(
                next,
                lines,
                ApprovalRules.administrators(present).stream()
                        .filter(administrator -> isAttested(administrator, next.digest()))
                        .toList(),
                Threshold.of(present.settings()));
    }

    /**
     * Throws {@link ApprovalsNeeded} unless the caller can go on to collect READY.
     *
     * @param leaving whether the change ends the caller's role. It might then be unable to see the outcome
     */
    public void requireEnough(Proposal proposal, boolean leaving) {
        PendingChange change = pending(proposal.next());
        String state = "the change has " + change.approvers().size() + " of " + change.needed() + " approvals, from "
                + ConfigurationFacts.names(change.approvers());
        String command = "`concordat change approve " + change.digest().toHex() + "`.";
        if (change.approvers().size() < change.needed()) {
            throw new ApprovalsNeeded(
                    change, Advice.with(state, "Other administrators read `concordat change ls`, and run " + command));
        }
        List<Integer> lacking = byNode.entrySet().stream()
                .filter(each -> !each.getValue().suffice(present, change.next()))
                .map(Map.Entry::getKey)
                .toList();
        Set<Integer> others = new TreeSet<>(Survey.numbers(present.roster().members()));
        others.removeAll(lacking);
        if (ChangeRules.lacking(present.roster(), proposal, others) != null) {
            throw new ApprovalsNeeded(
                    change,
                    Advice.with(
                            state + ", but the nodes " + lacking + " have missed some, or lost them in a restart",
                            "The earlier approvers repeat " + command));
        }
        if (leaving) {
            throw new ApprovalsNeeded(
                    change, Advice.with(state, "An administrator who stays completes it with " + command));
        }
    }
}
