package io.concordat.simulation.internal.world;

import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Which wall clocks of a seed have been wrong, and whether the cluster's date must be right all the same. */
public final class WallClocks {
    /** Clocks that agree may be five seconds apart, and a reading can be off by its round trip. */
    private static final long PRECISION_MILLIS = 10_000;

    private final SimulatedWorld world;
    /** A reading outlasts the correction of its clock, so no node leaves this set. */
    private final SortedSet<Integer> wrong = new TreeSet<>();

    private boolean demanded;

    public WallClocks(SimulatedWorld world) {
        this.world = world;
    }

    public void jump(int node, NodeClock clock, long millis) {
        wrong.add(node);
        clock.jumpWall(millis);
    }

    /** What a right clock shows now. */
    public long rightMillis() {
        return world.dateMillis();
    }

    /** The nodes whose clocks have jumped. */
    public List<Integer> wrong() {
        return List.copyOf(wrong);
    }

    /** For a script that knows that each leader can tell the date. */
    public void demandRightDates() {
        demanded = true;
    }

    public boolean mayTakeEarliestClock() {
        return !demanded && !wrong.isEmpty();
    }

    /** Even right clocks give no date to a restarted node whose readings are all late. */
    public boolean mayLackDate() {
        return !demanded;
    }

    /** How far the cluster's date may be off now. A date that is carried forward drifts with the monotonic clock. */
    public long errorMillis() {
        return (wrong.isEmpty() ? 0 : PRECISION_MILLIS) + 1_000 + world.time.now() / 1_000_000 / 50;
    }

    /** Whether wrong clocks have been a minority in every epoch, and under PBFT at most f together with the liars. */
    public boolean tolerable() {
        for (long epoch = 0; !wrong.isEmpty() && world.decisions.exists(epoch); epoch++) {
            Roster roster = world.decisions.configuration(epoch).roster();
            long off = roster.voters().stream()
                    .map(ClusterMember::node)
                    .filter(node -> wrong.contains(node) || world.byzantine.contains(node))
                    .count();
            // A PBFT member may hear only 2f+1 clocks.
            if (roster.byzantine()
                    ? off >= roster.oneCorrect()
                    : 2 * off >= roster.voters().size()) {
                return false;
            }
        }
        return true;
    }
}
