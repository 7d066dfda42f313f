package io.concordat.services.limiter.state;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Listed;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Renewed;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.ListLimits;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Peek;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Store;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Take;
import io.concordat.services.limiter.RateLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Buckets by name and stored limits by pattern, all in keyed state. A bucket that is full again is the same as none; a
 * sweep in cluster time removes such buckets, some at a time.
 */
public final class Limiters implements StateMachine {
    private static final Bytes LIMITS = Bytes.utf8("l");
    private static final Bytes BUCKETS = Bytes.utf8("b");
    private static final Bytes SWEEP = Bytes.utf8("s");
    private static final long SWEEP_PAUSE_NANOS = 10_000_000_000L;
    private static final long SWEEP_STEP_NANOS = 100_000_000L;
    private static final int SWEPT_AT_ONCE = 1_000;
    private static final int LISTED_AT_ONCE = 500;
    /** A reservation lasts this long at most, so that the tokens of a client that died return. */
    private static final long MAX_TTL_NANOS = 60_000_000_000L;

    private final int nameBytes;
    /** The clients that may say which limits hold; empty: all. */
    private final SortedSet<Bytes> setters;

    /** Derived from the state: the limits for prefixes, without their {@code *}. */
    private final TreeMap<Bytes, RateLimit> prefixes = new TreeMap<>();

    private long allowedCount;
    private long refusedCount;
    private long reservedTokens;
    private @Nullable KeyedState state;

    public Limiters(int nameBytes, SortedSet<Bytes> setters) {
        this.nameBytes = nameBytes;
        this.setters = setters;
    }

    /** Under other setters a command may have another result. */
    @Override
    public String version() {
        return setters.isEmpty()
                ? "2"
                : "2 " + Hash.of(setters.toArray(Bytes[]::new)).toHex().substring(0, 16);
    }

    @Override
    public void open(KeyedState own) {
        state = own;
        prefixes.clear();
        own.scan(LIMITS, LIMITS, (key, value) -> {
            derive(key.slice(1, key.length() - 1), stored(value, RateLimit::decode));
            return true;
        });
    }

    @Override
    public Bytes apply(Command command) {
        return answer(command.bytes(), command.clusterNanos(), command).encode();
    }

    @Override
    public Bytes query(Query query) {
        return answer(query.bytes(), query.clusterNanos(), null).encode();
    }

    /** When the state is full, a new limit is refused without a rollback, which would open all services again. */
    @Override
    public boolean onlyAdds(Bytes command) {
        try {
            return LimiterRequest.decode(command, nameBytes) instanceof Store store && store.limit() != null;
        } catch (MalformedException e) {
            return false;
        }
    }

    /** Only stored limits have something derived from them. */
    @Override
    public boolean keyedOnly(Bytes command) {
        return command.isEmpty() || command.get(0) != 3;
    }

    @Override
    public boolean isFast(Bytes request) {
        return !request.isEmpty() && request.get(0) <= 3;
    }

    /** {@code command}: null for a query, which must not write. */
    private LimiterReply answer(Bytes bytes, long now, @Nullable Command command) {
        LimiterRequest request;
        try {
            request = LimiterRequest.decode(bytes, nameBytes);
        } catch (MalformedException e) {
            return new LimiterReply.Refused(ErrorCode.MALFORMED);
        }
        return request.accept(new LimiterRequest.Visitor<LimiterReply>() {
            @Override
            public LimiterReply on(Peek peek) {
                return decide(peek.name(), peek.cost(), peek.limit(), now, false);
            }

            @Override
            public LimiterReply on(ListLimits list) {
                return list(list, now);
            }

            @Override
            public LimiterReply on(Take take) {
                boolean setsLimit = take.limit() != null;
                return ifPermitted(command, setsLimit, () -> decide(take.name(), take.cost(), take.limit(), now, true));
            }

            @Override
            public LimiterReply on(Renew renew) {
                boolean setsLimit = renew.shares().stream().anyMatch(share -> share.limit() != null);
                return ifPermitted(command, setsLimit, () -> renew(renew, now));
            }

            @Override
            public LimiterReply on(Store store) {
                return ifPermitted(command, true, () -> store(store));
            }
        });
    }

