package io.concordat.crypto.internal;

import io.concordat.bytes.Bytes;
import io.concordat.platform.internal.JdkProviders;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Provider;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * One Ed25519 key in the {@link NativeProvider}. Each call may decline; then the caller uses Bouncy Castle.
 * Thread-safe.
 */
public final class NativeKey {
    // What precedes the 32 bytes of a key in its DER encoding (RFC 8410).
    private static final Bytes PRIVATE = Bytes.wrap(HexFormat.of().parseHex("302e020100300506032b657004220420"));
    private static final Bytes PUBLIC = Bytes.wrap(HexFormat.of().parseHex("302a300506032b6570032100"));
    /** The provider keeps a buffer as large as the longest message, and refuses more than 1 MiB. */
    private static final int LONGEST_MESSAGE = 4 << 10;

    private final byte[] encoded;
    private final boolean signs;
    /** Importing a key costs more than a signature. There are as many as threads have used at once. */
    private final Queue<Signature> idle = new ConcurrentLinkedQueue<>();

    private volatile boolean refused;

    private NativeKey(Bytes encoded, boolean signs) {
        this.encoded = encoded.toArray();
        this.signs = signs;
    }

    public static NativeKey ofSeed(Bytes seed) {
        return new NativeKey(Bytes.concat(PRIVATE, seed), true);
    }

    /** The key must be of prime order. */
    public static NativeKey ofPublicKey(Bytes key) {
        return new NativeKey(Bytes.concat(PUBLIC, key), false);
    }

    /** Ed25519 is deterministic, so these are the bytes that every library returns. Null if it declines. */
    public byte @Nullable [] sign(Bytes message) {
        try {
            Signature signature = begin(message);
            if (signature == null) {
                return null;
            }
            byte[] signed = signature.sign();
            idle.add(signature);
            return signed;
        } catch (GeneralSecurityException e) {
            return null;
        }
    }

    /**
     * False is no verdict. The provider checks the equation of RFC 8032 without the cofactor and Bouncy Castle with it,
     * so Bouncy Castle accepts all that is confirmed here, and more. Members agree only if it has the last word.
     */
    public boolean confirms(Bytes message, Bytes proof) {
        try {
            Signature signature = begin(message);
            if (signature == null) {
                return false;
            }
            boolean holds = signature.verify(proof.backingArray(), proof.backingOffset(), proof.length());
            idle.add(signature);
            return holds;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private @Nullable Signature begin(Bytes message) throws GeneralSecurityException {
        Provider provider = NativeProvider.forUse();
        if (provider == null || refused || message.length() > LONGEST_MESSAGE) {
            return null;
        }
        Signature signature = idle.poll();
        if (signature == null) {
            signature = imported(provider);
        }
        if (signature != null) {
            signature.update(message.backingArray(), message.backingOffset(), message.length());
        }
        return signature;
    }

    private @Nullable Signature imported(Provider provider) {
        try {
            Signature signature = Signature.getInstance("Ed25519", provider);
            KeyFactory keys = JdkProviders.keys("Ed25519");
            if (signs) {
                signature.initSign(keys.generatePrivate(new PKCS8EncodedKeySpec(encoded)));
            } else {
                signature.initVerify(keys.generatePublic(new X509EncodedKeySpec(encoded)));
            }
            return signature;
        } catch (GeneralSecurityException | RuntimeException e) {
            refused = true;
            return null;
        }
    }
}
