package io.concordat.change.internal;

import io.concordat.change.Roster;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An epoch of a group, with the certificates that lead to it. Longer chains share it, so a new group copies nothing of
 * the past of group 0. Searches take logarithmic time, through skew-binary jumps. Thread-safe.
 */
final class CertificateChain {
    final long epoch;
    final Roster roster;

    /** In epoch 0, this object. */
    final CertificateChain previous;

    private final CertificateChain jump;
    private final int length;
    private volatile @Nullable KeptCertificate last;

    /** Epoch 0. */
    CertificateChain(Roster first) {
        this.epoch = 0;
        this.roster = first;
        this.previous = this;
        this.jump = this;
        this.length = 0;
    }

    /** {@code verified} ends the epoch of {@code previous}. */
    CertificateChain(CertificateChain previous, HandoverCertificate verified) {
        KeptCertificate kept = KeptCertificate.of(verified, previous.roster);
        CertificateChain far = previous.jump;
        this.epoch = verified.handover().nextEpoch();
        this.roster = kept.next();
        this.previous = previous;
        this.jump = previous.length - far.length == far.length - far.jump.length ? far.jump : previous;
        this.length = previous.length + 1;
        this.last = kept;
    }

    HandoverCertificate certificate() {
        return Objects.requireNonNull(last, "epoch 0 has no certificate").certificate();
    }

    /** See {@link KeptCertificate}. */
    void pack() {
        last = Objects.requireNonNull(last).packed();
    }

    /** The chain of the last epoch that is not after {@code wanted}, which is 0 to {@link #epoch}. */
    CertificateChain at(long wanted) {
        return wanted == epoch ? this : after(wanted).previous;
    }

    /** The chain of the first epoch after {@code earlier}, which is below {@link #epoch}. */
    CertificateChain after(long earlier) {
        Objects.checkIndex(earlier, epoch);
        CertificateChain found = this;
        while (found.previous.epoch > earlier) {
            found = found.jump.epoch > earlier ? found.jump : found.previous;
        }
        return found;
    }
}
