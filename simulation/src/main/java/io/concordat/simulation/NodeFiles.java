package io.concordat.simulation;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochHistory;
import io.concordat.crypto.Signer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a node keeps beside its data: its private keys and the epochs that it has learned. Writes are atomic. */
final class NodeFiles {
    private final int node;
    private final Signatures signatures;
    private final EpochHistory atJoin;
    private final List<Signer> keys = new ArrayList<>();
    private EpochHistory history;

    NodeFiles(int node, Signatures signatures, EpochHistory history) {
        this.node = node;
        this.signatures = signatures;
        this.atJoin = history;
        this.history = history;
        keys.add(signatures.signer(node));
    }

    EpochHistory history() {
        return history;
    }

    void learned(EpochHistory newer) {
        history = newer.epoch() > history.epoch() ? newer : history;
    }

    /** The operator has set the node up again from the files with which it joined. */
    void forgetEpochs() {
        history = atJoin;
    }

    @Nullable
    Signer signer(Bytes publicKey) {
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
