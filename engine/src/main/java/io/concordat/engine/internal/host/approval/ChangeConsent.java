package io.concordat.engine.internal.host.approval;

import io.concordat.approval.internal.ApprovalBook;
import io.concordat.approval.internal.Approvals;
import io.concordat.approval.internal.ConfigurationDifference;
import io.concordat.approval.internal.ConfigurationFacts;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.Ready;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.host.approval.SignedChanges.Signed;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Collects the approvals of administrators, and signs READY once they suffice. It logs both. Thread-safe; it may wait
 * for the disk.
 */
public final class ChangeConsent {
    private final Supplier<Configuration> configuration;
    private final Readiness readiness;
    private final Logger log;
    private final ApprovalBook book;
    private final SignedChanges signed; // under this
    private final Executor pool;
    private final AtomicReference<@Nullable Hash> audited = new AtomicReference<>();

    /** Whether this node can run a change, whoever has approved it. */
    public interface Readiness {
        void requirePossible(Configuration present, Configuration next) throws StartRefused;

        CompletableFuture<Ready> sign(Configuration present, Proposal proposal) throws StartRefused;
    }

    public ChangeConsent(HostSetup setup, Supplier<Configuration> configuration, Readiness readiness, Logger log) {
        this.configuration = configuration;
        this.readiness = readiness;
        this.log = log;
        this.book = new ApprovalBook(setup.runtime().clock()::monotonicNanos);
        this.signed = new SignedChanges(setup.disk(), setup.cluster());
        this.pool = setup.runtime().pool();
    }

    /** A change that cannot run is refused now, and not only hours later, when the last administrator approves it. */
    public void approve(Bytes key, Configuration next) throws StartRefused {
        Configuration present = configuration.get();
        if (!Threshold.isJoint(present.settings())) {
            throw new StartRefused(ErrorCode.NOT_READY, "it needs no approvals in epoch " + present.epoch());
        }
        readiness.requirePossible(present, next);
        if (book.approve(key, next)) {
            log.info(
                    "Audit: the key {} approves the change {}",
                    key.toHex(),
                    next.digest().toHex());
        }
    }

    /** Refuses if the approval was used. Otherwise no READY of this member rests on that approval, or ever will. */
    public synchronized void withdraw(Bytes key, @Nullable Hash digest) throws IOException, StartRefused {
        if (book.withdraw(key, digest)) {
            log.info("Audit: the key {} withdraws its approval", key.toHex());
        }
        for (Signed change : signed.after(configuration.get())) {
            if (change.approvers().contains(key) && (digest == null || digest.equals(change.digest()))) {
                throw new StartRefused(
                        ErrorCode.WRONG_CONFIGURATION,
                        "it has already signed the change " + change.digest().toHex()
                                + ", which only another change can void");
            }
        }
    }

    public synchronized Approvals approvals(boolean withSigned) throws IOException {
        Configuration present = configuration.get();
        Set<Hash> digests = new LinkedHashSet<>();
        if (withSigned) {
            signed.after(present).forEach(change -> digests.add(change.digest()));
        }
        return new Approvals(book.standing(present).byKey(), digests);
    }

    public synchronized Configuration approved(Hash digest) throws IOException, StartRefused {
        return signed.after(configuration.get()).stream()
                .filter(change -> change.digest().equals(digest))
                .map(Signed::next)
                .findFirst()
                .or(() -> book.configuration(digest))
                .orElseThrow(() -> new StartRefused(ErrorCode.NOT_READY, "it holds no approval of that change"));
    }

    public CompletableFuture<Ready> signForAdministrator(Bytes key, Proposal proposal) throws StartRefused {
        // Read once: the threshold must be that of the epoch which the signature ends.
        Configuration present = configuration.get();
        if (!Threshold.isJoint(present.settings())) {
            return signWithoutApprovals(key, present, proposal);
        }
        Configuration next = proposal.next();
        requireApprovers(present, next);
        return readiness
                .sign(present, proposal)
                .thenApplyAsync(
                        ready -> {
                            audit(key, present, next, useApprovals(present, next));
                            return ready;
                        },
                        pool);
    }

    /** The present configuration, if enough administrators want {@code next} for this node to prepare it. */
    public Configuration requireApproved(Configuration next) throws StartRefused {
        Configuration present = configuration.get();
        if (Threshold.isJoint(present.settings())) {
            requireApprovers(present, next);
        }
        return present;
    }

    /** Before READY leaves. The approvals are counted again, because some may have been withdrawn during the trial. */
    private synchronized List<EnrolledClient> useApprovals(Configuration present, Configuration next) {
        try {
            List<EnrolledClient> approvers = requireApprovers(present, next);
            signed.add(
                    present,
                    new Signed(next, approvers.stream().map(EnrolledClient::key).toList()));
            return approvers;
        } catch (IOException | StartRefused e) {
            throw new CompletionException(e);
        }
    }

    private List<EnrolledClient> requireApprovers(Configuration present, Configuration next) throws StartRefused {
        Approvals approvals = book.standing(present);
        List<EnrolledClient> approvers = approvals.approvers(present, next.digest());
        if (!approvals.suffice(present, next)) {
            throw new StartRefused(
                    ErrorCode.NOT_READY,
                    "it needs " + Threshold.of(present.settings()) + " approvals, so others must repeat theirs,"
                            + "; since its start it has got those of "
                            + ConfigurationFacts.names(approvers));
        }
        return approvers;
    }

    /** The administrators have approved this change when they enrolled the invitation. */
    public CompletableFuture<Ready> signForInvited(Bytes key, Proposal proposal) throws StartRefused {
        return signWithoutApprovals(key, configuration.get(), proposal);
    }

    private CompletableFuture<Ready> signWithoutApprovals(Bytes key, Configuration present, Proposal proposal)
            throws StartRefused {
        return readiness.sign(present, proposal).thenApply(ready -> {
            audit(key, present, proposal.next(), List.of());
            return ready;
        });
    }

    private void audit(Bytes key, Configuration present, Configuration next, List<EnrolledClient> approvers) {
        // A change that waits for a learner asks several times a second.
        Hash request = Hash.of(key, next.digest().bytes());
        if (!request.equals(audited.getAndSet(request)) && log.isInfoEnabled()) {
            log.info(
                    "Audit: the key {} asks for {}, and this node is ready for that change ({}{}): {}",
                    key.toHex(),
                    next,
                    next.digest().toHex(),
                    approvers.isEmpty() ? "" : ", approved by " + ConfigurationFacts.names(approvers),
                    String.join("; ", ConfigurationDifference.between(present, next)));
        }
    }
}
