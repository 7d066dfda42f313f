package io.concordat.engine.internal.execution;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.legacy.FlatUses;
import io.concordat.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the size of a group's state, in total and per client key. The use is stored in the state itself, so that all
 * replicas refuse the same commands. When a client removes more than it has added, the rest is subtracted from the
 * client that uses the most: the sum stays the size of the user's state.
 */
final class StateQuota {

    /** Commands that only add are refused this close to a bound: running them first costs more. */
    private static final long MARGIN = 8 << 10;

    /**
     * The agreed bounds, in bytes of memory that entries are estimated to take.
     *
     * @param mayFill the client keys that only the limit {@code ofGroup} binds
     */
    record Bounds(StateLimit ofGroup, StateLimit ofClient, Predicate<Bytes> mayFill, QuotaRules rules) {
        static Bounds of(EpochStart epoch, int group, QuotaRules rules) {
            GroupLimits limits = epoch.limitsOf(group);
            String setting = epoch.stateBytes().containsKey(group) ? GroupLimits.BY_GROUP : GroupLimits.STATE;
            return new Bounds(
                    new StateLimit(setting, limits.state()),
                    new StateLimit(GroupLimits.PER_CLIENT, limits.perClient()),
                    client -> epoch.mayFill(group, client),
                    rules);
        }

        long total() {
            return ofGroup.bytes();
        }
    }

    private final MerkleState state;
    private final Bounds bounds;
    private final Bytes prefix;
    private final SortedMap<Bytes, Long> used;
    private final SortedMap<Bytes, Long> unconverted;
    private boolean suspended;

    StateQuota(MerkleState state, Bounds bounds) throws MalformedException {
        this.state = state;
        this.bounds = bounds;
        this.prefix = bounds.rules().usePrefix();
        this.used = stored(state, prefix);
        Bytes flat = FlatUses.PREFIX;
        this.unconverted = prefix.equals(flat) ? new TreeMap<>() : stored(state, flat);
    }

    private static SortedMap<Bytes, Long> stored(MerkleState state, Bytes prefix) throws MalformedException {
        SortedMap<Bytes, Long> uses = new TreeMap<>();
        Session.StateKeys.each(state, prefix, (client, value) -> {
            ByteReader in = new ByteReader(value);
            uses.put(client.raw(client.remaining()), in.u64());
            in.end();
        });
        return uses;
    }

    /** Before each batch, as {@link EpochRules#prepare}: converts the use that an earlier revision has stored. */
    void prepare() {
        if (!unconverted.isEmpty()) {
            FlatUses.converted(unconverted, state, MachineOpener.SCOPE).forEach(this::add);
            unconverted.keySet().forEach(client -> state.remove(Bytes.concat(FlatUses.PREFIX, client)));
            unconverted.clear();
        }
    }

    /** The size of the state, as the limits count it. */
    long size() {
        return bounds.rules().size(state);
    }

    /** The limit that forbids {@code client} to add {@code growth} bytes, which the state holds already; or null. */
    @Nullable
    StateLimit exceeded(Bytes client, long growth) {
        return growth <= 0 ? null : limitBelow(size(), client, used(client) + growth);
    }

    @Nullable
    StateLimit nearlyReached(Bytes client) {
        return limitBelow(size() + MARGIN, client, used(client) + MARGIN);
    }

    /** Whether the whole group has no more room. */
    boolean isFull() {
        return size() + MARGIN > bounds.total();
    }

    private @Nullable StateLimit limitBelow(long total, Bytes client, long ofClient) {
        if (suspended) {
            return null;
        }
        if (total > bounds.total()) {
            return bounds.ofGroup();
        }
        return ofClient > bounds.ofClient().bytes() && !bounds.mayFill().test(client) ? bounds.ofClient() : null;
    }

    CommandRefused refusal(String group, StateLimit reached) {
        return new CommandRefused(ErrorCode.STATE_FULL, bounds.rules().refusal(group, reached));
    }

    long mostEndedSessions() {
        return bounds.rules().mostEndedSessions(bounds.total());
    }

    StateUse ofGroup() {
        return new StateUse(size(), bounds.ofGroup());
    }

    /** Among the keys that have a limit of their own, the fullest first. Without such keys, one unused limit. */
    List<StateUse> ofFullestClients() {
        List<StateUse> fullest = used.entrySet().stream()
                .filter(use -> !use.getKey().isEmpty() && !bounds.mayFill().test(use.getKey()))
                .sorted(Map.Entry.<Bytes, Long>comparingByValue().reversed())
                .limit(GroupUse.KEYS)
                .map(use -> new StateUse(use.getValue(), bounds.ofClient(), use.getKey()))
                .toList();
        return fullest.isEmpty() ? List.of(new StateUse(0, bounds.ofClient())) : fullest;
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
                : Math.max(bounds.total() / 64, Math.min(bounds.total() / 8, bounds.total() - size()));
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
            state.put(Bytes.concat(prefix, client), new ByteWriter(8).u64(next).toBytes());
            return 0;
        }
        used.remove(client);
        state.remove(Bytes.concat(prefix, client));
        return next;
    }
}
