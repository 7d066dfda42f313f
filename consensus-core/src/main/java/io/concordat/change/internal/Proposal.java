package io.concordat.change.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;

/**
 * A change that members are asked to sign.
 *
 * @param expiresNanos cluster time of group 0. The statements of an abandoned change must not stay usable
 * @param unanimous whether all new voters must be ready, see {@link ChangeRules#needsAllVoters}. It is signed, so
 *     that execution need not know the present versions, which epoch 0 does not log
 */
public record Proposal(Configuration next, long expiresNanos, boolean unanimous) {
    private static final Bytes DOMAIN = Bytes.utf8("concordat/ready/1\n");

    public Ready sign(Signer signer, Bytes cluster, int node, long incarnation) {
        return new Ready(node, incarnation, signer.sign(signedBytes(cluster, node, incarnation)));
    }

    /** Whether a member of {@code present} has signed {@code ready} for this proposal. */
    public boolean signedIn(Ready ready, Bytes cluster, Roster present, Verifier verifier) {
        Bytes signed = signedBytes(cluster, ready.node(), ready.incarnation());
        return present.member(ready.node())
                .filter(member -> verifier.verify(member.key(), signed, ready.signature()))
                .isPresent();
    }

    private Bytes signedBytes(Bytes cluster, int node, long incarnation) {
        return new ByteWriter(128)
                .raw(DOMAIN)
                .raw(cluster)
                .raw(next.digest().bytes())
                .u64(expiresNanos)
                .flag(unanimous)
                .u32(node)
                .u64(incarnation)
                .toBytes();
    }

    public ByteWriter encode(ByteWriter out) {
        return out.sized(next.encode()).u64(expiresNanos).flag(unanimous);
    }

    public static Proposal decode(ByteReader in) throws MalformedException {
        return new Proposal(Configuration.decode(in.sized(Configuration.MAX_BYTES)), in.u64(), in.flag());
    }
}
