package io.concordat.etcd.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochMembers;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;

/**
 * A member's public key, followed by its signature. The store's secret is part of the state, so every backup contains
 * it. From engine revision 5 on, a token or a command therefore also needs a seal, which only a present member can
 * make, and every member can check. Thread-safe.
 */
public final class MemberSeal {

    /** Over the code of a token. */
    public static final MemberSeal OF_TOKEN = new MemberSeal("concordat/etcd/token-seal/1\n");

    /** Over the client key with which a member sends commands. Logs contain it, but it serves no other key. */
    public static final MemberSeal OF_CLIENT_KEY = new MemberSeal("concordat/etcd/client-seal/1\n");

    private static final int KEY_BYTES = 32;
    private static final int SIGNATURE_BYTES = Signer.Ed25519Signer.SIGNATURE_LENGTH;

    private final Bytes domain;

    /** The same few seals come with every call. */
    private final Verifier verifier = new Verifier.CachingVerifier(new Verifier.Ed25519Verifier());

    private MemberSeal(String domain) {
        this.domain = Bytes.utf8(domain);
    }

    public Bytes make(Signer member, Bytes content) {
        return Bytes.concat(member.publicKey(), member.sign(Bytes.concat(domain, content)));
    }

    public boolean isValid(Bytes seal, Bytes content, EpochMembers members) {
        if (seal.length() != KEY_BYTES + SIGNATURE_BYTES) {
            return false;
        }
        Bytes key = seal.slice(0, KEY_BYTES);
        return members.isMemberKey(key)
                && verifier.verify(key, Bytes.concat(domain, content), seal.slice(KEY_BYTES, SIGNATURE_BYTES));
    }
}
