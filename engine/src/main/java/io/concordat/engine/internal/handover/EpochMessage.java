package io.concordat.engine.internal.handover;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.protocol.Message;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.transport.Transport.Lane;
import java.util.List;

/**
 * What nodes say to each other about epochs, outside the protocols. It reaches a node in any epoch. Only the messages
 * that a receiver takes on trust are signed; the others carry their own proof, or only ask.
 */
public sealed interface EpochMessage extends Message {
    /** Kinds from this one on belong to the engine. */
    int FIRST_KIND = 240;

    @Override
    default long term() {
        return 0;
    }

    @Override
    default long index() {
        return 0;
    }

    @Override
    default int kind() {
        return EpochMessageKind.of(this).number;
    }

    @Override
    default Lane lane() {
        return EpochMessageKind.of(this).lane;
    }

    @Override
    default boolean signed() {
        return EpochMessageKind.of(this).signed;
    }

    @Override
    default Bytes body() {
        return Bytes.EMPTY;
    }

    /** The newest epoch of which the sender has the certificate; {@code complete}: also the configuration. */
    record Known(long epoch, boolean complete) implements EpochMessage {
        @Override
        public Bytes body() {
            return new ByteWriter(9).u64(epoch).flag(complete).toBytes();
        }
    }

    record Epochs(EpochUpdate update) implements EpochMessage {
        @Override
        public List<Bytes> payload() {
            return List.of(update.encode());
        }
    }

    /** The sender has executed and synced all of {@code epoch}, and has signed its {@code Handover}. */
    record Ended(long epoch, Bytes signature) implements EpochMessage {
        @Override
        public Bytes body() {
            return new ByteWriter(72).u64(epoch).raw(signature).toBytes();
        }
    }

    /** Asks for the executed entries after {@code index}. A log that begins later is answered with {@link Offers}. */
    record FetchEntries(long index) implements EpochMessage {}

    /** An entry, and its commit certificate where the protocol has one; else that is empty. */
    record ProvedEntry(LogEntry entry, Bytes certificate) {}

    /**
     * Consecutive entries; none if the sender has nothing newer.
     *
     * @param term the sender's, and {@code leader} the one with which it can commit, 0 for none
     * @param index the last entry that the sender has executed
     */
    record Entries(long term, long index, int leader, List<ProvedEntry> entries) implements EpochMessage {
        /** The receiver checks the chain up to the last hash, so the signature covers all entries. */
        @Override
        public Bytes body() {
            return new ByteWriter(36).u32(leader).raw(lastHash().bytes()).toBytes();
        }

        Hash lastHash() {
            return entries.isEmpty()
                    ? Hash.ZERO
                    : entries.get(entries.size() - 1).entry().hash();
        }

        @Override
        public List<Bytes> payload() {
            return List.of(new ByteWriter(1_024)
                    .list(entries, (each, out) -> out.u64(each.entry().term())
                            .raw(each.entry().hash().bytes())
                            .sized(each.entry().batch().encoded())
                            .sized(each.certificate()))
                    .toBytes());
        }
    }

    /** A learner asks how far it must execute to answer the reads that wait there. From engine revision 5 on. */
    record AskReadIndex(long nonce) implements EpochMessage {
        @Override
        public Bytes body() {
            return new ByteWriter(8).u64(nonce).toBytes();
        }
    }

    /**
     * The {@code index} at which the sender would answer a query that had arrived with the question. Its envelope names
     * the epoch of the sender's protocol, even if the sender already has the certificate of the next one.
     */
    record ReadIndex(long nonce, long index) implements EpochMessage {
        @Override
        public Bytes body() {
            return new ByteWriter(8).u64(nonce).toBytes();
        }
    }

    record AskOffers() implements EpochMessage {}

    /** Snapshots that the sender can serve: the base of its epoch and its newest ones. */
    record Offers(List<SnapshotId> snapshots) implements EpochMessage {
        public static final int MOST = 4;

        @Override
        public Bytes body() {
            return new ByteWriter(512).list(snapshots, SnapshotId::encode).toBytes();
        }
    }

    /**
     * Follows {@link Offers} if the sender no longer has the base of {@code epoch}: the snapshot that its log marks.
     * From engine revision 4 on.
     *
     * @param proof see {@code ProofRules.snapshotProof}
     */
    record LaterOffer(long epoch, SnapshotId snapshot, Bytes proof) implements EpochMessage {
        static final int MOST_PROOF_BYTES = 64 << 10;

        @Override
        public Bytes body() {
            return snapshot.encode(new ByteWriter(160).u64(epoch)).toBytes();
        }

        @Override
        public List<Bytes> payload() {
            return List.of(new ByteWriter(proof.length() + 4).sized(proof).toBytes());
        }
    }
}
