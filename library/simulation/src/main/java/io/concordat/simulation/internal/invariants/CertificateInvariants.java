package io.concordat.simulation.internal.invariants;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.crypto.Verifier;
import java.util.HashSet;
import java.util.Set;

/**
 * A correct node stores and passes on only certificates that prove what was decided. The signatures are counted here
 * once more, because a forger can also attach too few of them to a true handover.
 */
public final class CertificateInvariants {
    private final Checks checks;
    private final EpochInvariants epochs;
    private final Verifier verifier;

    /** Only looked up. */
    private final Set<HandoverCertificate> proved = new HashSet<>();

    public CertificateInvariants(Checks checks, EpochInvariants epochs, Verifier verifier) {
        this.checks = checks;
        this.epochs = epochs;
        this.verifier = verifier;
    }

    /** {@code node} holds these certificates for {@code group}, and this configuration. */
    public void holds(int node, int group, EpochUpdate update) {
        update.certificates().forEach(certificate -> holds(node, group, certificate));
        Configuration configuration = update.configuration();
        checks.require(
                configuration == null
                        || (epochs.exists(configuration.epoch())
                                && configuration.equals(epochs.configuration(configuration.epoch()))),
                "one-successor",
                () -> "node " + node + " accepts a configuration that was not decided, " + configuration);
    }

    private void holds(int node, int group, HandoverCertificate certificate) {
        GroupContext ended = certificate.handover().ended();
        // A group that began later has the certificates of group 0 up to its first epoch.
        checks.require(
                ended.group() == group
                        || (ended.group() == 0
                                && epochs.exists(ended.epoch())
                                && epochs.configuration(ended.epoch())
                                        .group(group)
                                        .isEmpty()),
                "certified-by-quorum",
                () -> "node " + node + " accepts a certificate of group " + ended.group() + " for group " + group);
        if (proved.add(certificate)) {
            epochs.certified(node, certificate.handover());
            checks.require(
                    epochs.exists(ended.epoch())
                            && isSigned(
                                    certificate,
                                    epochs.configuration(ended.epoch()).roster()),
                    "certified-by-quorum",
                    () -> "node " + node + " accepts the end of epoch " + ended.epoch() + " of group " + group
                            + " in the names of " + certificate.signatures().keySet()
                            + ", of which too few are voters that have signed it");
        }
    }

    private boolean isSigned(HandoverCertificate certificate, Roster roster) {
        Bytes signed = certificate.handover().signedBytes();
        long signers = roster.voters().stream()
                .filter(voter -> {
                    Bytes signature = certificate.signatures().get(voter.node());
                    return signature != null && verifier.verify(voter.key(), signed, signature);
                })
                .count();
        return signers >= roster.quorum();
    }
}
