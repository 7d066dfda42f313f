package io.concordat.engine.internal.approval;

import io.concordat.approval.internal.ApprovalBook;
import io.concordat.approval.internal.Approvals;
import io.concordat.approval.internal.ConfigurationFacts;
import io.concordat.approval.internal.Threshold;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.ConfigurationDifference;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.Ready;
import io.concordat.engine.HostSetup;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Collects the approvals of administrators, and signs READY once they suffice. It logs both. Thread-safe. */
public final class ChangeConsent {
    private final Supplier<Configuration> configuration;
    private final Readiness readiness;
    private final Logger log;
    private final ApprovalBook book;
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

    public void withdraw(Bytes key, @Nullable Hash digest) {
        if (book.withdraw(key, digest)) {
            log.info("Audit: the key {} withdraws its approval", key.toHex());
        }
    }

    public Approvals approvals() {
        return book.standing(configuration.get());
    }

    public Configuration approved(Hash digest) throws StartRefused {
        return book.configuration(digest)
                .orElseThrow(() -> new StartRefused(ErrorCode.NOT_READY, "it holds no approval of that change"));
    }

    public CompletableFuture<Ready> signForAdministrator(Bytes key, Proposal proposal) throws StartRefused {
        // Read once: the threshold must be that of the epoch which the signature ends.
        Configuration present = configuration.get();
        Approvals approvals = book.standing(present);
        List<String> approvers = ConfigurationFacts.names(
                approvals.approvers(present, proposal.next().digest()));
        if (Threshold.isJoint(present.settings()) && !approvals.suffice(present, proposal.next())) {
            throw new StartRefused(
                    ErrorCode.NOT_READY,
                    "it needs " + Threshold.of(present.settings()) + " approvals, so others must repeat theirs,"
                            + " with release 0.7 or later; since its start it has got those of " + approvers);
        }
        return sign(key, present, proposal, approvers);
    }

    /** The administrators have approved this change when they enrolled the invitation. */
    public CompletableFuture<Ready> signForInvited(Bytes key, Proposal proposal) throws StartRefused {
        return sign(key, configuration.get(), proposal, List.of());
    }

    private CompletableFuture<Ready> sign(Bytes key, Configuration present, Proposal proposal, List<String> approvers)
            throws StartRefused {
        Configuration next = proposal.next();
        return readiness.sign(present, proposal).thenApply(ready -> {
            // A change that waits for a learner asks several times a second.
            Hash request = Hash.of(key, next.digest().bytes());
            if (!request.equals(audited.getAndSet(request)) && log.isInfoEnabled()) {
                log.info(
                        "Audit: the key {} asks for {}, and this node is ready for that change ({}{}): {}",
                        key.toHex(),
                        next,
                        next.digest().toHex(),
                        approvers.isEmpty() ? "" : ", approved by " + approvers,
                        String.join("; ", ConfigurationDifference.between(present, next)));
            }
            return ready;
        });
    }
}
