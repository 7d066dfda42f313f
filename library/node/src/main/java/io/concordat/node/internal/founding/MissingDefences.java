package io.concordat.node.internal.founding;

import io.concordat.change.internal.parts.Threshold;
import io.concordat.change.internal.settings.PbftDefences;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.change.internal.settings.UnexecutedCommands;
import io.concordat.config.Settings;
import io.concordat.config.internal.ProtocolTraits;
import java.util.ArrayList;
import java.util.List;

/**
 * What one party could do to the others under the terms of a founding. Other terms remove each warning.
 */
final class MissingDefences {
    private static final int FEWEST_PBFT_VOTERS = 4;

    private MissingDefences() {}

    static List<String> of(String protocol, int founders, int administrators, Settings chosen) {
        Settings agreed = PbftDefences.ofNewCluster(chosen, protocol, founders);
        boolean pbft = ProtocolTraits.of(protocol).isByzantine();
        boolean joint = Threshold.isJoint(agreed);
        List<String> found = new ArrayList<>();
        if (!joint && (pbft || administrators > 1)) {
            found.add("each administrator can change the cluster alone. To require several, give each party an"
                    + " administrator, and set " + Threshold.KEY + " above 1.");
        }
        if (joint && Threshold.of(agreed) == administrators) {
            found.add("every change needs all administrators, so one refusal or lost key stops all changes. Keep "
                    + Threshold.KEY + " below their number.");
        }
        if (joint && ProtocolTraits.of(protocol).trustsMembers()) {
            found.add("raft trusts every member, so the operator of one member can get round the approvals. If the"
                    + " parties distrust each other, choose pbft.");
        }
        if ((pbft || joint) && !PbftDefences.isOn(agreed, UnexecutedCommands.KEY)) {
            found.add("one key can fill a log with slow commands, and so hold up all clients and its own"
                    + " revocation. To bound that, set " + UnexecutedCommands.KEY + ", for example to 2000.");
        }
        if (pbft) {
            found.addAll(againstOneMember(founders, agreed));
        }
        return List.copyOf(found);
    }

    private static List<String> againstOneMember(int founders, Settings agreed) {
        List<String> found = new ArrayList<>();
        boolean rotates = PbftDefences.isOn(agreed, Rotation.KEY);
        if (!rotates || !agreed.text(Rotation.EXEMPT, "").isEmpty()) {
            found.add("a malicious primary can slow a group without rotation down until it is dismissed. To bound"
                    + " that, leave out " + (rotates ? Rotation.EXEMPT : Rotation.KEY) + ".");
        }
        if (!agreed.text(Rotation.REPLACE_SLOW, "").isEmpty() && !agreed.flag(Rotation.REPLACE_SLOW, true)) {
            found.add("a primary is not replaced for being slow. To have it replaced, leave out "
                    + Rotation.REPLACE_SLOW + ".");
        }
        if (founders < FEWEST_PBFT_VOTERS) {
            found.add("with fewer than four founders, pbft tolerates no faulty member. Found with at least five.");
        } else if (founders == FEWEST_PBFT_VOTERS) {
            found.add("one of four founders can block an upgrade: it needs every voter, and a fourth voter can only be"
                    + " replaced, not removed. To avoid that, found with at least five.");
        }
        return found;
    }
}
