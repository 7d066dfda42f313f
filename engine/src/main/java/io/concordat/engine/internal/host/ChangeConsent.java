package io.concordat.engine.internal.host;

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
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Collects the approvals of administrators, and signs READY once they suffice. It logs both. Thread-safe. */
final class ChangeConsent {
    private final HostedGroups groups;
    private final ChangeReadiness readiness;
    private final Logger log;
    private final ApprovalBook book;
    private final AtomicReference<@Nullable Hash> audited = new AtomicReference<>();

    ChangeConsent(HostedGroups groups, ChangeReadiness readiness, Logger log) {
        this.groups = groups;
        this.readiness = readiness;
        this.log = log;
        this.book = new ApprovalBook(groups.node().setup().runtime().clock()::monotonicNanos);
    }

    /** A change that cannot run is refused now, and not only hours later, when the last administrator approves it. */
    void approve(Bytes key, Configuration next) throws StartRefused {
        Configuration present = groups.configuration();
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

    void withdraw(Bytes key, @Nullable Hash digest) {
        if (book.withdraw(key, digest)) {
            log.info("Audit: the key {} withdraws its approval", key.toHex());
        }
    }

    Approvals approvals() {
        return book.standing(groups.configuration());
    }

    Configuration approved(Hash digest) throws StartRefused {
        return book.configuration(digest)
                .orElseThrow(() -> new StartRefused(ErrorCode.NOT_READY, "it holds no approval of that change"));
    }

    CompletableFuture<Ready> signForAdministrator(Bytes key, Proposal proposal) throws StartRefused {
        // Read once: the threshold must be that of the epoch which the signature ends.
        Configuration present = groups.configuration();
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
    CompletableFuture<Ready> signForInvited(Bytes key, Proposal proposal) throws StartRefused {
        return sign(key, groups.configuration(), proposal, List.of());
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
