package io.concordat.engine.internal.handover;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochHistory;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots that voters offer in place of the base of the newest epoch. Voters may each have another one, so under
 * PBFT an offer brings its own proof in place of f+1 equal ones.
 */
public final class LaterOffers {
    private final EpochHistory history;
    private final Proofs proofs;
    private final TreeMap<Integer, EpochMessage.LaterOffer> offers = new TreeMap<>();
    private final TreeMap<Integer, Integer> attempts = new TreeMap<>();

    record Proved(int sender, SnapshotId id, List<RecordOp.Put> records) {}

    /** See {@code ProofRules.beginAfter}. */
    public interface Proofs {
        List<RecordOp.Put> beginAfter(SnapshotId snapshot, Bytes proof) throws MalformedException;
    }

    public LaterOffers(EpochHistory history, Proofs proofs) {
        this.history = history;
        this.proofs = proofs;
    }

    EpochHistory history() {
        return history;
    }

    void put(int node, EpochMessage.LaterOffer offer) {
        if (EntrySnapshot.mayBeLater(history)
                && offer.epoch() == history.epoch()
                && history.roster().voter(node).isPresent()
                && offer.snapshot().index() > history.boundary(history.epoch()).index()) {
            offers.put(node, offer);
        }
    }

    /** Whether another voter waits for its turn with another snapshot, and too few vouch for that of {@code tried}. */
    boolean hasRival(Proved tried) {
        List<SnapshotId> others = offers.entrySet().stream()
                .filter(offer -> offer.getKey() != tried.sender())
                .map(offer -> offer.getValue().snapshot())
                .toList();
        long equal = others.stream().filter(tried.id()::equals).count();
        return equal < others.size() && 1 + equal < history.roster().oneCorrect();
    }

    /**
     * Takes the next offer to try; null if there is none. Senders take turns, because a faulty one can offer a valid
     * proof and then withhold the content.
     */
    @Nullable
    Proved take() {
        List<Integer> senders = offers.keySet().stream()
                .sorted(Comparator.<Integer>comparingInt(node -> attempts.getOrDefault(node, 0)))
                .toList();
        for (int sender : senders) {
            EpochMessage.LaterOffer offer = Objects.requireNonNull(offers.remove(sender));
            attempts.merge(sender, 1, Integer::sum);
            try {
                List<RecordOp.Put> records = proofs.beginAfter(offer.snapshot(), offer.proof());

                return new Proved(sender, offer.snapshot(), records);
            } catch (MalformedException e) {
                // A correct voter sends this too, if it has marked another snapshot between reading the two records.
            }
        }
        return null;
    }
}
