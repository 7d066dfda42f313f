package io.concordat.simulation.internal.cluster;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.crypto.Signer;
import io.concordat.simulation.Signatures;
import io.concordat.simulation.internal.plan.Machines;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node keeps beside its data: its private keys, the epochs that it has learned, and perhaps an outdated epoch 0.
 * Writes are atomic.
 */
public final class NodeFiles {
    private final int node;
    private final Signatures signatures;
    private final EpochHistory atJoin;
    private final List<Signer> keys = new ArrayList<>();
    private EpochHistory history;
    private @Nullable Configuration unedited;

    NodeFiles(int node, Signatures signatures, EpochHistory history) {
        this.node = node;
        this.signatures = signatures;
        this.atJoin = history;
        this.history = history;
        keys.add(signatures.signer(node));
    }

    public EpochHistory history() {
        return history;
    }

    /** Epoch 0 as these files have it; {@code ofOthers} unless the node has missed an edit. */
    Configuration first(Configuration ofOthers) {
        return unedited == null ? ofOthers : unedited;
    }

    /** The node stays with {@code first}, whatever the others get; with null it gets their files again. */
    public void keep(@Nullable Configuration first) {
        unedited = first;
    }

    public void learned(EpochHistory newer) {
        history = newer.epoch() > history.epoch() ? newer : history;
    }

    /** The operator has set the node up again from the files with which it joined. */
    public void forgetEpochs() {
        history = atJoin;
    }

    public @Nullable Signer signer(Bytes publicKey) {
        return keys.stream()
                .filter(key -> key.publicKey().equals(publicKey))
                .findFirst()
                .orElse(null);
    }

    /** The key that the newest known epoch names, or the one that the node had when it was removed. */
    Signer currentKey() {
        for (long epoch = history.epoch(); epoch >= 0; epoch--) {
            Signer key = history.roster(epoch)
                    .member(node)
                    .map(member -> signer(member.key()))
                    .orElse(null);
            if (key != null) {
                return key;
            }
        }
        return keys.get(0);
    }

    /** A key that is not in use yet; the same one until it is. */
    Bytes spareKey() {
        if (keys.indexOf(currentKey()) == keys.size() - 1) {
            keys.add(signatures.signer(Machines.key(node, keys.size())));
        }
        return keys.get(keys.size() - 1).publicKey();
    }
}
