package io.concordat.engine.internal.handover;

import io.concordat.bytes.Bytes;
import io.concordat.change.Roster;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.crypto.Verifier;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the signatures that end one epoch. They may arrive before this replica has executed the end, so they are
 * verified against its own handover later. Confined to the group's loop.
 */
public final class HandoverSignatures {
    private final Roster voters;
    private final Verifier verifier;
    private final EpochLinks links;
    private final TreeMap<Integer, Bytes> waiting = new TreeMap<>();
    private final TreeMap<Integer, Bytes> verified = new TreeMap<>();
    private final Set<Integer> rejected = new TreeSet<>();

    public HandoverSignatures(Roster voters, Verifier verifier, EpochLinks links) {
        this.voters = voters;
        this.verifier = verifier;
        this.links = links;
    }

    public void add(int node, Bytes signature) {
        if (voters.voter(node).isPresent() && !verified.containsKey(node) && !rejected.contains(node)) {
            waiting.put(node, signature);
        }
    }

    /** Called periodically. Until then, each voter costs one failed verification at most. */
    public void forgive() {
        rejected.clear();
    }

    /** Null while too few voters have signed {@code own}. */
    public @Nullable HandoverCertificate certificate(Handover own) {
        while (!waiting.isEmpty() && verified.size() < voters.quorum()) {
            Map.Entry<Integer, Bytes> next = waiting.pollFirstEntry();
            Bytes key = voters.voter(next.getKey()).orElseThrow().key();
            if (verifier.verify(key, own.signedBytes(), next.getValue())) {
                verified.put(next.getKey(), next.getValue());
            } else {
                rejected.add(next.getKey());
                links.forged(
                        next.getKey(), "another end of epoch " + own.ended().epoch() + " than the one here");
            }
        }
        return verified.size() < voters.quorum() ? null : new HandoverCertificate(own, verified);
    }
}
