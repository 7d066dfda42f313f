package io.concordat.engine.internal.replica;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.config.Membership;
import io.concordat.crypto.Verifier;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Whose signatures are accepted in one epoch. Thread-safe. */
final class EnrolledKeys {
    private final Map<Integer, Bytes> members = new TreeMap<>();
    private final Set<Bytes> clients;
    private final Set<Bytes> admins;
    private final Verifier verifier;
    private final Verifier caching;

    EnrolledKeys(Membership membership, Verifier verifier) {
        this.verifier = verifier;
        this.caching = new Verifier.CachingVerifier(verifier);
        this.clients = new TreeSet<>(membership.clientKeys());
        this.admins = new TreeSet<>(membership.adminKeys());
        membership.members().forEach(member -> members.put(member.node(), member.publicKey()));
    }

    Verifier verifier() {
        return verifier;
    }

    /** For signatures that arrive several times, as those within certificates do. */
    Verifier cachingVerifier() {
        return caching;
    }

    /** Null unless {@code node} is a voter. */
    @Nullable
    Bytes memberKey(int node) {
        return members.get(node);
    }

    /** Whether the key of {@code bundle} may send such a bundle. Voters carry a change from group 0 to the others. */
    boolean maySend(Bundle bundle) {
        return (bundle.kind() == Bundle.Kind.END ? admins : clients).contains(bundle.clientKey())
                || (bundle.isChange() && bundle.group() != 0 && members.containsValue(bundle.clientKey()));
    }
}
