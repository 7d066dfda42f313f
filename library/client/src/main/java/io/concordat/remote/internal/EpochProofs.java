package io.concordat.remote.internal;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.TrustedEpochs;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.crypto.Verifier;
import io.concordat.files.ClusterFile;
import io.concordat.protocol.ProofRules.ProofContext;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.Receipt;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The keys and rules by which receipts and evidence of each known epoch are verified.
 *
 * @param history the history of group 0; all groups have the same voters in an epoch
 * @param protocols finds a protocol by its name
 */
public record EpochProofs(
        ClusterFile first, EpochHistory history, Function<String, ProtocolFactory> protocols, Verifier verifier) {
    /** Certificates do not show the limits of their epoch. The voters have checked them before they signed. */
    private static final Limits WIDEST =
            Limits.DEFAULTS.with(Map.of("bundleBytes", 1 << 30, "bundleCommands", 1 << 30));

    /** {@code epoch} is a known one, as in all other methods. */
    public ProtocolFactory protocol(long epoch) {
        return protocols.apply(history.roster(epoch).protocol());
    }

    public Limits limits(long epoch) {
        return epoch == 0 ? first.limits() : WIDEST;
    }

    public ProofContext context(int group, long epoch) {
        Membership voters = epoch == 0 ? first.genesis() : history.roster(epoch).membership(epoch);
        return new ProofContext(new GroupContext(first.id(), group, epoch), voters, verifier, limits(epoch));
    }

    /** One line of JSON, with the certificates up to the epoch of {@code receipt}. */
    public String toJson(Receipt receipt) throws MalformedException {
        long epoch = receipt.context().epoch();
        if (epoch < 0 || epoch > history.epoch()) {
            throw new MalformedException(
                    "it belongs to epoch " + epoch + ", and the newest known one is " + history.epoch());
        }
        return ReceiptJson.of(receipt, history.roster(epoch).protocol(), certificates(epoch));
    }

    /** The check for a receipt of {@code group}. It rejects one of an unknown epoch. */
    public Receipt.Check check(int group, Receipt receipt) {
        long epoch = Math.max(0, Math.min(receipt.context().epoch(), history.epoch()));
        ProofContext context = context(group, epoch);
        if (epoch > 0) {
            // Certificates do not show the client keys. A correct voter signs only results of enrolled ones.
            Membership members = new Membership(
                    epoch, context.members().members(), List.of(receipt.bundle().clientKey()));
            context = new ProofContext(context.context(), members, verifier, context.limits());
        }
        ProtocolFactory protocol = protocol(epoch);
        int voters = context.members().members().size();
        return new Receipt.Check(context, protocol.proofs(), protocol.replies().matchingReplies(voters));
    }

    /** The certificates that lead from {@code cluster.toml} to {@code epoch}. */
    public Bytes certificates(long epoch) {
        return new EpochUpdate(history.certificates().subList(0, Math.toIntExact(epoch)), null).encode();
    }

    /**
     * The epochs that a proof carries as {@link #certificates}, verified from epoch 0 on.
     *
     * @throws MalformedException also if they contradict the known epochs, as those made with retired keys may
     */
    public EpochProofs provedBy(Bytes certificates) throws MalformedException {
        EpochHistory carried = first.history().extend(ByteReader.all(certificates, EpochUpdate::decode), verifier);
        String contradiction = new TrustedEpochs(history).contradiction(carried);
        if (contradiction != null) {
            throw new MalformedException(contradiction);
        }
        return new EpochProofs(first, carried, protocols, verifier);
    }
}
