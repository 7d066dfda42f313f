package io.concordat.pbft;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.crypto.Signer;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Signed statements, and what several of them prove together. A method {@code validate} returns the reason why a
 * certificate proves nothing, or null. It does not check signatures: {@link PbftCodec} does that before.
 */
public final class Certificates {
    private Certificates() {}

    /** What a statement says. The codes, which begin at 1, are part of the signed bytes. */
    public enum Phase {
        PRE_PREPARE,
        PREPARE,
        COMMIT,
        CHECKPOINT,
        VIEW_CHANGE,
        NEW_VIEW,
        /** A PREPARE that its signer also reports in a VIEW-CHANGE. Those of all voters decide a slot. */
        PLEDGE;

        /** By code. {@code values()} would copy the array for every message. */
        private static final List<Phase> ALL = List.of(values());

        int code() {
            return ordinal() + 1;
        }

        /** Whether it accepts a proposal. A member signs only one such statement for a view and a slot. */
        boolean accepts() {
            return this == PREPARE || this == PLEDGE;
        }

        static Phase of(int code) throws MalformedException {
            if (code >= 1 && code <= ALL.size()) {
                return ALL.get(code - 1);
            }
            throw new MalformedException("no phase has the code " + code);
        }

        static Phase named(String name) throws MalformedException {
            for (Phase phase : ALL) {
                if (phase.name().equals(name)) {
                    return phase;
                }
            }
            throw new MalformedException("no phase is called '" + name + "'");
        }
    }

    /**
     * The signed part of every protocol message that is a promise. All have this one form, so each proves itself to any
     * holder of the member's public key, in whatever message or certificate it travels. It names neither the receiver
     * nor the incarnation: a member that restarts sends identical bytes again.
     *
     * @param view 0 for a CHECKPOINT, which belongs to no view
     * @param index the slot; of a VIEW-CHANGE its stable checkpoint; of a NEW-VIEW 0
     * @param digest the digest of the batch, the checkpoint, or the contents of the VIEW-CHANGE or NEW-VIEW
     * @param signature 64 bytes over {@link #signedBytes}
     */
    public record Statement(Phase phase, long view, long index, Hash digest, int signer, Bytes signature) {
        static final int LENGTH = 117;
        /** Highest valid view and index. Far below overflow, so that arithmetic on hostile values is safe. */
        static final long MAX = 1L << 62;

        private static final Bytes DOMAIN = Bytes.utf8("concordat/pbft/1\n");

        /** These contents, signed by {@code key} instead of what {@link #signature} holds. */
        public Statement sign(Signer key, GroupContext context) {
            return new Statement(phase, view, index, digest, signer, key.sign(signedBytes(context)));
        }

        Bytes signedBytes(GroupContext context) {
            ByteWriter out = new ByteWriter(112).raw(DOMAIN).raw(context.prefix());
            return encodeContent(out).toBytes();
        }

        boolean matches(Phase ofPhase, long ofView, long ofIndex, Hash ofDigest) {
            return phase == ofPhase && view == ofView && index == ofIndex && digest.equals(ofDigest);
        }

        /** As {@link #matches}, but a PLEDGE also counts as a PREPARE. */
        boolean countsAs(Phase ofPhase, long ofView, long ofIndex, Hash ofDigest) {
            return matches(ofPhase == Phase.PREPARE && phase.accepts() ? phase : ofPhase, ofView, ofIndex, ofDigest);
        }

        /** Whether a correct replica cannot have signed both. */
        boolean contradicts(Statement other) {
            return (phase == other.phase || (phase.accepts() && other.phase.accepts()))
                    && signer == other.signer
                    && view == other.view
                    && index == other.index
                    && !digest.equals(other.digest);
        }

        ByteWriter encode(ByteWriter out) {
            return encodeContent(out).raw(signature);
        }

        private ByteWriter encodeContent(ByteWriter out) {
            return out.u8(phase.code()).u64(view).u64(index).raw(digest.bytes()).u32(signer);
        }

        static Statement decode(ByteReader in) throws MalformedException {
            Phase phase = Phase.of(in.u8());
            long view = in.u64();
            long index = in.u64();
            Hash digest = new Hash(in.raw(Hash.LENGTH));
            int signer = in.u32();
            Bytes signature = in.raw(64);
            if (view < 0 || view > MAX || index < 0 || index > MAX || signer <= 0) {
                throw new MalformedException(phase + " in view " + view + " for slot " + index + " by " + signer);
            }
            return new Statement(phase, view, index, digest, signer, signature);
        }

