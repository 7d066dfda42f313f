package io.concordat.benchmark.floor;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * A message of the floor. Its header has a number, a SHA-256, and an Ed25519 signature of both. As in Concordat, a
 * signature covers only the header, and each process hashes a payload once.
 */
final class Message {
    static final int DIGEST_BYTES = 32;

    private static final int SIGNED_BYTES = Long.BYTES + DIGEST_BYTES;
    static final int HEADER_BYTES = SIGNED_BYTES + Signer.Ed25519Signer.SIGNATURE_LENGTH;

    /** All processes have one key. That costs as much as different keys. */
    private static final Signer SIGNER = new Signer.Ed25519Signer(Bytes.wrap(new byte[32]));

    private static final Bytes KEY = SIGNER.publicKey();
    private static final Verifier VERIFIER = new Verifier.Ed25519Verifier();

    private final byte[] header;
    private final byte[] payload;

    Message(byte[] header, byte[] payload) {
        this.header = header;
        this.payload = payload;
    }

    static Message signed(long number, byte[] digest, byte[] payload) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(number).put(digest);
        header.put(SIGNER.sign(Bytes.wrap(header.array(), 0, SIGNED_BYTES)).toArray());
        return new Message(header.array(), payload);
    }

    /** Under Raft, replies to clients are not signed. */
    static Message unsigned(long number, byte[] payload) {
        return new Message(ByteBuffer.allocate(HEADER_BYTES).putLong(number).array(), payload);
    }

    static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has it", e);
        }
    }

    byte[] header() {
        return header;
    }

    byte[] payload() {
        return payload;
    }

    int length() {
        return header.length + payload.length;
    }

    long number() {
        return ByteBuffer.wrap(header).getLong();
    }

    void checkSignature() {
        Bytes signature = Bytes.wrap(header, SIGNED_BYTES, HEADER_BYTES - SIGNED_BYTES);
        if (!VERIFIER.verify(KEY, Bytes.wrap(header, 0, SIGNED_BYTES), signature)) {
            throw new IllegalStateException("message " + number() + " has a wrong signature");
        }
    }

    void checkPayload() {
        if (!Arrays.equals(sha256(payload), 0, DIGEST_BYTES, header, Long.BYTES, SIGNED_BYTES)) {
            throw new IllegalStateException("message " + number() + " has a wrong digest");
        }
    }
}
