package io.concordat.engine.internal.context;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.change.epoch.EpochHost;
import io.concordat.engine.internal.change.epoch.FixedEpoch;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.transport.Transport.Lane;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the groups of a node share.
 *
 * @param setup for the parts that are the same in all epochs
 * @param readLoop for reading logs; it never calls users' code
 * @param failed stops the whole node; any thread, any number of times
 */
public record NodeParts(
        HostSetup setup,
        EpochHost epochs,
        LogWriter writer,
        Loop readLoop,
        PeerIncarnations incarnations,
        SharedByGroups shared,
        ConfirmedStates confirmed,
        Consumer<String> failed) {
    /** Whether this node can leave epoch 0. */
    public boolean changes() {
        return !(epochs instanceof FixedEpoch);
    }

    /** The newest one of the whole cluster that this node has verified; null in epoch 0. */
    public @Nullable Configuration newestConfiguration() {
        return changes() ? epochs.known().configuration() : null;
    }

    public CryptoCounters counters() {
        return shared.counters;
    }

    public Verifier verifier() {
        return counters().counting(setup.verifier());
    }

    public InlineTime inlineTime() {
        return shared.inlineTime;
    }

    /** Whether a piece of a snapshot, or an answer with old entries, is in transit from or to {@code node}. */
    public boolean bulkInTransit(int node) {
        return setup.transport().inTransit(node, Lane.BULK);
    }

    public long now() {
        return setup.runtime().clock().monotonicNanos();
    }

    /** This node's signer in {@code epoch}, or in the one before if it has just left; null if it has none. */
    public @Nullable Signer signer(EpochHistory history, long epoch) {
        Signer signer = history.memberAround(epoch, setup.self())
                .map(own -> epochs.signer(own.key()))
                .orElse(null);
        return signer == null ? null : counters().counting(signer);
    }
}
