package io.concordat.net.internal.trust;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Limits;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.tls.TlsIdentity;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What an epoch decides about connections: enrolled keys, limits, and this side's own key. Thread-safe. */
public final class CurrentEpoch {
    private final int self;
    private final Set<Integer> firstNodes;
    private final Security first;
    private final Map<Bytes, Security> ownKeys = new HashMap<>();
    private long settled;
    private Limits agreed;
    private volatile Limits limits;
    private volatile Enrolment enrolment;
    private volatile Security own;

    /** Begins in epoch 0, without following epochs. {@code self} is 0 for a client. */
    public CurrentEpoch(int self, Set<Integer> nodes, Security security, Limits limits) {
        this.self = self;
        this.firstNodes = Set.copyOf(nodes);
        this.first = security;
        this.agreed = limits;
        this.limits = limits;
        this.own = security;
        this.enrolment = new Enrolment(firstNodes, security.trust(), null, true);
        ownKeys.put(security.publicKey(), security);
    }

    /** Ignores a history that is older than the one before. */
    public synchronized void follow(EpochHistory history, Limits next) {
        if (history.epoch() < enrolment.epoch()) {
            return;
        }
        // Senders in the epoch before may still use its frame lengths.
        limits = next.with(Map.of(
                "peerFrameBytes", Math.max(next.peerFrameBytes(), limits.peerFrameBytes()),
                "clientFrameBytes", Math.max(next.clientFrameBytes(), limits.clientFrameBytes())));
        agreed = next;
        update(history);
    }

    public synchronized void settled(long epoch) {
        settled = Math.max(settled, epoch);
        update(enrolment.history());
    }

    public synchronized void identity(Ed25519Key key) {
        ownKeys.computeIfAbsent(
                key.publicKey(),
                publicKey -> first.tls()
                        ? Security.tls(key, first.trust(), first.certificates())
                        : Security.insecure(publicKey));
        update(enrolment.history());
    }

    private void update(@Nullable EpochHistory history) {
        boolean over = history == null || settled >= history.epoch();
        if (over) {
            limits = agreed;
        }
        if (history != null) {
            own = history.roster()
                    .member(self)
                    .map(ClusterMember::key)
                    .map(ownKeys::get)
                    .orElse(own);
        }
        enrolment = new Enrolment(firstNodes, first.trust(), history, over);
    }

    Enrolment enrolment() {
        return enrolment;
    }

    Limits limits() {
        return limits;
    }

    boolean tls() {
        return first.tls();
    }

    /** Null in an insecure cluster. */
    @Nullable
    TlsIdentity identity() {
        return own.identity();
    }

    public Bytes publicKey() {
        return own.publicKey();
    }
}
