package io.concordat.engine.internal.context;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import java.util.concurrent.atomic.LongAdder;

/** Counts signatures, verifications and evidence of a node, for status. Thread-safe. */
public final class CryptoCounters {
    public final LongAdder signatures = new LongAdder();
    public final LongAdder verifications = new LongAdder();
    public final LongAdder byzantineReports = new LongAdder();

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

    Verifier counting(Verifier verifier) {
        return (key, message, signature) -> {
            verifications.increment();
            return verifier.verify(key, message, signature);
        };
    }
}