        @Override
        public String toString() {
            return phase + " v" + view + " s" + index + " " + digest + " by " + signer;
        }
    }

    /** Statements of a quorum about one digest. */
    private interface Certificate {
        long view();

        long index();

        Hash digest();
    }

    /**
     * A quorum has accepted this proposal, so no other batch can be prepared for the slot in this view (OSDI'99 §4.2).
     * A VIEW-CHANGE carries one for every slot that may have been committed.
     */
    public record PreparedCertificate(Statement proposal, List<Statement> prepares) implements Certificate {
        static final int MIN_LENGTH = Statement.LENGTH + 4;

        public PreparedCertificate {
            prepares = List.copyOf(prepares);
        }

        @Override
        public long view() {
            return proposal.view();
        }

        @Override
        public long index() {
            return proposal.index();
        }

        @Override
        public Hash digest() {
            return proposal.digest();
        }

        ByteWriter encode(ByteWriter out) {
            return proposal.encode(out).list(prepares, Statement::encode);
        }

        static PreparedCertificate decode(ByteReader in) throws MalformedException {
            return new PreparedCertificate(Statement.decode(in), in.list(Statement.LENGTH, Statement::decode));
        }
    }

    /** A member's report of its own PLEDGE. The signature of its VIEW-CHANGE covers the report. */
    public record Pledged(long view, long index, Hash digest) {
        static final int LENGTH = 8 + 8 + Hash.LENGTH;

        ByteWriter encode(ByteWriter out) {
            return out.u64(view).u64(index).raw(digest.bytes());
        }

        static Pledged decode(ByteReader in) throws MalformedException {
            return new Pledged(in.u64(), in.u64(), new Hash(in.raw(Hash.LENGTH)));
        }
    }

    /**
     * The group has decided this batch for this slot, in all views (OSDI'99 §4.2). Stored beside the log entry for as
     * long as the entry exists.
     *
     * @param commits the COMMITs of a quorum, or the PLEDGEs of all voters
     */
    public record CommitCertificate(List<Statement> commits) implements Certificate {
        public CommitCertificate {
            commits = List.copyOf(commits);
        }

        @Override
        public long view() {
            return commits.get(0).view();
        }

        @Override
        public long index() {
            return commits.get(0).index();
        }

        @Override
        public Hash digest() {
            return commits.get(0).digest();
        }

        boolean ofPledges() {
            return commits.get(0).phase() == Phase.PLEDGE;
        }

        ByteWriter encode(ByteWriter out) {
            return out.list(commits, Statement::encode);
        }

        static CommitCertificate decode(ByteReader in) throws MalformedException {
            List<Statement> commits = in.list(Statement.LENGTH, Statement::decode);
            if (commits.isEmpty()) {
                throw new MalformedException("a certificate without statements");
            }
            return new CommitCertificate(commits);
        }
    }

    /**
     * A quorum has executed the slots up to {@code index} with the same batches and the same resulting state. Records
     * of earlier slots may be deleted.
     *
     * @param chain C(index), which covers every batch up to it
     * @param root the root hash of state and sessions
     * @param bytes the size of a snapshot of that state; no replica has to accept more than a quorum has signed
     */
    public record CheckpointCertificate(long index, Hash chain, Hash root, long bytes, List<Statement> statements)
            implements Certificate {
        /** Without its statements. */
        static final int FIXED_LENGTH = 2 * Hash.LENGTH + 8 + 8 + 4;

        private static final Bytes DOMAIN = Bytes.utf8("concordat/pbft-checkpoint/1\n");

        public CheckpointCertificate {
            statements = List.copyOf(statements);
        }

        public static Hash digest(long index, Hash chain, Hash root, long bytes) {
            Bytes numbers = new ByteWriter(16).u64(index).u64(bytes).toBytes();
            return Hash.of(DOMAIN, numbers, chain.bytes(), root.bytes());
        }

        @Override
        public Hash digest() {
            return digest(index, chain, root, bytes);
        }

        @Override
        public long view() {
            return 0;
        }

        ByteWriter encode(ByteWriter out) {
            return out.u64(index)
                    .raw(chain.bytes())
                    .raw(root.bytes())
                    .u64(bytes)
                    .list(statements, Statement::encode);
        }

        /** Reads the size of a state. */
        static long size(ByteReader in) throws MalformedException {
            long bytes = in.u64();
            if (bytes < 0 || bytes > Statement.MAX) {
                throw new MalformedException("a state of " + bytes + " bytes");
            }
            return bytes;
        }

        static CheckpointCertificate decode(ByteReader in) throws MalformedException {
            long index = in.u64();
            if (index < 1 || index > Statement.MAX) {
                throw new MalformedException("a checkpoint at " + index);
            }
            Hash chain = new Hash(in.raw(Hash.LENGTH));
            Hash root = new Hash(in.raw(Hash.LENGTH));
            long bytes = size(in);
            return new CheckpointCertificate(index, chain, root, bytes, in.list(Statement.LENGTH, Statement::decode));
        }
    }

