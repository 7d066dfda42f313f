package io.concordat.approval.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The approvals that one member holds: for each administrator's key, the digest of a next configuration. */
public record Approvals(SortedMap<Bytes, Hash> byKey) {
    private static final int KEY_BYTES = 32;

    public Approvals {
        byKey = Collections.unmodifiableSortedMap(new TreeMap<>(byKey));
    }

    /** The administrators of {@code present} that have approved {@code digest}. */
    public List<EnrolledClient> approvers(Configuration present, Hash digest) {
        return ApprovalRules.administrators(present).stream()
                .filter(administrator -> digest.equals(byKey.get(administrator.key())))
                .toList();
    }

    /** The present configuration supplies the threshold and the keys, so a change cannot authorize itself. */
    public boolean suffice(Configuration present, Configuration next) {
        return approvers(present, next.digest()).size() >= Threshold.of(present.settings());
    }

    public Bytes encode() {
        return new ByteWriter(256)
                .list(byKey.entrySet(), (each, out) -> out.raw(each.getKey())
                        .raw(each.getValue().bytes()))
                .toBytes();
    }

    public static Approvals decode(ByteReader in) throws MalformedException {
        SortedMap<Bytes, Hash> byKey = new TreeMap<>();
        for (int left = in.count(KEY_BYTES + Hash.LENGTH); left > 0; left--) {
            byKey.put(in.raw(KEY_BYTES), new Hash(in.raw(Hash.LENGTH)));
        }
        return new Approvals(byKey);
    }
}
