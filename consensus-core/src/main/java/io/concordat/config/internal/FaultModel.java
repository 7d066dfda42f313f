package io.concordat.config.internal;

/**
 * The faults that a protocol tolerates, and the sizes of quorums that follow from them.
 *
 * <pre>
 *   voters                   1  2  3  4  5  6  7
 *   CRASH      tolerated     0  0  1  1  2  2  3
 *              quorum        1  2  2  3  3  4  4
 *   BYZANTINE  tolerated     0  0  0  1  1  1  2
 *              quorum        1  2  2  3  4  4  5
 * </pre>
 */
public enum FaultModel {
    /** A faulty member stops, as in Raft. */
    CRASH,
    /** A faulty member may send anything, as in PBFT. */
    BYZANTINE;

    public static FaultModel of(boolean byzantine) {
        return byzantine ? BYZANTINE : CRASH;
    }

    /** How many voters may be faulty while the group continues: the largest f with 2f+1, or 3f+1, voters or more. */
    public int tolerated(int voters) {
        return (voters - 1) / (this == BYZANTINE ? 3 : 2);
    }

    /** The smallest number of voters among which at least one sends only what the protocol prescribes. */
    public int oneCorrect(int voters) {
        return liars(voters) + 1;
    }

    /** The smallest size at which any two sets of voters share a voter that does not lie. */
    public int quorum(int voters) {
        return (voters + liars(voters)) / 2 + 1;
    }

    private int liars(int voters) {
        return this == BYZANTINE ? tolerated(voters) : 0;
    }
}