    /** {@code setsLimit}: the request stores or removes a limit, or brings its own. */
    private LimiterReply ifPermitted(@Nullable Command command, boolean setsLimit, Supplier<LimiterReply> write) {
        if (command == null) {
            return new LimiterReply.Refused(ErrorCode.MALFORMED);
        }
        if (setsLimit && !setters.isEmpty() && !setters.contains(command.clientKey())) {
            return new LimiterReply.Refused(ErrorCode.WRONG_IDENTITY);
        }
        return write.get();
    }

    private LimiterReply decide(Bytes name, long cost, @Nullable RateLimit given, long now, boolean take) {
        RateLimit limit = given == null ? stored(name) : given;
        if (limit == null) {
            return new LimiterReply.Refused(ErrorCode.NO_LIMIT);
        }
        Bucket bucket = bucket(name, limit, now);
        boolean allowed = cost <= bucket.remaining();
        if (take) {
            allowedCount += allowed ? 1 : 0;
            refusedCount += allowed ? 0 : 1;
        }
        long retryAfter = bucket.retryAfter(cost);
        if (allowed && take && cost > 0) {
            bucket = bucket.take(cost);
            keep(name, bucket, now);
        }
        return new Decision(allowed, Math.max(0, bucket.remaining()), retryAfter, bucket.resetAfter());
    }

    private LimiterReply renew(Renew renew, long now) {
        long ends = now + Math.min(renew.ttlNanos(), MAX_TTL_NANOS);
        List<Renewed.Granted> grants = new ArrayList<>(renew.shares().size());
        for (Renew.Share share : renew.shares()) {
            boolean named = !share.name().isEmpty() && share.name().length() <= nameBytes;
            RateLimit limit = share.limit() == null ? stored(share.name()) : share.limit();
            if (limit == null || !named) {
                grants.add(new Renewed.Granted(0, 0, -1));
            } else {
                Bucket.Renewal renewal = bucket(share.name(), limit, now)
                        .renew(renew.holder(), share.holds(), share.returned(), share.wanted(), ends);
                keep(share.name(), renewal.bucket(), now);
                reservedTokens += renewal.added();
                grants.add(new Renewed.Granted(
                        renewal.kept(), renewal.added(), renewal.bucket().retryAfter(1)));
            }
        }
        return new Renewed(grants);
    }

    private LimiterReply store(Store store) {
        Bytes key = Bytes.concat(LIMITS, store.pattern()).compact();
        RateLimit limit = store.limit();
        if (limit == null) {
            opened().remove(key);
        } else {
            ByteWriter out = new ByteWriter(RateLimit.BYTES);
            limit.encode(out);
            opened().put(key, out.toBytes());
        }
        derive(store.pattern().compact(), limit);
        return new LimiterReply.Stored();
    }

    private void derive(Bytes pattern, @Nullable RateLimit limit) {
        int last = pattern.length() - 1;
        if (pattern.get(last) == '*') {
            if (limit == null) {
                prefixes.remove(pattern.slice(0, last));
            } else {
                prefixes.put(pattern.slice(0, last), limit);
            }
        }
    }

    /** The limit of the name itself, else that of the longest prefix. */
    private @Nullable RateLimit stored(Bytes name) {
        Bytes exact = opened().get(Bytes.concat(LIMITS, name));
        if (exact != null) {
            return stored(exact, RateLimit::decode);
        }
        // The greatest key up to the name either is its longest prefix or shares a shorter beginning with it.
        Bytes from = name;
        while (true) {
            var below = prefixes.floorEntry(from);
            if (below == null) {
                return null;
            }
            Bytes prefix = below.getKey();
            int common = common(name, prefix);
            if (common == prefix.length()) {
                return below.getValue();
            }
            from = name.slice(0, common);
        }
    }

    private static int common(Bytes a, Bytes b) {
        int length = 0;
        while (length < a.length() && length < b.length() && a.get(length) == b.get(length)) {
            length++;
        }
        return length;
    }

    private static <T> T stored(Bytes entry, ByteReader.Decoder<T> decoder) {
        try {
            return ByteReader.all(entry, decoder);
        } catch (MalformedException e) {
            throw new IllegalStateException("the state holds a damaged limit or bucket", e);
        }
    }

    private Bucket bucket(Bytes name, RateLimit limit, long now) {
        Bytes found = opened().get(Bytes.concat(BUCKETS, name));
        return found == null
                ? Bucket.full(limit, now)
                : stored(found, Bucket::decode).at(now).under(limit);
    }

