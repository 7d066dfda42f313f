package io.concordat.simulation.internal.plan;

import io.concordat.simulation.internal.cpu.Load;

/**
 * The numbers of the machines of one seed: nodes first, then clients. A machine signs with the key of its number.
 *
 * @param nodes the highest number that a node can get
 * @param groups how many numbers of groups there are
 * @param others the machines that are no nodes
 */
public record Machines(int nodes, int clients, int groups, int others) {
    /** At one time. */
    public static final int GROUPS = 6;

    /** Numbers of groups are not used again, so a seed that removes groups needs more of them. */
    public static final int GROUP_NUMBERS = 10;

    public static final int ADMINISTRATORS = 2;

    private static final int SPARE_NODES = 12;
    private static final long KEY_GENERATION = 1_000_000;

    public static Machines of(SimulationPlan plan, SeededChanges changes) {
        if (plan.load != null) {
            return new Machines(
                    plan.nodes, plan.clients, changes.groups(), plan.clients + plan.load.groups() + Load.CLIENTS);
        }
        int groups = changes.kinds().contains(ChangeKind.REMOVE_GROUP) ? GROUP_NUMBERS : GROUPS;
        return changes.any()
                ? new Machines(
                        plan.nodes + SPARE_NODES, plan.clients, groups, plan.clients + groups + 1 + ADMINISTRATORS)
                : new Machines(plan.nodes, plan.clients, changes.groups(), plan.clients + (plan.hostileClient ? 1 : 0));
    }

    /** The number of a further key of {@code machine}; generation 0 is its first. */
    public static long key(int machine, int generation) {
        return machine + generation * KEY_GENERATION;
    }

    /** The machine of a client of group 0; {@code number} counts from 0. */
    public int client(int number) {
        return nodes + 1 + number;
    }

    /** It is hostile, or colludes with Byzantine replicas. */
    public int hostile() {
        return client(clients);
    }

    /** Each group but group 0 has one client. */
    public int clientOfGroup(int group) {
        return hostile() + group;
    }

    /** The machine of a client of the load of a busy seed; {@code number} counts from 0. */
    public int clientOfLoad(int number) {
        return nodes + others - number;
    }

    /** Its keys are enrolled and revoked. */
    public int guest() {
        return hostile() + Math.max(GROUPS, groups);
    }

    /** With a threshold of k, the keys 0 to k - 1 are those of correct administrators, and key k is hostile. */
    public long administratorKey(int number) {
        return key(administrator(0), number);
    }

    public int administrator(int number) {
        return guest() + 1 + number;
    }
}
