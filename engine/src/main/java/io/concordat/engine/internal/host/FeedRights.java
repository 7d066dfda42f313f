package io.concordat.engine.internal.host;

import io.concordat.api.Access;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochStart;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.GroupRights;
import io.concordat.engine.internal.order.peers.EnrolledKeys;
import org.jspecify.annotations.Nullable;

/** Decides which keys may follow the changes of a group, in one epoch. Thread-safe. */
public final class FeedRights {
    private final long epoch;
    private final boolean provesKeys;
    private final EnrolledKeys keys;
    private final EpochStart start;

    /** {@code first} is the setup with which the node has started. It holds the keys while there is no later epoch. */
    public FeedRights(HostSetup first, EpochHistory history) {
        Configuration newest = history.configuration();
        this.epoch = history.epoch();
        this.provesKeys = first.signing() || first.facts().tls();
        this.keys = new EnrolledKeys(newest == null ? first.genesis() : newest.membership(), newest);
        this.start = newest == null ? EpochStart.PLAIN : EpochStart.of(newest);
    }

    public long epoch() {
        return epoch;
    }

    /** Why {@code key} may not listen to {@code group}; null if it may. Changes show every command of every client. */
    public @Nullable String refusal(Bytes key, int group) {
        if (keys.isToken(key)) {
            return "the key is only for joining";
        }
        // A connection may be older than the revocation of its key.
        if (provesKeys && !keys.isClient(key)) {
            return "the key is not enrolled, or has been revoked";
        }
        return new GroupRights(start, group).refusal(key, () -> Access.READ_ALL);
    }
}
