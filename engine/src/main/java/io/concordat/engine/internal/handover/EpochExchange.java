package io.concordat.engine.internal.handover;

import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.crypto.Verifier;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Spreads the certificates of a group, also while it is idle. Nodes announce the newest epoch that they know, and a
 * node that knows a later one answers with its certificates. Confined to the group's loop.
 */
public final class EpochExchange {
    private static final long ANNOUNCE_NANOS = 500_000_000;

    /** A request of a few bytes may be answered with many certificates. */
    private static final long BETWEEN_ANSWERS_NANOS = 10_000_000;

    /** Signatures are verified on the loop, so a node that forges them is not heard for a while. */
    private static final long MUTED_NANOS = 1_000_000_000;

    private final EpochLinks links;
    private final Verifier verifier;
    private final Consumer<EpochHistory> learned;
    private final StoredConfigurations log;

    /** The nodes for which the log is being read. */
    private final Set<Integer> reading = new TreeSet<>();

    private final TreeMap<Integer, Long> answeredAt = new TreeMap<>();
    private final TreeMap<Integer, Long> forgedAt = new TreeMap<>();
    private EpochHistory known;
    private @Nullable Long announcedAt;
    private int informant;

    /** A group keeps only its charter in the heap, but a certificate proves the whole configuration. */
    public interface StoredConfigurations {
        /** Calls {@code then} on the loop; with null if the log no longer has that of {@code epoch}. */
        void read(long epoch, Consumer<@Nullable Configuration> then);
    }

    /** {@code learned} gets each longer history, with or without its configuration. */
    public EpochExchange(
            EpochHistory known,
            EpochLinks links,
            Verifier verifier,
            StoredConfigurations log,
            Consumer<EpochHistory> learned) {
        this.log = log;
        this.known = known;
        this.links = links;
        this.verifier = verifier;
        this.learned = learned;
    }

    public EpochHistory known() {
        return known;
    }

    /** The log has entered the newest epoch of {@code stored}. */
    public void entered(EpochHistory stored) {
        if (stored.epoch() == known.epoch()) {
            known = stored;
        }
    }

    /** The node from which the newest certificate came; 0 for none. */
    public int informant() {
        return informant;
    }

    /** Only after a first change. */
    public void announce(long now) {
        if (announcedAt == null || now - announcedAt >= ANNOUNCE_NANOS) {
            announcedAt = now;
            links.connected().forEach(this::announceTo);
        }
    }

    public void announceTo(int node) {
        links.send(node, new EpochMessage.Known(known.epoch(), known.epoch() == 0 || known.configuration() != null));
    }

    public void received(int from, EpochMessage.Known theirs, long now) {
        boolean ahead = theirs.epoch() < known.epoch()
                || (theirs.epoch() == known.epoch() && !theirs.complete() && known.configuration() != null);
        Long last = answeredAt.get(from);
        if ((!ahead && theirs.epoch() == known.epoch()) || (last != null && now - last < BETWEEN_ANSWERS_NANOS)) {
            return;
        }
        answeredAt.put(from, now);
        if (ahead) {
            inform(from, theirs.epoch());
        } else {
            announceTo(from);
        }
    }

    private void inform(int node, long theirs) {
        EpochHistory history = known;
        Configuration inHeap = history.certified();
        if (inHeap != null || history.configuration() == null) {
            links.send(node, new EpochMessage.Epochs(history.after(theirs, inHeap)));
        } else if (reading.add(node)) {
            log.read(history.epoch(), whole -> {
                reading.remove(node);
                links.send(node, new EpochMessage.Epochs(history.after(theirs, whole)));
            });
        }
    }

    /** {@code from} is 0 if the update came from outside the group's traffic. */
    public void received(int from, EpochUpdate update, long now) {
        Long forged = forgedAt.get(from);
        if (forged != null && now - forged < MUTED_NANOS) {
            return;
        }
        EpochHistory longer;
        try {
            longer = known.extend(update, verifier);
        } catch (MalformedException e) {
            if (from != 0) {
                forgedAt.put(from, now);
                links.forged(from, String.valueOf(e.getMessage()));
            }
            return;
        }
        if (longer.epoch() > known.epoch() || (known.configuration() == null && longer.configuration() != null)) {
            known = longer;
            informant = from;
            if (from != 0 && known.configuration() == null) {
                announceTo(from);
            }
            learned.accept(known);
        }
    }

    /**
     * This node has collected a certificate. All others get it at once, because the group pauses until they have it.
     */
    public void certified(HandoverCertificate certificate, Configuration next, long now) {
        EpochUpdate update = new EpochUpdate(List.of(certificate), next);
        links.connected().forEach(node -> links.send(node, new EpochMessage.Epochs(update)));
        received(0, update, now);
    }
}
