package io.concordat.simulation.internal.invariants;

import io.concordat.batch.Batch;
import io.concordat.batch.internal.BatchDate;
import java.util.HashMap;
import java.util.Map;

/** With {@code pbft.date-tolerance}, a correct backup has received each executed batch at about its date. */
public final class DateInvariants {
    private final Checks checks;

    /** The least distance in milliseconds from the clock of a correct backup. Only looked up. */
    private final Map<Proposal, Double> distances = new HashMap<>();

    private record Proposal(long index, long wallMillis) {}

    DateInvariants(Checks checks) {
        this.checks = checks;
    }

    /** A correct backup receives a proposal while its clock shows {@code clockMillis}. */
    public void received(Batch batch, long clockMillis) {
        double distance = Math.abs((double) batch.wallMillis() - clockMillis);
        distances.merge(new Proposal(batch.index(), batch.wallMillis()), distance, Math::min);
    }

    public void executes(int node, Batch batch, long toleranceMillis) {
        if (batch.bundles().isEmpty() && batch.wallMillis() == BatchDate.NONE) {
            return; // It begins an epoch, or fills a gap after a view change.
        }
        double distance =
                distances.getOrDefault(new Proposal(batch.index(), batch.wallMillis()), Double.POSITIVE_INFINITY);
        checks.require(
                distance <= toleranceMillis,
                "date-within-tolerance",
                () -> "node " + node + " executes batch " + batch.index() + " with the date " + batch.wallMillis()
                        + ", which was at least " + distance + " ms from the clock of each correct backup");
    }
}
