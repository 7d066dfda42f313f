package io.concordat.engine.internal.log;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Membership;
import io.concordat.engine.internal.log.LogAudit.AuditTerms;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.ProofRules;
import io.concordat.protocol.ProofRules.ProofContext;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What {@link LogAudit} checks in a log that has entered a later epoch. The first entry of each epoch follows from its
 * certificate. The chain leads there, so it proves all entries before it, whatever their protocol was.
 */
final class EpochAudit {
    private final EpochHistory history;
    private final AuditTerms terms;
    private final Function<String, ProofRules> protocols;
    private final LogTail first;

    EpochAudit(EpochHistory history, AuditTerms terms, Function<String, ProofRules> protocols) {
        this.history = history;
        this.terms = terms;
        this.protocols = protocols;
        this.first = EpochRecords.firstPosition(history);
    }

    /** Later entries, and only those, have the proofs of the present protocol. */
    long firstIndex() {
        return first.index();
    }

    ProofRules rules(long epoch) {
        return protocols.apply(history.roster(epoch).protocol());
    }

    ProofContext context(long epoch) {
        return new ProofContext(
                history.context(epoch),
                history.roster(epoch).membership(epoch),
                terms.verifier(),
                EpochRecords.ANY_SIZE);
    }

    /** The error in the beginning of a compacted log, or null. */
    @Nullable
    String start(LogStart start) {
        for (Membership found : List.of(start.membership(), start.snapshot().membership())) {
            long epoch = found.epoch();
            if (epoch > history.epoch()
                    || !found.withoutClients().equals(history.roster(epoch).membership(epoch))) {
                return "its members are not those of epoch " + epoch;
            }
        }
        LogTail boundary = start.boundary();
        return boundary.index() == first.index() && !boundary.hash().equals(first.hash())
                ? "it is not the first entry of epoch " + history.epoch()
                : null;
    }

    /** The error in an entry that begins an epoch or claims to, or null. */
    @Nullable
    String entry(LogEntry entry) {
        long epoch = history.epochAt(entry.index());
        if (epoch == 0) {
            return null;
        }
        if (entry.index() != history.boundary(epoch).index() + 1) {
            return entry.batch().membership() == null ? null : "it names members, and begins no epoch";
        }
        return entry.hash().equals(EpochRecords.first(history.upTo(epoch)).hash())
                ? null
                : "the voters have certified another beginning of epoch " + epoch;
    }

    /** Evidence is kept for ever and names no epoch. It must hold in one of them. */
    @Nullable
    String evidence(Bytes payload) {
        String error = "no epoch had a protocol that keeps evidence";
        for (long epoch = history.epoch(); epoch >= history.since() && error != null; epoch--) {
            ProofRules rules = rules(epoch);
            try {
                error = rules.certifies() ? rules.validate(context(epoch), rules.evidence(payload)) : error;
            } catch (MalformedException e) {
                error = String.valueOf(e.getMessage());
            }
        }
        return error;
    }
}