    private void keep(Bytes name, Bucket bucket, long now) {
        Bytes key = Bytes.concat(BUCKETS, name).compact();
        if (bucket.idle()) {
            opened().remove(key);
            return;
        }
        opened().put(key, bucket.encode());
        if (opened().get(SWEEP) == null) {
            sweepAgain(now + SWEEP_PAUSE_NANOS, BUCKETS);
        }
    }

    /** Since this machine was opened: decisions of the group, and tokens reserved for decisions of clients. */
    @Override
    public SortedMap<String, Long> metrics() {
        TreeMap<String, Long> metrics = new TreeMap<>();
        metrics.put("allowed", allowedCount);
        metrics.put("refused", refusedCount);
        metrics.put("reserved", reservedTokens);
        return metrics;
    }

    @Override
    public long nextDeadline() {
        Bytes sweep = opened().get(SWEEP);
        return sweep == null ? Long.MAX_VALUE : sweep.u64(0);
    }

    /** Removes buckets that are full again, from where the last step ended. */
    @Override
    public void expire(Expiry due) {
        long now = due.clusterNanos();
        Bytes sweep = opened().get(SWEEP);
        if (sweep == null || sweep.u64(0) > now) {
            return;
        }
        List<Entry> some = entries(BUCKETS, sweep.slice(8, sweep.length() - 8), SWEPT_AT_ONCE);
        for (Entry each : some) {
            Bucket stored = stored(each.value, Bucket::decode);
            Bucket current = stored.at(now);
            if (current.idle()) {
                opened().remove(each.key);
            } else if (!current.settled(stored)) {
                opened().put(each.key, current.encode());
            }
        }
        if (some.size() == SWEPT_AT_ONCE) {
            sweepAgain(now + SWEEP_STEP_NANOS, some.get(some.size() - 1).key);
        } else if (entries(BUCKETS, BUCKETS, 1).isEmpty()) {
            opened().remove(SWEEP);
        } else {
            sweepAgain(now + SWEEP_PAUSE_NANOS, BUCKETS);
        }
    }

    private void sweepAgain(long time, Bytes from) {
        opened().put(
                        SWEEP,
                        new ByteWriter(8 + from.length()).u64(time).raw(from).toBytes());
    }

    private LimiterReply list(ListLimits list, long now) {
        boolean buckets = !list.after().isEmpty() && list.after().get(0) == 1;
        Bytes after = list.after().isEmpty()
                ? list.after()
                : list.after().slice(1, list.after().length() - 1);
        List<Listed.Entry> found = new ArrayList<>();
        if (!buckets) {
            for (Entry each : entriesAfter(LIMITS, list.prefix(), after, LISTED_AT_ONCE)) {
                RateLimit limit = stored(each.value, RateLimit::decode);
                found.add(new Listed.Entry(each.name(), false, limit, limit.burst(), 0));
            }
        }
        int room = LISTED_AT_ONCE - found.size();
        for (Entry each : entriesAfter(BUCKETS, list.prefix(), buckets ? after : Bytes.EMPTY, room)) {
            Bucket bucket = stored(each.value, Bucket::decode).at(now);
            long remaining = Math.max(0, bucket.remaining());
            found.add(new Listed.Entry(each.name(), true, bucket.limit(), remaining, bucket.resetAfter()));
        }
        return new Listed(found, found.size() == LISTED_AT_ONCE);
    }

    private record Entry(Bytes key, Bytes value) {
        Bytes name() {
            return key.slice(1, key.length() - 1);
        }
    }

    private List<Entry> entriesAfter(Bytes kind, Bytes prefix, Bytes after, int most) {
        Bytes last = Bytes.concat(kind, after);
        List<Entry> found = entries(Bytes.concat(kind, prefix), last, most + 1);
        found.removeIf(each -> each.key.equals(last));
        return found.subList(0, Math.min(most, found.size()));
    }

    private List<Entry> entries(Bytes prefix, Bytes from, int most) {
        List<Entry> found = new ArrayList<>();
        if (most > 0) {
            opened().scan(prefix, from, (key, value) -> {
                found.add(new Entry(key, value));
                return found.size() < most;
            });
        }
        return found;
    }

    private KeyedState opened() {
        return Objects.requireNonNull(state, "open comes first");
    }
}
