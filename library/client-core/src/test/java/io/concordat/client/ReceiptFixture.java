package io.concordat.client;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.ProofRules;
import io.concordat.protocol.ProofRules.Evidence;
import io.concordat.protocol.ProofRules.ProofContext;
import io.concordat.protocol.Receipt;
import io.concordat.protocol.Receipt.Outcome;
import io.concordat.protocol.Receipt.SignedReply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A group of four members, its client, and receipts of these members. */
public final class ReceiptFixture {
    static final GroupContext CONTEXT = new GroupContext(Bytes.wrap(new byte[16]), 3, 0);
    static final List<Ed25519Signer> MEMBERS = List.of(signer(1), signer(2), signer(3), signer(4));
    static final Ed25519Signer CLIENT = signer(9);
    static final Bytes SESSION = Bytes.utf8("sixteen bytes ok");
    private static final ProofContext PROOF_CONTEXT = new ProofContext(
            CONTEXT,
            new Membership(
                    0,
                    List.of(member(1), member(2), member(3), member(4)),
                    List.of(CLIENT.publicKey(), signer(8).publicKey())),
            new Ed25519Verifier(),
            Limits.DEFAULTS);
    public static final Receipt.Check CHECK = new Receipt.Check(PROOF_CONTEXT, new DigestIsCertificate(), 2);
    static final Outcome DONE = new Outcome(false, Bytes.utf8("42"));

    private ReceiptFixture() {}

    static Ed25519Signer signer(int node) {
        byte[] seed = new byte[32];
        seed[0] = (byte) node;
        return new Ed25519Signer(Bytes.wrap(seed));
    }

    private static Member member(int node) {
        return new Member(node, MEMBERS.get(node - 1).publicKey());
    }

    /** A protocol whose certificate is the digest itself. */
    private static final class DigestIsCertificate implements ProofRules {
        @Override
        public boolean certifies() {
            return true;
        }

        @Override
        public Audit examine(ProofContext proofContext, int self, LogTail boundary, List<Integer> leaderOrder) {
            throw new AssertionError("no log here");
        }

        @Override
        public @Nullable String validate(ProofContext proofContext, long index, Hash digest, Bytes certificate) {
            return digest.bytes().equals(certificate) ? null : "it is about something else";
        }

        @Override
        public Evidence evidence(Bytes payload) {
            throw new AssertionError("no evidence here");
        }

        @Override
        public @Nullable String validate(ProofContext proofContext, Evidence evidence) {
            throw new AssertionError("no evidence here");
        }
    }

    static Bundle bundle(Ed25519Signer by, GroupContext context, String... commands) {
        return Bundle.commands(
                new Bundle.Identity(context.cluster(), context.group(), SESSION, by.publicKey()),
                7,
                List.of(commands).stream().map(Bytes::utf8).toList(),
                0,
                0,
                by::sign);
    }

    static Receipt receipt(Bundle bundle, long number, Outcome outcome, int... nodes) throws MalformedException {
        Batch batch = Batch.of(12, 5, 6, List.of(bundle(signer(8), CONTEXT, "another's"), bundle));
        Receipt bare = new Receipt(
                CONTEXT,
                bundle,
                number,
                Receipt.BatchSummary.of(batch),
                batch.digest(CONTEXT).bytes(),
                outcome,
                List.of());
        List<SignedReply> replies = new ArrayList<>();
        for (int node : nodes) {
            replies.add(new SignedReply(node, MEMBERS.get(node - 1).sign(bare.signedBytes(node))));
        }
        return bare.with(replies);
    }

    /** One member's part of the receipt for a command of the client. */
    public static Receipt by(String result, int node) throws MalformedException {
        return receipt(bundle(CLIENT, CONTEXT, "x"), 7, new Outcome(false, Bytes.utf8(result)), node);
    }
}
