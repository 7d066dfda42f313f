package io.concordat.simulation;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** How simulated nodes and clients sign. Both have numbers. Stateless, thread-safe. */
public enum Signatures {
    /** Keyed hashes, which cost almost nothing: no simulated replica tries to forge them. */
    HASHES {
        @Override
        public Signer signer(long number) {
            return new KeyedHashSigner(keyed(number));
        }

        @Override
        public Verifier verifier() {
            return (key, message, signature) ->
                    KeyedHashSigner.signature(key, message).equals(signature);
        }
    },
    /** As in production, and many times slower. */
    ED25519 {
        @Override
        public Signer signer(long number) {
            return new Ed25519Signer(keyed(number));
        }

        @Override
        public Verifier verifier() {
            return new Ed25519Verifier();
        }
    };

    public abstract Signer signer(long number);

    public abstract Verifier verifier();

    public Bytes keyOf(long number) {
        return signer(number).publicKey();
    }

    private static Bytes keyed(long number) {
        ByteWriter key = new ByteWriter(32);
        for (int i = 0; i < 4; i++) {
            key.u64(SeededRandom.mix(number * 4 + i + 1));
        }
        return key.toBytes();
    }

    /** The signature is a hash of public key and message. It only differs when one of them differs. */
    private record KeyedHashSigner(Bytes publicKey) implements Signer {
        private static final long PRIME = 0x100000001B3L;
        private static final VarHandle LONGS =
                MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

        @Override
        public Bytes sign(Bytes message) {
            return signature(publicKey, message);
        }

        private static Bytes signature(Bytes key, Bytes message) {
            long mixed = fold(fold(0xCBF29CE484222325L, key), message);
            ByteWriter out = new ByteWriter(64);
            for (int i = 0; i < 8; i++) {
                mixed = SeededRandom.mix(mixed + i);
                out.u64(mixed);
            }
            return out.toBytes();
        }

        /** FNV-1a over words of eight bytes, rotated so that high bits count too, then over the rest. */
        private static long fold(long start, Bytes bytes) {
            byte[] array = bytes.backingArray();
            int at = bytes.backingOffset();
            int end = at + bytes.length();
            long hash = start;
            for (; at + Long.BYTES <= end; at += Long.BYTES) {
                hash = Long.rotateLeft((hash ^ (long) LONGS.get(array, at)) * PRIME, 29);
            }
            for (; at < end; at++) {
                hash = (hash ^ (array[at] & 0xff)) * PRIME;
            }
            return hash;
        }
    }
}
