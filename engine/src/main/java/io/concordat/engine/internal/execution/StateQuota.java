package io.concordat.engine.internal.execution;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochSettings;
import io.concordat.change.internal.GroupLimits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.state.MerkleState;
import java.util.Map;
import java.util.TreeMap;

/**
 * Bounds the size of a group's state, in total and per client key. The use is stored in the state itself, so that all
 * replicas refuse the same commands. When a client removes more than it has added, the rest is subtracted from the
 * client that uses the most: the sum stays the size of the user's state.
 */
final class StateQuota {
    private static final Bytes USED = Bytes.wrap(new byte[] {0, 'u'});

    /** Commands that only add are refused this close to a bound: running them first costs more. */
    private static final long MARGIN = 8 << 10;

    /** The agreed bounds, in bytes of memory that entries are estimated to take. */
    record Bounds(long total, long perClient) {
        static Bounds of(Settings settings, int group) {
            GroupLimits limits = EpochSettings.decode(settings).limitsOf(group, settings);
            return new Bounds(limits.state(), limits.perClient());
        }
    }

    private final MerkleState state;
    private final Bounds bounds;
    private final TreeMap<Bytes, Long> used = new TreeMap<>();
    private boolean suspended;

    StateQuota(MerkleState state, Bounds bounds) throws MalformedException {
        this.state = state;
        this.bounds = bounds;
        Session.StateKeys.each(state, USED, (client, value) -> {
            ByteReader in = new ByteReader(value);
            used.put(client.raw(client.remaining()), in.u64());
            in.end();
        });
    }

    /** Whether {@code client} may add {@code growth} bytes, which the state holds already. */
    boolean admits(Bytes client, long growth) {
        return suspended
                || growth <= 0
                || (state.bytes() <= bounds.total() && used(client) + growth <= bounds.perClient());
    }

    boolean nearlyFull(Bytes client) {
        return !suspended && (state.bytes() + MARGIN > bounds.total() || used(client) + MARGIN > bounds.perClient());
    }

    /**
     * Beyond so many bytes of events of its key, a session that gets another one ends. Sessions that have acknowledged
     * everything end last. It does not depend on free space, which other clients control.
     */
    long eventsPerKey(boolean acknowledged) {
        return suspended ? Long.MAX_VALUE : bounds.total() / 8 * (acknowledged ? 3 : 2);
    }

    /**
     * What the unacknowledged replies and events of one client key may take: an eighth of the state's bound, and not
     * more than is free. A 64th is always allowed, because commands that free space have replies too.
     */
    long unacknowledgedPerKey() {
        return suspended
                ? Long.MAX_VALUE
                : Math.max(bounds.total() / 64, Math.min(bounds.total() / 8, bounds.total() - state.bytes()));
    }

    /** While suspended, nothing is counted or refused; see {@link SessionRules#hasQuota}. */
    void suspend(boolean suspend) {
        suspended = suspend;
    }

    private long used(Bytes client) {
        return used.getOrDefault(client, 0L);
    }

    void charge(Bytes client, long growth) {
        long rest = suspended ? 0 : growth;
        if (rest != 0) {
            rest = add(client, rest);
        }
        while (rest < 0 && !used.isEmpty()) {
            Bytes most = used.entrySet().stream()
                    .max(Map.Entry.comparingByValue())
                    .orElseThrow()
                    .getKey();
            rest = add(most, rest);
        }
    }

    /** Returns the part of a negative {@code growth} that exceeds the client's use. */
    private long add(Bytes client, long growth) {
        long next = used(client) + growth;
        if (next > 0) {
            used.put(client, next);
            state.put(Bytes.concat(USED, client), new ByteWriter(8).u64(next).toBytes());
            return 0;
        }
        used.remove(client);
        state.remove(Bytes.concat(USED, client));
        return next;
    }
}
