package io.concordat.simulation.internal.restore;

import io.concordat.api.Changes;
import io.concordat.client.internal.group.ClientGroup;
import java.util.concurrent.CompletableFuture;

/** A program that follows the first group of a {@link Lineage}, and keeps its index from one cluster to the next. */
final class LastingListener implements Changes.Listener {
    private static final String INVARIANT = "restores-are-gaps";

    private final Surroundings world;
    private CompletableFuture<Long> called = new CompletableFuture<>();
    private long last;
    private boolean gapIsDue;

    LastingListener(Surroundings world) {
        this.world = world;
    }

    void newCluster() {
        gapIsDue = true;
    }

    /** Call it after a command that the listener has not had. It listens until the programs are killed. */
    void resume(Generation cluster) {
        called = new CompletableFuture<>();
        new ClientGroup("", cluster.program(0).client(), Surroundings.TIMEOUT, Surroundings.TIMEOUT).listen(last, this);
        world.require(
                world.succeeds(called),
                gapIsDue ? INVARIANT : "changes-arrive",
                () -> "a listener gets neither a change nor a gap after " + last);
    }

    @Override
    public void applied(Changes batch) {
        if (gapIsDue) {
            world.checks.violated(
                    INVARIANT,
                    "a listener gets batch " + batch.index() + " after batch " + last + " of the lost cluster");
        }
        last = batch.index();
        called.complete(last);
    }

    /** No command is missing, so a check must not count it as a gap. */
    @Override
    public void changedWithoutCommand(long index) {}

    @Override
    public void gap(long index) {
        gapIsDue = false;
        last = index;
        called.complete(last);
    }
}
