package io.concordat.simulation.internal.invariants;

import io.concordat.api.Condition;
import io.concordat.transport.wire.ClientWire.StatusReply;

/** What a group must do while one host is half broken, and all others are healthy. */
public final class HealthInvariants {
    private final Checks checks;
    private final String fault;

    /** @param fault for the reports, such as "wrong-mtu of node 2" */
    public HealthInvariants(Checks checks, String fault) {
        this.checks = checks;
        this.fault = fault;
    }

    /** @param due an index that another member had executed {@code millis} ago */
    public void reportsItsLag(StatusReply member, long due, long millis) {
        if (member.getAppliedIndex() >= due) {
            return;
        }
        String lag = "with " + fault + ", node " + member.getNode() + " has executed " + member.getAppliedIndex()
                + " batches, and the group had executed " + due + " of them " + millis + " ms ago; ";
        checks.require(member.getConditionsCount() > 0, "ready-is-current", () -> lag + "it is ready");
        // A member without a leader cannot know how far the group is.
        checks.require(
                member.containsConditions(Condition.NO_QUORUM) || member.getCatchUpIndex() >= due,
                "lag-is-shown",
                () -> lag + "it reports that the group is at " + member.getCatchUpIndex());
    }

    public static boolean isEnough(long sent, long executed) {
        return 2 * executed >= sent;
    }

    /** Checks that enough commands were executed, among those sent from {@code afterMillis} after the fault began. */
    public void quorumServes(long sent, long executed, long afterMillis) {
        checks.require(
                isEnough(sent, executed),
                "healthy-quorum-serves",
                () -> "from " + afterMillis + " ms after " + fault + ", " + executed + " of " + sent
                        + " commands were executed");
    }

    /** The group had executed up to {@code before} at {@code afterMillis}, and is now at {@code index}. */
    public void goesOn(long before, long index, long afterMillis) {
        checks.require(
                index > before,
                "healthy-quorum-serves",
                () -> "from " + afterMillis + " ms after " + fault + ", nothing was executed");
    }

    /** {@code prompt} of {@code sent} commands were answered within {@code millis}. */
    public void quorumSetsThePace(long sent, long prompt, long millis) {
        checks.require(
                2 * prompt >= sent,
                "pace-of-the-quorum",
                () -> "with " + fault + ", " + prompt + " of " + sent + " commands were answered within " + millis
                        + " ms");
    }
}
