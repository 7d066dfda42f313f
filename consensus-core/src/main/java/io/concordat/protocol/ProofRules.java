package io.concordat.protocol;

import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import io.concordat.crypto.Verifier;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKey;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a protocol's records with nothing but the members' keys: certificates of log entries, messages that a member
 * has signed, evidence against Byzantine members. For checks of a data directory or a receipt. Stateless and
 * thread-safe; the input may be hostile.
 */
public interface ProofRules {
    /** For protocols without certificates. */
    ProofRules NONE = new ProofRules() {
        @Override
        public boolean certifies() {
            return false;
        }

        @Override
        public Audit examine(ProofContext proofContext, int self, LogTail boundary, List<Integer> leaderOrder) {
            throw new UnsupportedOperationException("nothing is certified");
        }

        @Override
        public @Nullable String validate(ProofContext proofContext, long index, Hash digest, Bytes certificate) {
            return "this protocol certifies nothing";
        }

        @Override
        public Evidence evidence(Bytes payload) throws MalformedException {
            throw new MalformedException("this protocol keeps no evidence");
        }

        @Override
        public @Nullable String validate(ProofContext proofContext, Evidence evidence) {
            return "this protocol keeps no evidence";
        }
    };

    /** Whether every log entry except the first has a certificate. */
    boolean certifies();

    /**
     * Starts the check of one group's records.
     *
     * @param self the member that owns the directory
     * @param boundary the entry before the first one in the log
     * @param leaderOrder see {@link EpochTerms}. It can decide who may propose
     */
    Audit examine(ProofContext proofContext, int self, LogTail boundary, List<Integer> leaderOrder);

    /** Why {@code certificate} does not prove that the group decided this digest at this index, or null if it does. */
    @Nullable
    String validate(ProofContext proofContext, long index, Hash digest, Bytes certificate);

    /** As above, for a receipt. Other people's verifiers must accept it, so it may have fewer forms. */
    default @Nullable String validateInReceipt(ProofContext proofContext, long index, Hash digest, Bytes certificate) {
        return validate(proofContext, index, digest, certificate);
    }

    /** Decodes the payload of an {@link RecordKind#EVIDENCE} record; checks only its form. */
    Evidence evidence(Bytes payload) throws MalformedException;

    /** Why this evidence is invalid, or null. */
    @Nullable
    String validate(ProofContext proofContext, Evidence evidence);

    /** The record whose payload proves the snapshot that a log marks; null if the word of one member is enough. */
    default @Nullable RecordKey snapshotProof() {
        return null;
    }

    /**
     * The records that a member needs if its log begins after {@code snapshot}, which it has fetched.
     *
     * @param proof the payload of the {@link #snapshotProof} of the member that offers it
     * @throws MalformedException if that does not prove this snapshot
     */
    default List<RecordOp.Put> beginAfter(ProofContext proofContext, SnapshotId snapshot, Bytes proof)
            throws MalformedException {
        if (certifies()) {
            throw new MalformedException("this protocol proves no snapshots");
        }
        return List.of();
    }

    /** The check of one group: first all records, then all entries, then the end. */
    interface Audit {
        /** The error in an own message or in evidence, or null. Called in any order, from one thread. */
        @Nullable
        String record(RecordOp.Put record);

        /**
         * The error in an entry's certificate, or null if it is valid. A missing certificate is passed as null. Called
         * from any thread.
         */
        @Nullable
        String entry(LogEntry entry, RecordOp.@Nullable Put certificate);

        /** The error in a complete snapshot, or null. */
        @Nullable
        String snapshot(SnapshotId snapshot);

        /** What is missing at the end of the log, or null. */
        @Nullable
        String end(LogTail tail);
    }

    /**
     * Two signed statements of one member that contradict each other, which proves that it is Byzantine.
     *
     * @param signer the member
     * @param phase the kind of statement, as the protocol calls it
     * @param term the term of both statements (PBFT: the view)
     * @param index the index of both statements
     */
    record Evidence(int signer, String phase, long term, long index, Signed one, Signed other) {
        /** A signed digest. */
        public record Signed(Hash digest, Bytes signature) {}
    }

    /**
     * What is needed to verify a proof: the group, its members' keys, and a verifier. Thread-safe if the verifier is.
     */
    record ProofContext(GroupContext context, Membership members, Verifier verifier, Limits limits) {
        /** The key of a node, null if it is not a member. */
        public @Nullable Bytes key(int node) {
            return members.member(node).map(Member::publicKey).orElse(null);
        }
    }
}
