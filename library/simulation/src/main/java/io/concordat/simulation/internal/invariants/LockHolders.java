package io.concordat.simulation.internal.invariants;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Locks as their users see them: at most one owner at a time gets true from {@code isHeld()} for an exclusive lock.
 * Holds of paused and crashed clients count too, because their leases were promised.
 */
public final class LockHolders {
    private final Checks checks;
    private final List<Hold> holds = new ArrayList<>();
    /** The exclusive hold with the highest fence, by its lock. */
    private final TreeMap<String, Hold> newest = new TreeMap<>();

    /** One acquisition. {@code held} asks the lock client. */
    public record Hold(String lock, String owner, boolean shared, long fence, BooleanSupplier held) {}

    public LockHolders(Checks checks) {
        this.checks = checks;
    }

    public void acquired(Hold hold) {
        holds.add(hold);
        check();
        // A paused client may learn of its grant when it has expired and others have come after it.
        if (!hold.shared && hold.held.getAsBoolean()) {
            Hold before = newest.getOrDefault(hold.lock, hold);
            checks.require(
                    hold.fence > before.fence || (hold.fence == before.fence && hold.owner.equals(before.owner)),
                    "fences-grow",
                    () -> hold.owner + " gets " + hold.lock + " with fence " + hold.fence + " after " + before.owner
                            + " had fence " + before.fence);
            newest.put(hold.lock, hold);
        }
    }

    public void released(Hold hold) {
        holds.remove(hold);
    }

    /** Also needed between acquisitions: a late renewal can make a hold valid again. */
    public void check() {
        List<Hold> valid =
                holds.stream().filter(hold -> hold.held.getAsBoolean()).toList();
        for (int i = 0; i < valid.size(); i++) {
            Hold later = valid.get(i);
            for (Hold earlier : valid.subList(0, i)) {
                checks.require(
                        !earlier.lock.equals(later.lock)
                                || earlier.owner.equals(later.owner)
                                || (earlier.shared && later.shared),
                        "one-lock-holder",
                        () -> later.owner + " holds " + later.lock + " with fence " + later.fence + " while "
                                + earlier.owner + " holds it with fence " + earlier.fence);
            }
        }
    }
}
