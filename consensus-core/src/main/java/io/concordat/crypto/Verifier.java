package io.concordat.crypto;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.crypto.internal.NativeKey;
import java.math.BigInteger;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.LongAdder;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.math.ec.rfc8032.Ed25519.PublicPoint;
import org.jspecify.annotations.Nullable;

/** Verifies signatures. Thread-safe. */
public interface Verifier {
    boolean verify(Bytes publicKey, Bytes message, Bytes signature);

    /**
     * A message with a missing, unexpected or invalid signature. After sixteen of these in a second the sender is
     * disconnected.
     */
    static final class BadSignatureException extends Exception {
        private static final long serialVersionUID = 1L;

        public BadSignatureException(String message) {
            super(message);
        }
    }

    /**
     * Verifies Ed25519 signatures strictly, so that a signature cannot be changed into another valid one. Rejects wrong
     * lengths, a non-canonical S, and public keys that are invalid, of small order or outside the prime-order subgroup.
     * Thread-safe.
     */
    static final class Ed25519Verifier implements Verifier {
        private static final int KEYS = 4_096;
        /** The group's order, 2^252 + 27742317777372353535851937790883648493. */
        private static final Bytes ORDER = order();

        private final ConcurrentMap<Bytes, Optional<ValidKey>> keys = new ConcurrentHashMap<>();
        private final LongAdder verifications = new LongAdder();

        private record ValidKey(PublicPoint point, NativeKey fast) {}

        @Override
        public boolean verify(Bytes publicKey, Bytes message, Bytes signature) {
            if (publicKey.length() != Ed25519.PUBLIC_KEY_SIZE
                    || signature.length() != Ed25519.SIGNATURE_SIZE
                    || !canonical(signature)) {
                return false;
            }
            ValidKey key = decoded(publicKey);
            if (key == null) {
                return false;
            }
            verifications.increment();
            if (key.fast().confirms(message, signature)) {
                return true;
            }
            byte[] text = message.backingOffset() == 0 ? message.backingArray() : message.toArray();
            byte[] proof = signature.backingArray();
            return Ed25519.verify(proof, signature.backingOffset(), key.point(), text, 0, message.length());
        }

        public long verifications() {
            return verifications.sum();
        }

        /** Decoded keys are cached: decoding costs about as much as a verification, and there are few keys. */
        private @Nullable ValidKey decoded(Bytes key) {
            Optional<ValidKey> known = keys.get(key);
            if (known == null) {
                known = Optional.ofNullable(Ed25519.validatePublicKeyFullExport(key.toArray(), 0))
                        .map(point -> new ValidKey(point, NativeKey.ofPublicKey(key)));
                if (keys.size() >= KEYS) {
                    keys.clear();
                }
                keys.put(key.compact(), known);
            }
            return known.orElse(null);
        }

        /** Whether S, the second half, little-endian, is below the group's order (RFC 8032 §5.1.7). */
        private static boolean canonical(Bytes signature) {
            for (int i = 31; i >= 0; i--) {
                int s = signature.get(32 + i) & 0xff;
                int l = ORDER.get(i) & 0xff;
                if (s != l) {
                    return s < l;
                }
            }
            return false;
        }

        private static Bytes order() {
            byte[] big = BigInteger.TWO
                    .pow(252)
                    .add(new BigInteger("27742317777372353535851937790883648493"))
                    .toByteArray();
            byte[] little = new byte[32];
            for (int i = 0; i < big.length; i++) {
                little[i] = big[big.length - 1 - i];
            }
            return Bytes.wrap(little);
        }
    }

    /**
     * Verifies each signature once, because certificates and batches repeat them. Caches the most recent valid
     * ones by the digest of key, message and signature. Invalid ones are not cached, because correct nodes do not send
     * them. Thread-safe.
     */
    static final class CachingVerifier implements Verifier {

        private final Verifier verifier;
        private final RecentHashes right = new RecentHashes();

        public CachingVerifier(Verifier verifier) {
            this.verifier = verifier;
        }

        @Override
        public boolean verify(Bytes publicKey, Bytes message, Bytes signature) {
            if (publicKey.length() != 32 || signature.length() != 64) {
                return false;
            }
            // Key and signature have fixed lengths, so the concatenation is unambiguous.
            Hash name = Hash.of(publicKey, signature, message);
            if (right.contains(name)) {
                return true;
            }
            boolean holds = verifier.verify(publicKey, message, signature);
            if (holds) {
                right.add(name);
            }
            return holds;
        }
    }
}
