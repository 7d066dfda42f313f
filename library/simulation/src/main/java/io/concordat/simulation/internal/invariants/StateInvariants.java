package io.concordat.simulation.internal.invariants;

import java.util.HashMap;
import java.util.Map;

/** What must hold for members with other rules than their peers, and for members whose state was damaged. */
public final class StateInvariants {
    private final Checks checks;

    // Only looked up: the order of a hash table cannot influence a run.
    private final Map<Long, Integer> firstBuilds = new HashMap<>();

    private long damagedFrom = Long.MAX_VALUE;
    private long damagedUntil = Long.MAX_VALUE;

    /** The first node that has given up an undamaged state; 0 for none. */
    private int mistaken;

    StateInvariants(Checks checks) {
        this.checks = checks;
    }

    /** All replicas execute a command of epoch 0 with the same files.  */
    public void executesInFirstEpoch(int node, long index, int build) {
        int known = firstBuilds.computeIfAbsent(index, same -> build);
        checks.require(
                known == build,
                "agreed-rules",
                () -> "node " + node + " executes entry " + index + " with the files of build " + build
                        + ", and it was agreed under build " + known);
    }

    /** The simulator has damaged a state at {@code index}. */
    public void damaged(long index) {
        damagedFrom = Math.min(damagedFrom, index);
    }

    public boolean everDamaged() {
        return damagedFrom != Long.MAX_VALUE;
    }

    /** All states after {@code index} must be equal again. */
    public void repaired(long index) {
        damagedUntil = index;
    }

    boolean mayDiffer(long index) {
        return index >= damagedFrom && index <= damagedUntil;
    }

    public void givenUpBy(int node) {
        if (mistaken == 0 && !everDamaged()) {
            mistaken = node;
        }
    }

    /** No restart and no peer, Byzantine or not, can make a member give up a state that is right. */
    public void requireNoFalseRepair() {
        checks.require(mistaken == 0, "no-false-repair", () -> "node " + mistaken + " gives up a state that is right");
    }

    /** A copy could give a damaged state the majority, so only one that was {@code unsuspected} may be copied. */
    public void copiesDamage(int node, int source, boolean unsuspected) {
        checks.require(
                unsuspected,
                "doubted-state-stays",
                () -> "node " + node + " has copied the damaged state of node " + source
                        + ", which was disputed or not compared yet");
    }

    /** A member that was outvoted answers nothing from its damaged state. */
    public void answers(int node, boolean outvotedAndDamaged) {
        checks.require(
                !outvotedAndDamaged,
                "outvoted-answers-nothing",
                () -> "node " + node
                        + " answers a query, although it has found that its state differs from a quorum's");
    }

    public void campaigns(int node, boolean outvoted) {
        checks.require(
                !outvoted,
                "outvoted-does-not-lead",
                () -> "node " + node + " campaigns, although it has found that its state differs from a quorum's");
    }
}
