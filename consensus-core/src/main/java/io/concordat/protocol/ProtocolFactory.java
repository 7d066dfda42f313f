package io.concordat.protocol;

import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.config.internal.FaultModel;
import io.concordat.crypto.Verifier;
import io.concordat.protocol.LogWrite.RecordOp;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Creates a protocol. Found through {@link java.util.ServiceLoader} and selected by {@link #name()}. */
public interface ProtocolFactory {
    /** The name in {@code cluster.toml}: "raft", "pbft". */
    String name();

    Protocol start(ProtocolStart start);

    Message.Codec codec();

    /**
     * As {@link #codec()}, for messages that contain further signatures. The codec verifies each once, outside the
     * loop.
     */
    default Message.Codec codec(SignatureContext signatureContext) {
        return codec();
    }

    /** A member that restarts with {@code ownMessages} gets only the proposed batches after this index. */
    default long bodiesAfter(List<RecordOp.Put> ownMessages) {
        return Long.MAX_VALUE;
    }

    PromiseRules promises();

    /** How third parties verify this protocol's records. */
    default ProofRules proofs() {
        return ProofRules.NONE;
    }

    /** How many equal replies a client needs. */
    default ReplyRule replies() {
        return ReplyRule.LEADER;
    }

    /** Whether every commit needs a majority of the voters. A leader then waits for the date of that majority. */
    default boolean commitsOnlyWithMajority() {
        return false;
    }

    /** When a replica in this role needs a turn, on a node with many groups. */
    default TurnRule turnRule(Protocol.Role role) {
        return TurnRule.TO_ELECT;
    }

    /** Whether the protocol uses snapshots: marks them, compacts its log, and installs those of other members. */
    default boolean compacts() {
        return false;
    }

    /**
     * Snapshots are taken at multiples of this index only, because only there can a state be proved to other members.
     */
    default int snapshotStride(Settings settings) {
        return 1;
    }

    /** Throws {@link IllegalArgumentException} if {@link #start} would refuse these in an epoch of that revision. */
    default void check(Membership members, Settings settings, Limits limits, int revision) {}

    /** For decorators of a protocol: methods that they do not override call the decorated factory. */
    abstract static class Forwarding implements ProtocolFactory {
        private final ProtocolFactory factory;

        protected Forwarding(ProtocolFactory factory) {
            this.factory = factory;
        }

        @Override
        public String name() {
            return factory.name();
        }

        @Override
        public Protocol start(ProtocolStart start) {
            return factory.start(start);
        }

        @Override
        public Message.Codec codec() {
            return factory.codec();
        }

        @Override
        public Message.Codec codec(SignatureContext signatureContext) {
            return factory.codec(signatureContext);
        }

        @Override
        public long bodiesAfter(List<RecordOp.Put> ownMessages) {
            return factory.bodiesAfter(ownMessages);
        }

        @Override
        public PromiseRules promises() {
            return factory.promises();
        }

        @Override
        public ProofRules proofs() {
            return factory.proofs();
        }

        @Override
        public ReplyRule replies() {
            return factory.replies();
        }

        @Override
        public boolean commitsOnlyWithMajority() {
            return factory.commitsOnlyWithMajority();
        }

        @Override
        public TurnRule turnRule(Protocol.Role role) {
            return factory.turnRule(role);
        }

        @Override
        public boolean compacts() {
            return factory.compacts();
        }

        @Override
        public int snapshotStride(Settings settings) {
            return factory.snapshotStride(settings);
        }

        @Override
        public void check(Membership members, Settings settings, Limits limits, int revision) {
            factory.check(members, settings, limits, revision);
        }
    }

    /**
     * The keys and rules to verify signatures inside messages. Thread-safe.
     *
     * @param context the group; part of every signed text
     * @param verifier caches valid signatures, because certificates repeat them
     * @param memberKey the key of a node, null if it is not a member
     * @param client whether this node accepts a new bundle of this signer. What a quorum has decided stays valid
     * @param signedBundles false only in an insecure cluster
     * @param members whose signatures form a quorum
     */
    record SignatureContext(
            GroupContext context,
            Verifier verifier,
            IntFunction<@Nullable Bytes> memberKey,
            Predicate<Bundle> client,
            boolean signedBundles,
            Membership members,
            Settings settings,
            EpochTerms epoch) {}

    /** How a client gets a reliable result, and which members accept its bundles. */
    enum ReplyRule {
        /** Raft: the leader accepts bundles, and its reply is the result. */
        LEADER,
        /**
         * PBFT: f+1 equal replies of 3f+1 members, because one of them is correct. Every member accepts bundles and
         * replies.
         */
        MATCHING;

        /** How many equal replies make a result. */
        public int matchingReplies(int members) {
            return FaultModel.of(everyMember()).oneCorrect(members);
        }

        /** By how much cluster time may run ahead of a client's clock, besides the drift between clocks. */
        public long surplusNanos() {
            return this == LEADER ? 0 : ClusterTime.SURPLUS_NANOS;
        }

        public boolean everyMember() {
            return this == MATCHING;
        }
    }
}
