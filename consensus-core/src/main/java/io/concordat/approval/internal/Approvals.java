package io.concordat.approval.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.ApprovalRules;
import io.concordat.change.internal.parts.Threshold;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The approvals that one member holds.
 *
 * @param byKey for each administrator's key, the digest of a next configuration
 * @param signed the changes for which it has used approvals. The encoding omits an empty list, as release 0.7 does
 */
public record Approvals(SortedMap<Bytes, Hash> byKey, Set<Hash> signed) {
    /** What administrators can do about a signed change that they no longer want. */
    public static final String HOW_TO_VOID =
            "Any other change voids it, so let the administrators make one now, such as a `concordat config set`.";

    private static final int KEY_BYTES = 32;

    public Approvals {
        byKey = Collections.unmodifiableSortedMap(new TreeMap<>(byKey));
        signed = Collections.unmodifiableSet(new LinkedHashSet<>(signed));
    }

    public Approvals(SortedMap<Bytes, Hash> byKey) {
        this(byKey, Set.of());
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
        ByteWriter all = new ByteWriter(256).list(byKey.entrySet(), (each, out) -> out.raw(each.getKey())
                .raw(each.getValue().bytes()));
        if (!signed.isEmpty()) {
            all.list(signed, (digest, out) -> out.raw(digest.bytes()));
        }
        return all.toBytes();
    }

    public static Approvals decode(ByteReader in) throws MalformedException {
        SortedMap<Bytes, Hash> byKey = new TreeMap<>();
        for (int left = in.count(KEY_BYTES + Hash.LENGTH); left > 0; left--) {
            byKey.put(in.raw(KEY_BYTES), new Hash(in.raw(Hash.LENGTH)));
        }
        List<Hash> signed =
                in.remaining() == 0 ? List.of() : in.list(Hash.LENGTH, one -> new Hash(one.raw(Hash.LENGTH)));
        return new Approvals(byKey, new LinkedHashSet<>(signed));
    }
}
