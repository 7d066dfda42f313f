package io.concordat.engine.internal.order.peers;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochHistory;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.handover.EpochHost;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Signs and verifies for a node. It counts that work, and the evidence against peers, for status. Thread-safe. */
public final class NodeCrypto {
    public final LongAdder signatures = new LongAdder();
    public final LongAdder verifications = new LongAdder();
    public final LongAdder byzantineReports = new LongAdder();
    public final Verifier verifier;
    /** For signatures that arrive several times: within certificates, or shared by the messages of many groups. */
    public final Verifier cachingVerifier;

    private final int self;
    private final EpochHost keys;

    public NodeCrypto(HostSetup setup, EpochHost keys) {
        this.self = setup.self();
        this.keys = keys;
        this.verifier = counting(setup.verifier());
        this.cachingVerifier = new Verifier.CachingVerifier(verifier);
    }

    /** This node's signer in {@code epoch}, or in the one before if it has just left; null if it has none. */
    public @Nullable Signer signer(EpochHistory history, long epoch) {
        Signer signer = history.memberAround(epoch, self)
                .map(own -> keys.signer(own.key()))
                .orElse(null);
        return signer == null ? null : counting(signer);
    }

    public Signer counting(Signer signer) {
        return new Signer() {
            @Override
            public Bytes publicKey() {
                return signer.publicKey();
            }

            @Override
            public Bytes sign(Bytes message) {
                signatures.increment();
                return signer.sign(message);
            }
        };
    }

    private Verifier counting(Verifier verifier) {
        return (key, message, signature) -> {
            verifications.increment();
            return verifier.verify(key, message, signature);
        };
    }
}
