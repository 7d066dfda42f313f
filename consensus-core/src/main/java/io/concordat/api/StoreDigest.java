package io.concordat.api;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A hash of a set of entries, for {@link DurableStore#summary}. A change costs only the changed entry, and the order of
 * changes has no effect. Add an entry only while it is absent. Not thread-safe.
 *
 * <p>It is the lattice hash of Bellare and Micciancio with the sizes of LtHash (Lewi et al., 2019): each entry is
 * expanded to 1,024 numbers of 16 bits, which are summed. The expansion is AES in counter mode, keyed by the entry's
 * SHA-256. A sum or XOR of plain hashes would be shorter, but collisions of those can be computed.
 */
public final class StoreDigest {
    /** The length of {@link #encode}. */
    public static final int BYTES = 2_048;

    private static final byte[] ZEROS = new byte[BYTES];
    private static final IvParameterSpec FIRST_BLOCK = new IvParameterSpec(new byte[16]);

    private final short[] sums = new short[BYTES / 2];
    private final short[] entry = new short[BYTES / 2];
    private final byte[] expanded = new byte[BYTES];
    private final Cipher cipher;

    /** Creates the digest of the empty set. */
    public StoreDigest() {
        try {
            cipher = Cipher.getInstance("AES/CTR/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no AES in counter mode", e);
        }
    }

    /** Continues from what {@link #encode} has returned. */
    public static StoreDigest decode(Bytes encoded) {
        if (encoded.length() != BYTES) {
            throw new IllegalArgumentException("a digest has " + BYTES + " bytes, not " + encoded.length());
        }
        StoreDigest digest = new StoreDigest();
        ByteBuffer.wrap(encoded.toArray()).asShortBuffer().get(digest.sums);
        return digest;
    }

    public void add(Bytes key, Bytes value) {
        expand(key, value);
        for (int i = 0; i < sums.length; i++) {
            sums[i] = (short) (sums[i] + entry[i]);
        }
    }

    /** {@code value} is the one that was added. */
    public void remove(Bytes key, Bytes value) {
        expand(key, value);
        for (int i = 0; i < sums.length; i++) {
            sums[i] = (short) (sums[i] - entry[i]);
        }
    }

    private void expand(Bytes key, Bytes value) {
        Hash seed = Hash.of(new ByteWriter(4).u32(key.length()).toBytes(), key, value);
        try {
            cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(seed.bytes().toArray(), "AES"), FIRST_BLOCK);
            cipher.doFinal(ZEROS, 0, BYTES, expanded);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no AES with keys of 256 bits", e);
        }
        ByteBuffer.wrap(expanded).asShortBuffer().get(entry);
    }

    /** To be stored with a checkpoint, so that a start need not read all entries. */
    public Bytes encode() {
        ByteBuffer encoded = ByteBuffer.allocate(BYTES);
        encoded.asShortBuffer().put(sums);
        return Bytes.wrap(encoded.array());
    }

    public Hash hash() {
        return Hash.of(encode());
    }
}
