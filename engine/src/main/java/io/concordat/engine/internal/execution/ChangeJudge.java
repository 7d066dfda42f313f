package io.concordat.engine.internal.execution;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.Charters;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Ready;
import io.concordat.crypto.Verifier;
import io.concordat.error.ErrorCode;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a change ends the epoch. It uses only what is equal at all replicas: the bundle, the state, and the
 * members' keys. In epoch 0, settings and client keys come from files, so the members check those before they sign.
 *
 * @param history whose newest epoch is the one that is executed
 */
public record ChangeJudge(EpochHistory history, Verifier verifier) {
    /** {@code end} is null unless this bundle ends the epoch. */
    record Verdict(BundleResult result, @Nullable EpochEnd end) {}

    /** The configuration with which {@code batch} ends an epoch that has not ended before; null if it does not. */
    public @Nullable Configuration decisionIn(Batch batch, long clusterNanos) {
        for (Bundle bundle : batch.bundles()) {
            if (bundle.isChange() && bundle.cluster().equals(history.cluster()) && bundle.group() == history.group()) {
                EpochEnd end = judge(bundle, clusterNanos, null, () -> "").end();
                if (end != null) {
                    return end.next();
                }
            }
        }
        return null;
    }

    /** {@code ended}: by an earlier bundle of the same batch. {@code version}: of the running state machine. */
    Verdict judge(Bundle bundle, long clusterNanos, @Nullable EpochEnd ended, Supplier<String> version) {
        Change change;
        try {
            change = ByteReader.all(bundle.payload(), Change::decode);
        } catch (MalformedException e) {
            return refused(bundle, ErrorCode.MALFORMED, "a change: " + e.getMessage());
        }
        Configuration next = change.next();
        BundleResult done =
                BundleResult.of(bundle, 0, new ByteWriter(8).u64(next.epoch()).toBytes());
        boolean inForce = history.epoch() > 0
                && next.digest().equals(history.into(history.epoch()).handover().configuration());
        if (inForce || (ended != null && next.equals(ended.next()))) {
            return new Verdict(done, null);
        }
        if (ended != null || !Charters.ends(next, history.group(), history.epoch())) {
            long epoch = history.epoch() + (ended == null ? 0 : 1);
            return refused(
                    bundle,
                    ErrorCode.WRONG_CONFIGURATION,
                    "another change has won: this one is for epoch " + (next.epoch() - 1)
                            + ", and the cluster is in epoch " + epoch);
        }
        SortedMap<Integer, Long> ready = new TreeMap<>();
        String wrong = null;
        if (change instanceof Change.Decision decision) {
            if (clusterNanos > decision.proposal().expiresNanos()) {
                return refused(bundle, ErrorCode.TIMEOUT, "the change has expired, and nothing was changed");
            }
            decision.ready().forEach(each -> ready.put(each.node(), each.incarnation()));
            wrong = ready.size() < decision.ready().size()
                    ? "a node is ready twice"
                    : violation(decision, ready.keySet());
        } else if (change instanceof Change.Adoption adoption) {
            ready.putAll(adoption.certificate().handover().ready());
            wrong = violation(adoption);
        }
        return wrong == null
                ? new Verdict(done, new EpochEnd(next, ready, version.get()))
                : refused(bundle, ErrorCode.WRONG_CONFIGURATION, wrong);
    }

    private @Nullable String violation(Change.Decision decision, Set<Integer> signers) {
        if (history.group() != 0) {
            return "only group 0 decides changes";
        }
        String lacking = ChangeRules.lacking(history.roster(), decision.proposal(), signers);
        if (lacking != null) {
            return lacking;
        }
        for (Ready ready : decision.ready()) {
            if (!decision.proposal().signedIn(ready, history.cluster(), history.roster(), verifier)) {
                return "node " + ready.node() + " has not signed that it is ready for this change";
            }
        }
        return null;
    }

    private @Nullable String violation(Change.Adoption adoption) {
        if (history.group() == 0) {
            return "group 0 adopts no change";
        }
        if (!adoption.next().digest().equals(adoption.certificate().handover().configuration())) {
            return "the configuration is not the certified one";
        }
        if (adoption.next().group(history.group()).isEmpty()) {
            return "this group was removed, so it has no next epoch";
        }
        // Other voters would have changed the charter, so this group has those that have decided the change.
        return adoption.certificate()
                .violation(
                        new GroupContext(history.cluster(), 0, adoption.next().epoch() - 1),
                        history.roster(),
                        verifier);
    }

    private static Verdict refused(Bundle bundle, ErrorCode code, String why) {
        return new Verdict(BundleResult.failed(bundle, code, why), null);
    }
}
