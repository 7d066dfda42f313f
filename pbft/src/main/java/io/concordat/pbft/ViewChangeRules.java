package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Hash;
import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.PreparedCertificate;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.NewView;
import io.concordat.pbft.PbftMessage.ViewChange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The valid contents of VIEW-CHANGE and NEW-VIEW (OSDI'99 §4.4), as pure functions. A method {@code validate} returns
 * what is wrong with a message, or null.
 *
 * <p>The contents of a NEW-VIEW follow from VIEW-CHANGEs of a quorum and from nothing else. The primary computes them,
 * and every backup computes them again. A slot that may have been committed was prepared at f+1 correct replicas, so at
 * least one VIEW-CHANGE of any quorum has its certificate. Of several certificates for a slot, the one of the highest
 * view counts.
 */
final class ViewChangeRules {
    /** The first slot. It is stable without proof. */
    static final long GENESIS = 1;

    private ViewChangeRules() {}

    /** A slot that the new primary must propose again, and the digest of its batch. */
    record Reproposal(long index, Hash digest) {}

    /** Fills a slot without a batch, so that the slots after it can be executed. It changes nothing. */
    static Batch nullBatch(long index) {
        return Batch.of(index, 0, 0, List.of());
    }

    /** Every claim of a VIEW-CHANGE must be proved by what it carries (P28, P29). */
    static @Nullable String validate(ViewChange message, Quorums quorums, PbftConfig config) {
        Statement statement = message.statement();
        if (statement.phase() != Phase.VIEW_CHANGE || statement.view() < 1) {
            return "not a VIEW-CHANGE";
        }
        if (!quorums.contains(statement.signer())) {
            return "its signer is not a member";
        }
        CheckpointCertificate stable = message.stable();
        if (stable == null && statement.index() != config.firstIndex()) {
            return "a stable checkpoint at " + statement.index() + " without proof";
        }
        if (stable != null) {
            String error = Certificates.validate(stable, quorums);
            if (error != null || stable.index() != statement.index()) {
                return "its checkpoint proves nothing about " + statement.index() + ": " + error;
            }
        }
        return validatePrepared(message, quorums, config);
    }

    private static @Nullable String validatePrepared(ViewChange message, Quorums quorums, PbftConfig config) {
        long last = message.statement().index();
        long high = last + config.window();
        for (PreparedCertificate prepared : message.prepared()) {
            if (prepared.index() <= last || prepared.index() > high) {
                return "slot " + prepared.index() + " follows " + last + ", within " + high;
            }
            if (prepared.view() >= message.statement().view()) {
                return "slot " + prepared.index() + " is prepared in the view to come";
            }
            String error = Certificates.validate(prepared, quorums);
            if (error != null) {
                return "slot " + prepared.index() + ": " + error;
            }
            last = prepared.index();
        }
        return null;
    }

    /** The highest stable checkpoint that any of them proves. Slots up to it are not proposed again. */
    static long start(List<ViewChange> changes) {
        long start = 0;
        for (ViewChange change : changes) {
            start = Math.max(start, change.statement().index());
        }
        return start;
    }

    /** From the slot after {@link #start} up to the last one that is prepared anywhere, without gaps. */
    static List<Reproposal> reproposals(List<ViewChange> changes, GroupContext context) {
        long start = start(changes);
        SortedMap<Long, PreparedCertificate> best = new TreeMap<>();
        for (ViewChange change : changes) {
            for (PreparedCertificate prepared : change.prepared()) {
                if (prepared.index() > start) {
                    best.merge(prepared.index(), prepared, ViewChangeRules::higher);
                }
            }
        }
        List<Reproposal> list = new ArrayList<>();
        long last = best.isEmpty() ? start : best.lastKey();
        for (long index = start + 1; index <= last; index++) {
            PreparedCertificate prepared = best.get(index);
            Hash digest = prepared == null ? nullBatch(index).digest(context) : prepared.digest();
            list.add(new Reproposal(index, digest));
        }
        return list;
    }

    private static PreparedCertificate higher(PreparedCertificate one, PreparedCertificate other) {
        return other.view() > one.view() ? other : one;
    }

    static @Nullable String validate(NewView message, Quorums quorums, PbftConfig config, GroupContext context) {
        Statement statement = message.statement();
        long view = statement.view();
        if (statement.phase() != Phase.NEW_VIEW || view < 1 || statement.signer() != quorums.primary(view)) {
            return "it is not sent by the primary of its view";
        }
        if (message.changes().size() != quorums.quorum()) {
            return message.changes().size() + " VIEW-CHANGEs where " + quorums.quorum() + " open a view";
        }
        SortedSet<Integer> signers = new TreeSet<>();
        for (ViewChange change : message.changes()) {
            if (change.statement().view() != view) {
                return change.statement() + " is about another view";
            }
            if (!signers.add(change.statement().signer())) {
                return change.statement().signer() + " is counted twice";
            }
            String error = validate(change, quorums, config);
            if (error != null) {
                return change.statement() + ": " + error;
            }
        }
        return validateProposals(message, context);
    }

    private static @Nullable String validateProposals(NewView message, GroupContext context) {
        List<Reproposal> expected = reproposals(message.changes(), context);
        List<Statement> found = message.proposals();
        if (expected.size() != found.size()) {
            return found.size() + " proposals where " + expected.size() + " follow from the VIEW-CHANGEs";
        }
        for (int i = 0; i < found.size(); i++) {
            Statement proposal = found.get(i);
            Reproposal due = expected.get(i);
            if (proposal.signer() != message.statement().signer()
                    || !proposal.matches(Phase.PRE_PREPARE, message.statement().view(), due.index(), due.digest())) {
                return proposal + " where " + due + " follows from the VIEW-CHANGEs";
            }
        }
        return null;
    }
}
