package io.concordat.services.limiter.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Listed;
import io.concordat.services.limiter.RateLimit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Usage} of each name. One whose buckets are full again is the same as none; a sweep in cluster time removes
 * those, some at a time.
 *
 * <p>A changed limit counts from the moment it is stored. A prefix may cover more names than one command should
 * rewrite, so a timer converts the rest. Until then they are converted whenever they are read, as of that moment.
 */
public final class UsageTable {
    private static final Bytes USAGES = Bytes.utf8("b");
    private static final Bytes SWEEP = Bytes.utf8("s");
    private static final Bytes CHANGE = Bytes.utf8("c");
    private static final long SWEEP_PAUSE_NANOS = 10_000_000_000L;
    private static final long SWEEP_STEP_NANOS = 100_000_000L;
    private static final long CHANGE_STEP_NANOS = 10_000_000L;
    private static final int AT_ONCE = 1_000;

    private final KeyedState state;
    private final LimitTable limits;

    /**
     * The limit of a prefix was changed, and not all of its names are converted.
     *
     * @param due the time of the next step
     * @param from the key with which that step begins
     */
    private record Change(long due, long storedAt, Bytes prefix, Bytes from) {
        boolean covers(Bytes name) {
            return name.length() >= prefix.length()
                    && name.slice(0, prefix.length()).equals(prefix);
        }

        Bytes encode() {
            return new ByteWriter(64)
                    .u64(due)
                    .u64(storedAt)
                    .sized(prefix)
                    .sized(from)
                    .toBytes();
        }

        static Change decode(ByteReader in) throws MalformedException {
            return new Change(in.u64(), in.u64(), in.sized(in.remaining()), in.sized(in.remaining()));
        }
    }

    UsageTable(KeyedState state, LimitTable limits) {
        this.state = state;
        this.limits = limits;
    }

    public LimitTable limits() {
        return limits;
    }

    Usage find(Bytes name, long now) {
        Bytes found = state.get(Bytes.concat(USAGES, name));
        return found == null ? Usage.NONE : current(name, UsageFormat.decode(found), now);
    }

    private Usage current(Bytes name, Usage stored, long now) {
        Change change = change();
        return (change != null && change.covers(name) ? converted(name, stored, change.storedAt) : stored).at(now);
    }

    /** A name that has lost its limit keeps what it has consumed. */
    private Usage converted(Bytes name, Usage usage, long time) {
        RateLimit limit = limits.of(name);
        return limit == null ? usage : usage.changedTo(limit, time);
    }

    void keep(Bytes name, Usage usage, long now) {
        Bytes key = Bytes.concat(USAGES, name).compact();
        if (usage.idle(now)) {
            state.remove(key);
            return;
        }
        state.put(key, UsageFormat.encode(usage));
        if (state.get(SWEEP) == null) {
            sweepAgain(now + SWEEP_PAUSE_NANOS, USAGES);
        }
    }

    /** Stores a limit, or removes it if it is null, and lets the names of the pattern follow. */
    void changeLimit(Bytes pattern, @Nullable RateLimit limit, long now) {
        if (Objects.equals(limit, limits.ofPattern(pattern))) {
            return;
        }
        Bytes prefix = LimitTable.prefixOf(pattern);
        if (prefix == null) {
            Usage before = find(pattern, now);
            limits.store(pattern, limit);
            keep(pattern, converted(pattern, before, now), now);
            return;
        }
        // The state has room for the time of one change only.
        for (Change earlier = change(); earlier != null; earlier = change()) {
            convertSome(earlier, now);
        }
        limits.store(pattern, limit);
        convertSome(new Change(now, now, prefix, Bytes.concat(USAGES, prefix)), now);
    }

    private @Nullable Change change() {
        Bytes found = state.get(CHANGE);
        return found == null ? null : Entry.decode(found, Change::decode);
    }

    private void convertSome(Change change, long now) {
        List<Entry> some = Entry.from(state, Bytes.concat(USAGES, change.prefix), change.from, AT_ONCE);
        for (Entry each : some) {
            Usage before = UsageFormat.decode(each.value());
            Usage after = converted(each.name(), before, change.storedAt);
            if (!after.equals(before)) {
                state.put(each.key(), UsageFormat.encode(after));
            }
        }
        if (some.size() < AT_ONCE) {
            state.remove(CHANGE);
        } else {
            Bytes last = some.get(some.size() - 1).key();
            state.put(CHANGE, new Change(now + CHANGE_STEP_NANOS, change.storedAt, change.prefix, last).encode());
        }
    }

    long nextDeadline() {
        Bytes sweep = state.get(SWEEP);
        Change change = change();
        return Math.min(sweep == null ? Long.MAX_VALUE : sweep.u64(0), change == null ? Long.MAX_VALUE : change.due);
    }

    void expire(long now) {
        Change change = change();
        if (change != null && change.due <= now) {
            convertSome(change, now);
        }
        Bytes sweep = state.get(SWEEP);
        if (sweep != null && sweep.u64(0) <= now) {
            sweep(sweep.slice(8, sweep.length() - 8), now);
        }
    }

    private void sweep(Bytes from, long now) {
        List<Entry> some = Entry.from(state, USAGES, from, AT_ONCE);
        for (Entry each : some) {
            Usage stored = UsageFormat.decode(each.value());
            Usage current = current(each.name(), stored, now);
            if (current.idle(now)) {
                state.remove(each.key());
            } else if (current.reservations() != stored.reservations()) {
                // Until it is stored again, each read settles the ended reservations anew.
                state.put(each.key(), UsageFormat.encode(current));
            }
        }
        if (some.size() == AT_ONCE) {
            sweepAgain(now + SWEEP_STEP_NANOS, some.get(some.size() - 1).key());
        } else if (Entry.from(state, USAGES, USAGES, 1).isEmpty()) {
            state.remove(SWEEP);
        } else {
            sweepAgain(now + SWEEP_PAUSE_NANOS, USAGES);
        }
    }

    private void sweepAgain(long time, Bytes from) {
        state.put(SWEEP, new ByteWriter(8 + from.length()).u64(time).raw(from).toBytes());
    }

    List<Listed.Entry> list(Bytes prefix, Bytes after, int most, long now) {
        return Entry.after(state, USAGES, prefix, after, most).stream()
                .map(each -> {
                    Bucket bucket = current(each.name(), UsageFormat.decode(each.value()), now)
                            .shown();
                    long remaining = Math.max(0, bucket.remaining());
                    return new Listed.Entry(each.name(), true, bucket.limit(), remaining, bucket.resetAfter());
                })
                .toList();
    }
}
