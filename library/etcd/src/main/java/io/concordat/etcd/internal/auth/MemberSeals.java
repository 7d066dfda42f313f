package io.concordat.etcd.internal.auth;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochMembers;
import io.concordat.change.internal.MemberIdentity;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.crypto.Signer;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.MemberSeal;
import org.jspecify.annotations.Nullable;

/** Makes and checks {@link MemberSeal}s at one node, by the configuration with which it runs now. Thread-safe. */
public final class MemberSeals {
    private final MemberIdentity member;
    private volatile @Nullable InEpoch known;

    private record InEpoch(long epoch, Signer signer, Bytes ofClientKey) {}

    public MemberSeals(MemberIdentity member) {
        this.member = member;
    }

    /** Is sent before an upgrade too, because the command may be executed after the upgrade. */
    public Bytes ofClientKey() {
        return present().ofClientKey();
    }

    /** Empty in a revision whose tokens have no seal. */
    Bytes ofToken(Bytes code) {
        return sealsTokens(member.configuration())
                ? MemberSeal.OF_TOKEN.make(present().signer(), code)
                : Bytes.EMPTY;
    }

    boolean acceptsToken(Bytes code, Bytes seal) {
        Configuration now = member.configuration();
        return !sealsTokens(now) || MemberSeal.OF_TOKEN.isValid(seal, code, EpochMembers.of(now.roster()));
    }

    private static boolean sealsTokens(Configuration configuration) {
        return configuration.revision() >= Revisions.SEALED_ETCD_TOKENS;
    }

    private InEpoch present() {
        long epoch = member.configuration().epoch();
        InEpoch present = known;
        if (present == null || present.epoch() != epoch) {
            Signer signer = member.memberSigner();
            if (signer == null) {
                // The node has been removed, so its clients must go to another one.
                throw EtcdError.STOPPED.exception();
            }
            present = new InEpoch(epoch, signer, MemberSeal.OF_CLIENT_KEY.make(signer, member.clientKey()));
            known = present;
        }
        return present;
    }
}
