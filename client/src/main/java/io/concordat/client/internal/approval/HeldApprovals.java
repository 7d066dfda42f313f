package io.concordat.client.internal.approval;

import io.concordat.approval.internal.ApprovalRules;
import io.concordat.approval.internal.Approvals;
import io.concordat.approval.internal.ConfigurationFacts;
import io.concordat.approval.internal.Threshold;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.ConfigurationDifference;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.Proposal;
import io.concordat.client.ApprovalsNeeded;
import io.concordat.client.PendingChange;
import io.concordat.client.internal.survey.Survey;
import io.concordat.error.internal.Advice;
import io.concordat.memory.internal.Consequences;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The approvals that the members report, by node. No single report is believed under PBFT. */
public record HeldApprovals(Configuration present, SortedMap<Integer, Approvals> byNode) {
    /** The changes that an administrator has approved at a correct voter. */
    List<Hash> digests() {
        return ApprovalRules.administrators(present).stream()
                .flatMap(administrator -> byNode.values().stream()
                        .flatMap(held -> Stream.ofNullable(held.byKey().get(administrator.key())))
                        .filter(digest -> isAttested(administrator, digest)))
                .distinct()
                .toList();
    }

    private boolean isAttested(EnrolledClient administrator, Hash digest) {
        long voters = byNode.entrySet().stream()
                .filter(each -> present.roster().voter(each.getKey()).isPresent()
                        && digest.equals(each.getValue().byKey().get(administrator.key())))
                .count();
        return voters >= present.roster().oneCorrect();
    }

    PendingChange pending(Configuration next) {
        return new PendingChange(
                next,
                Stream.concat(
                                ConfigurationDifference.between(present, next).stream(),
                                Consequences.implied(present, next).stream())
                        .toList(),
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
