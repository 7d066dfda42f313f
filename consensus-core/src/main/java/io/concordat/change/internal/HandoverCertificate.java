package io.concordat.change.internal;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Roster;
import io.concordat.crypto.Verifier;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A handover with the signatures of a quorum of the voters whose epoch it ends, by node. Each has synced the epoch. */
public record HandoverCertificate(Handover handover, SortedMap<Integer, Bytes> signatures) {
    public static final int SIGNATURE_LENGTH = 64;

    public HandoverCertificate {
        signatures = Collections.unmodifiableSortedMap(new TreeMap<>(signatures));
    }

    /** Why this does not prove that {@code voters} have ended the epoch of {@code expected}; null if it does. */
    public @Nullable String violation(GroupContext expected, Roster voters, Verifier verifier) {
        if (!handover.ended().equals(expected)) {
            return "it is not the end of epoch " + expected.epoch() + " of group " + expected.group()
                    + " of this cluster";
        }
        if (signatures.size() < voters.quorum()) {
            return "it has " + signatures.size() + " of " + voters.quorum() + " signatures";
        }
        Bytes signed = handover.signedBytes();
        for (Map.Entry<Integer, Bytes> each : signatures.entrySet()) {
            if (voters.voter(each.getKey())
                    .filter(voter -> verifier.verify(voter.key(), signed, each.getValue()))
                    .isEmpty()) {
                return "node " + each.getKey() + " has not signed it as a voter of epoch " + expected.epoch();
            }
        }
        return null;
    }

    public ByteWriter encode(ByteWriter out) {
        return handover.encode(out)
                .list(signatures.entrySet(), (each, to) -> to.u32(each.getKey()).raw(each.getValue()));
    }

    public static HandoverCertificate decode(ByteReader in) throws MalformedException {
        Handover handover = Handover.decode(in);
        SortedMap<Integer, Bytes> signatures = new TreeMap<>();
        for (int left = in.count(4 + SIGNATURE_LENGTH); left > 0; left--) {
            signatures.put(in.u32(), in.raw(SIGNATURE_LENGTH).compact());
        }
        return new HandoverCertificate(handover, signatures);
    }
}
