package io.concordat.protocol;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.protocol.ProofRules.ProofContext;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Proof of a client's command and its result, for everyone who has the members' keys. The certificate of the batch
 * proves the command's position in the log. The signatures of f+1 members prove the result. The receipt shows only
 * digests of other clients' bundles.
 *
 * @param bundle as signed by its client
 * @param number the number of the command, within the session
 * @param batch the batch that holds the bundle in the log
 * @param certificate in the protocol's encoding
 * @param outcome the state machine's answer
 * @param replies the signatures under the outcome
 */
public record Receipt(
        GroupContext context,
        Bundle bundle,
        long number,
        BatchSummary batch,
        Bytes certificate,
        Outcome outcome,
        List<SignedReply> replies) {
    /** The longest accepted certificate, in bytes: enough for more than a thousand members. */
    public static final int MAX_CERTIFICATE = 256 << 10;

    private static final int VERSION = 1;
    private static final int MAX_REPLIES = 1_024;
    private static final Bytes DOMAIN = Bytes.utf8("concordat/receipt/1\n");

    /**
     * The batch without the other bundles. After a retry this may be a later batch than that of the first execution.
     */
    public record BatchSummary(long index, long proposedNanos, long wallMillis, List<Hash> bundles) {
        public static BatchSummary of(Batch batch) {
            List<Hash> digests = batch.bundles().stream().map(Bundle::digest).toList();
            return new BatchSummary(batch.index(), batch.proposedNanos(), batch.wallMillis(), digests);
        }

        public Hash digest(GroupContext context) {
            return Batch.digest(context, index, proposedNanos, wallMillis, bundles);
        }
    }

    /** The result of a command; if {@code refused}, the bytes are "CODE message". */
    public record Outcome(boolean refused, Bytes bytes) {}

    /** One member's signature over {@link Receipt#signedBytes}. */
    public record SignedReply(int node, Bytes signature) {}

    public Receipt {
        replies = List.copyOf(replies);
    }

    /** Returns the command; throws if the bundle has none with this number. */
    public Bytes command() throws MalformedException {
        if (number < bundle.firstNumber() || number > bundle.lastNumber()) {
            throw new MalformedException("the bundle holds no command " + number);
        }
        return bundle.commands().get((int) (number - bundle.firstNumber()));
    }

    /** What a member signs: group, session, number, command, index, outcome, and its own number. */
    public Bytes signedBytes(int node) throws MalformedException {
        ByteWriter out = new ByteWriter(192).raw(DOMAIN).raw(context.prefix());
        return out.raw(bundle.session())
                .u64(number)
                .raw(Hash.of(command()).bytes())
                .u64(batch.index())
                .u8(outcome.refused() ? 1 : 0)
                .raw(Hash.of(outcome.bytes()).bytes())
                .u32(node)
                .toBytes();
    }

    public Receipt with(List<SignedReply> others) {
        return new Receipt(context, bundle, number, batch, certificate, outcome, others);
    }

    public Bytes encode() {
        ByteWriter out = new ByteWriter(1_024 + bundle.encoded().length());
        out.u8(VERSION).raw(context.cluster()).u32(context.group()).u64(context.epoch());
        out.sized(bundle.encoded()).u64(number);
        out.u64(batch.index()).u64(batch.proposedNanos()).u64(batch.wallMillis());
        out.list(batch.bundles(), (digest, to) -> to.raw(digest.bytes()));
        out.sized(certificate).flag(outcome.refused()).sized(outcome.bytes());
        return out.list(replies, (reply, to) -> to.u32(reply.node()).raw(reply.signature()))
                .toBytes();
    }

    /** Checks only structure and lengths; {@link Check} verifies the proof. */
    public static Receipt decode(Bytes encoded, Limits limits) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        int version = in.u8();
        if (version != VERSION) {
            throw new MalformedException("receipt version " + version + ", this build reads " + VERSION);
        }
        GroupContext context = new GroupContext(in.raw(GroupContext.CLUSTER_ID_LENGTH), in.u32(), in.u64());
        Bundle bundle = Bundle.decode(in.sized(limits.bundleBytes() + 1_024), limits);
        long number = in.u64();
        long index = in.u64();
        long proposed = in.u64();
        long wall = in.u64();
        List<Hash> digests = in.list(Hash.LENGTH, each -> new Hash(each.raw(Hash.LENGTH)));
        BatchSummary batch = new BatchSummary(index, proposed, wall, digests);
        Bytes certificate = in.sized(MAX_CERTIFICATE);
        Outcome outcome = new Outcome(in.flag(), in.sized(in.remaining()));
        List<SignedReply> replies = in.list(68, each -> new SignedReply(each.u32(), each.raw(64)));
        in.end();
        if (replies.size() > MAX_REPLIES) {
            throw new MalformedException(replies.size() + " replies");
        }
        return new Receipt(context, bundle, number, batch, certificate, outcome, replies);
    }

    /**
     * Verifies receipts with the members' keys. Thread-safe; the input may be hostile.
     *
     * @param rules the rules of the protocol that issued the certificate
     * @param equal the exact number of signed replies. More are rejected too, so that no part of a valid receipt can be
     *     changed
     */
    public record Check(ProofContext proofContext, ProofRules rules, int equal) {
        /** The first error, or null. */
        public @Nullable String validate(Receipt receipt) {
            try {
                String error = ofContext(receipt.context());
                error = error == null ? ofBundle(receipt) : error;
                error = error == null ? ofBatch(receipt) : error;
                return error == null ? ofReplies(receipt) : error;
            } catch (MalformedException e) {
                return "bundle: " + e.getMessage();
            }
        }

        private @Nullable String ofContext(GroupContext found) {
            GroupContext expected = proofContext.context();
            if (!found.cluster().equals(expected.cluster())) {
                return "cluster: it is " + found.cluster().toHex() + ", the keys are those of "
                        + expected.cluster().toHex();
            }
            if (found.group() != expected.group()) {
                return "group: it is " + Integer.toUnsignedString(found.group()) + ", not "
                        + Integer.toUnsignedString(expected.group());
            }
            return found.epoch() == expected.epoch()
                    ? null
                    : "epoch: it is " + found.epoch() + ", not " + expected.epoch();
        }

        private @Nullable String ofBundle(Receipt receipt) throws MalformedException {
            Bundle bundle = receipt.bundle();
            GroupContext context = receipt.context();
            if (!bundle.cluster().equals(context.cluster()) || bundle.group() != context.group()) {
                return "bundle: it was signed for another cluster or group";
            }
            if (bundle.kind() != Bundle.Kind.COMMANDS) {
                return "bundle: it holds no commands";
            }
            if (!bundle.payloadIntact()) {
                return "bundle: the commands are not those that its client has signed";
            }
            Bytes key = bundle.clientKey();
            if (!proofContext.members().clientKeys().contains(key)) {
                return "bundle: its client is not enrolled";
            }
            if (!proofContext.verifier().verify(key, bundle.signedBytes(), bundle.signature())) {
                return "bundle: its client's signature is invalid";
            }
            if (receipt.number() < bundle.firstNumber() || receipt.number() > bundle.lastNumber()) {
                return "number: the bundle holds no command " + receipt.number();
            }
            receipt.command();
            return null;
        }

        private @Nullable String ofBatch(Receipt receipt) {
            if (!receipt.batch().bundles().contains(receipt.bundle().digest())) {
                return "batch: it does not hold this bundle";
            }
            Hash digest = receipt.batch().digest(receipt.context());
            String error =
                    rules.validateInReceipt(proofContext, receipt.batch().index(), digest, receipt.certificate());
            return error == null ? null : "certificate: " + error;
        }

        private @Nullable String ofReplies(Receipt receipt) throws MalformedException {
            if (receipt.replies().size() != equal) {
                return "replies: " + receipt.replies().size() + " where " + equal + " are a proof";
            }
            SortedSet<Integer> signers = new TreeSet<>();
            for (SignedReply reply : receipt.replies()) {
                Bytes key = proofContext.key(reply.node());
                if (key == null) {
                    return "replies: node " + reply.node() + " is not a member";
                }
                if (!signers.add(reply.node())) {
                    return "replies: node " + reply.node() + " is counted twice";
                }
                if (!proofContext.verifier().verify(key, receipt.signedBytes(reply.node()), reply.signature())) {
                    return "replies: node " + reply.node()
                            + " has not signed this session, number, command, index and result";
                }
            }
            return null;
        }
    }
}
