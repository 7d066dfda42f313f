package io.concordat.engine.internal.replica;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.crypto.Signer;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.peers.NodeCrypto;
import io.concordat.error.ErrorCode;
import io.concordat.pacing.internal.Budget;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Receipt;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.internal.ProofFrames;
import io.concordat.transport.internal.ProofFrames.Question;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives clients proofs for others: this member's part of a receipt, and the evidence it has stored. A member signs only
 * for commands that it has executed itself. Thread-safe; few requests at a time, because each reads the log.
 */
final class ProofService {
    private static final int EVIDENCE_BYTES = 64 << 10;

    private final ReplicaEpoch epoch;
    private final GroupStorage storage;
    private final Applier applier;
    private final Certifier certifier;
    private final @Nullable Signer signer;

    /** Where the certificate of a receipt is completed. The protocol is confined to that loop. */
    record Certifier(ReplicaLoop replica, Protocol protocol) {}

    ProofService(ReplicaEpoch epoch, GroupStorage storage, NodeCrypto crypto, Applier applier, Certifier certifier) {
        this.certifier = certifier;
        this.epoch = epoch;
        this.storage = storage;
        this.applier = applier;
        this.signer = epoch.setup().protocol().proofs().certifies()
                ? crypto.counting(epoch.setup().signer())
                : null;
    }

    /** {@code share}: the open requests of the client's key. */
    void requested(ClientConnection from, Frame frame, Budget share) throws MalformedException {
        Question question = ProofFrames.question(frame);
        Signer mine = signer;
        if (question instanceof Question.ReceiptOf && mine == null) {
            from.send(refusal(question, ErrorCode.USAGE, "this protocol gives no receipts"));
        } else if (!share.take(1)) {
            from.send(refusal(question, ErrorCode.BUSY, "too many requests for proofs are open"));
        } else if (question instanceof Question.ReceiptOf command && mine != null) {
            applier.recall(
                    command.session(),
                    command.number(),
                    executed -> read(from, question, share, () -> part(from, command, executed, mine)));
        } else if (question instanceof Question.EvidenceFrom evidence) {
            read(from, question, share, () -> evidence(evidence));
        } else {
            throw new IllegalArgumentException("unknown kind: " + question.getClass());
        }
    }

    private interface Search {
        /** Null if the answer is sent later. */
        @Nullable
        Frame find() throws StorageException, MalformedException;
    }

    private void read(ClientConnection from, Question question, Budget share, Search search) {
        storage.readLoop.execute(() -> {
            try {
                Frame answer = search.find();
                if (answer != null) {
                    from.send(answer);
                }
            } catch (StorageException | MalformedException | RuntimeException e) {
                from.send(refusal(question, ErrorCode.STORAGE_FAILED, String.valueOf(e.getMessage())));
            } finally {
                share.giveBack(1);
            }
        });
    }

    private @Nullable Frame part(
            ClientConnection from, Question.ReceiptOf asked, Applier.@Nullable Executed done, Signer mine)
            throws StorageException, MalformedException {
        if (done == null) {
            return refusal(asked, ErrorCode.NOT_READY, "not executed here yet, or acknowledged, or too long ago");
        }
        if (!done.reply().clientKey().equals(from.clientKey())) {
            return refusal(asked, ErrorCode.WRONG_IDENTITY, "the session belongs to another key");
        }
        RecordLog log = epoch.opened().log();
        if (done.index() > log.durable()) {
            storage.writer.flush();
            return refusal(asked, ErrorCode.NOT_READY, "executed, and not on disk here yet");
        }
        List<LogEntry> entries = log.read(done.index(), done.index(), Integer.MAX_VALUE);
        List<RecordOp.Put> certificates =
                log.records(RecordKind.CERTIFICATE, done.index(), done.index(), Receipt.MAX_CERTIFICATE);
        Bundle bundle = entries.isEmpty() ? null : bundle(entries.get(0), done.bundle());
        if (bundle == null || certificates.isEmpty()) {
            return refusal(asked, ErrorCode.REPLY_DROPPED, "the log begins after batch " + done.index());
        }
        Receipt.Outcome outcome =
                new Receipt.Outcome(done.reply().refused(), done.reply().bytes());
        Receipt part = new Receipt(
                epoch.groupContext(),
                bundle,
                asked.number(),
                Receipt.BatchSummary.of(entries.get(0).batch()),
                certificates.get(0).payload(),
                outcome,
                List.of());

        int self = epoch.self();
        Receipt.SignedReply reply = new Receipt.SignedReply(self, mine.sign(part.signedBytes(self)));
        Runnable notYet = () -> from.send(refusal(asked, ErrorCode.NOT_READY, "its certificate is not complete yet"));
        certifier
                .replica()
                .postHere(
                        () -> {
                            Bytes certificate = certifier.protocol().certificateForReceipt(part.certificate());
                            if (certificate == null) {
                                certifier.replica().step(new Event.CertificateWanted(part.certificate()));
                                notYet.run();
                            } else {
                                Receipt whole = new Receipt(
                                        part.context(),
                                        bundle,
                                        part.number(),
                                        part.batch(),
                                        certificate,
                                        outcome,
                                        List.of(reply));
                                from.send(ProofFrames.reply(epoch.groupId(), asked.id(), whole.encode()));
                            }
                        },
                        notYet);
        return null;
    }

    private static @Nullable Bundle bundle(LogEntry entry, Hash digest) {
        for (Bundle bundle : entry.batch().bundles()) {
            if (bundle.digest().equals(digest)) {
                return bundle;
            }
        }
        return null;
    }

    /** Index u64 and payload of each record from {@code from} on, up to {@link #EVIDENCE_BYTES}. */
    private Frame evidence(Question.EvidenceFrom asked) throws StorageException {
        ByteWriter out = new ByteWriter(1_024);
        for (RecordOp.Put record :
                epoch.opened().log().records(RecordKind.EVIDENCE, asked.from(), Long.MAX_VALUE, EVIDENCE_BYTES)) {
            out.u64(record.key().index()).sized(record.payload());
        }
        return ProofFrames.reply(epoch.groupId(), asked.id(), out.toBytes());
    }

    private Frame refusal(Question question, ErrorCode code, String message) {
        return ProofFrames.refusal(epoch.groupId(), question.id(), code, message);
    }
}
