package io.concordat.engine.internal.health;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** What a member has found out about its own replica of a group, across epochs. */
public final class ReplicaHealth {
    public final String name;
    public final StateStanding standing;
    public final ConfirmedStates confirmed;
    public final Conditions conditions = new Conditions();
    public final GroupCounters counters = new GroupCounters();
    public final RepairPauses repairPauses = new RepairPauses();
    /** Called after each change of role, term, leader or readiness. They must not block. */
    public final List<Runnable> roleListeners = new CopyOnWriteArrayList<>();

    /** Another log has used a store of this node, and the other members have not yet confirmed this group's log. */
    public volatile boolean unconfirmed;

    private final Consumer<String> failed;

    public ReplicaHealth(String name, StateStanding standing, ConfirmedStates confirmed, Consumer<String> failed) {
        this.name = name;
        this.standing = standing;
        this.confirmed = confirmed;
        this.failed = failed;
        conditions.onReadinessChange(this::roleChanged);
    }

    public void roleChanged() {
        roleListeners.forEach(Runnable::run);
    }

    /** Stops the whole node. Any thread, any number of times. */
    public void fail(String reason) {
        failed.accept(reason);
    }
}