    /** The primary's PRE-PREPARE and the PREPAREs of enough distinct backups, all of one view, slot and digest. */
    static @Nullable String validate(PreparedCertificate certificate, Quorums quorums) {
        Statement proposal = certificate.proposal();
        if (proposal.phase() != Phase.PRE_PREPARE || proposal.signer() != quorums.primary(proposal.view())) {
            return "its proposal is not the primary's";
        }
        String error = validate(certificate, Phase.PREPARE, certificate.prepares(), quorums.prepares(), quorums);
        boolean ofPrimary = certificate.prepares().stream().anyMatch(p -> p.signer() == proposal.signer());
        return ofPrimary ? "a primary does not prepare its own proposal" : error;
    }

    static @Nullable String validate(CommitCertificate certificate, Quorums quorums) {
        return certificate.ofPledges()
                ? validate(certificate, Phase.PLEDGE, certificate.commits(), quorums.size(), quorums)
                : validate(certificate, Phase.COMMIT, certificate.commits(), quorums.quorum(), quorums);
    }

    static @Nullable String validate(CheckpointCertificate certificate, Quorums quorums) {
        return validate(certificate, Phase.CHECKPOINT, certificate.statements(), quorums.quorum(), quorums);
    }

    /**
     * Whether a quorum has signed index, state and size of a snapshot (P51). The cut into chunks is not signed. A wrong
     * one is detected by the root of the state, after at most the signed number of bytes.
     */
    static @Nullable String validate(CheckpointCertificate certificate, SnapshotId id, Quorums quorums) {
        String error = validate(certificate, quorums);
        if (error != null) {
            return error;
        }
        if (id.index() != certificate.index() || id.term() != 0 || !id.hash().equals(certificate.chain())) {
            return "it is at " + id.position() + ", and the signatures are for " + certificate.index() + " "
                    + certificate.chain();
        }
        if (!id.root().equals(certificate.root())) {
            return "its state is " + id.root() + ", and the signatures are for " + certificate.root();
        }
        if (id.bytes() != certificate.bytes() || id.chunks() > SnapshotId.mostChunks(id.bytes())) {
            return id.bytes() + " bytes in " + id.chunks() + " chunks, and the signatures are for "
                    + certificate.bytes() + " bytes";
        }
        return null;
    }

    /** VIEW-CHANGEs of a quorum prove that {@code view} can have begun. The first view needs no proof. */
    static @Nullable String validate(long view, List<Statement> changes, Quorums quorums) {
        if (view == 0 && changes.isEmpty()) {
            return null;
        }
        SortedSet<Integer> signers = new TreeSet<>();
        for (Statement statement : changes) {
            if (statement.phase() == Phase.VIEW_CHANGE
                    && statement.view() == view
                    && quorums.contains(statement.signer())) {
                signers.add(statement.signer());
            }
        }
        return signers.size() == changes.size() && signers.size() == quorums.quorum()
                ? null
                : changes.size() + " statements do not prove that view " + view + " has begun";
    }

    /** Exactly {@code needed} statements: fewer prove nothing, and more would give one proof many forms. */
    private static @Nullable String validate(
            Certificate certificate, Phase phase, List<Statement> statements, int needed, Quorums quorums) {
        if (statements.size() != needed) {
            return statements.size() + " statements where " + needed + " are a proof";
        }
        long view = certificate.view();
        long index = certificate.index();
        Hash digest = certificate.digest();
        SortedSet<Integer> signers = new TreeSet<>();
        for (Statement statement : statements) {
            if (!statement.countsAs(phase, view, index, digest)) {
                return statement + " proves nothing about slot " + index + " in view " + view;
            }
            if (!quorums.contains(statement.signer())) {
                return statement.signer() + " is not a member";
            }
            if (!signers.add(statement.signer())) {
                return statement.signer() + " is counted twice";
            }
        }
        return null;
    }
}
