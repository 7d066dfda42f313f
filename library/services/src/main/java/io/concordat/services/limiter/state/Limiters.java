package io.concordat.services.limiter.state;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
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
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.HitsReply;
import io.concordat.services.limiter.internal.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state machine of the rate limiter. Its limits and buckets are all in keyed state. */
public final class Limiters implements StateMachine {
    private static final int LISTED_AT_ONCE = 500;
    /** A reservation lasts this long at most, so that the tokens of a client that died return. */
    private static final long MAX_TTL_NANOS = 60_000_000_000L;

    private final int nameBytes;
    /** The only clients that may say which limits hold. If it is empty, their rights decide. */
    private final SortedSet<Bytes> setters;

    private final Function<Command, LimiterRules> rulesOf;

    private long allowedCount;
    private long refusedCount;
    private long reservedTokens;
    private @Nullable LimitTable limits;
    private @Nullable UsageTable usages;

    public Limiters(int nameBytes, SortedSet<Bytes> setters, Function<Command, LimiterRules> rulesOf) {
        this.rulesOf = rulesOf;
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
        LimitTable stored = new LimitTable(own);
        limits = stored;
        usages = new UsageTable(own, stored);
    }

    @Override
    public Bytes apply(Command command) {
        LimiterRules rules = rulesOf.apply(command);
        return rules.isHits(command.bytes())
                ? hits(command, rules)
                : answer(command.bytes(), command.clusterNanos(), command, rules)
                        .encode();
    }

    @Override
    public Bytes query(Query query) {
        return answer(query.bytes(), query.clusterNanos(), null, LimiterRules.PRESENT)
                .encode();
    }

    @Override
    public Access accessOfCommand(Bytes command) {
        return LimiterAccess.of(command, nameBytes);
    }

    @Override
    public Access accessOfQuery(Bytes query) {
        return LimiterAccess.of(query, nameBytes);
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
        return !request.isEmpty() && (request.get(0) <= 2 || Hits.is(request));
    }

    /** {@code command}: null for a query, which must not write. */
    private LimiterReply answer(Bytes bytes, long now, @Nullable Command command, LimiterRules rules) {
        boolean lease = rules.isLease(bytes);
        LimiterRequest request;
        try {
            request = LimiterRequest.decode(lease ? Lease.asRenew(bytes) : bytes, nameBytes);
        } catch (MalformedException e) {
            return new LimiterReply.Refused(ErrorCode.MALFORMED);
        }
        return request.accept(new LimiterRequest.Visitor<LimiterReply>() {
            @Override
            public LimiterReply on(Peek peek) {
                return peek(peek, now);
            }

            @Override
            public LimiterReply on(ListLimits list) {
                return list(list, now);
            }

            @Override
            public LimiterReply on(Take take) {
                return ifPermitted(
                        command,
                        rules,
                        take.limit() == null ? List.of() : List.of(take.name()),
                        () -> take(take, now, rules));
            }

            @Override
            public LimiterReply on(Renew renew) {
                List<Bytes> limited = renew.shares().stream()
                        .filter(share -> share.limit() != null)
                        .map(Renew.Share::name)
                        .toList();
                return ifPermitted(command, rules, limited, () -> renew(renew, now, rules, lease));
            }

            @Override
            public LimiterReply on(Store store) {
                return ifPermitted(
                        command, rules, List.of(LimiterAccess.nameOf(store)), () -> store(store, now, rules));
            }
        });
    }

    /** {@code limited}: the names whose limit the request stores, removes or supplies. */
    private LimiterReply ifPermitted(
            @Nullable Command command, LimiterRules rules, List<Bytes> limited, Supplier<LimiterReply> write) {
        if (command == null) {
            return new LimiterReply.Refused(ErrorCode.MALFORMED);
        }
        for (Bytes name : limited) {
            if (!mayLimit(command, name, rules)) {
                return new LimiterReply.Refused(ErrorCode.WRONG_IDENTITY);
            }
        }
        return write.get();
    }

    private boolean mayLimit(Command command, Bytes name, LimiterRules rules) {
        return setters.isEmpty() ? rules.mayLimit(command, name) : setters.contains(command.clientKey());
    }

    /** Envoy admits a request after an error, so a limit or a refund that the client may not give is left out. */
    private Bytes hits(Command command, LimiterRules rules) {
        Hits hits;
        try {
            hits = Hits.decode(command.bytes());
        } catch (MalformedException e) {
            return new LimiterReply.Refused(ErrorCode.MALFORMED).encode();
        }
        Bytes name = Hits.shortened(hits.descriptor(), nameBytes);
        boolean trusted = mayLimit(command, name, rules);
        RateLimit limit = trusted && hits.limit() != null ? hits.limit() : limits().ofDescriptor(hits.descriptor());
        long now = command.clusterNanos();
        Usage.Selected found = limit == null ? null : select(name, limit, now, rules);
        if (found == null) {
            return new LimiterReply.Refused(ErrorCode.NO_LIMIT).encode();
        }
        Bucket before = found.bucket();
        if (hits.kind() == Hits.Kind.REFUND) {
            Bucket after = before.refunded(trusted ? hits.tokens() : 0);
            usages().keep(name, found.with(after), now);
            return new HitsReply(new Decision(true, Math.max(0, after.remaining()), 0, after.resetAfter()), limit)
                    .encode();
        }
        // The cost that follows a check of 0 is at least 1.
        long needed = Math.max(1, hits.tokens());
        boolean counts = needed <= before.remaining() || hits.kind() == Hits.Kind.CHARGE;
        Bucket after = counts ? before.charged(hits.tokens()) : before;
        return new HitsReply(settle(new Take(name, needed, limit), found, after, now, rules), limit).encode();
    }

    /** The name's usage with a bucket for the limit that applies; null if none does. */
    private Usage.@Nullable Selected select(Bytes name, @Nullable RateLimit given, long now, LimiterRules rules) {
        RateLimit stored = limits().of(name);
        RateLimit limit = given == null ? stored : given;
        if (limit == null) {
            return null;
        }
        Usage usage = usages().find(name, now);
        return rules.select(usage, limit, limit.equals(stored), now);
    }

    private LimiterReply peek(Peek peek, long now) {
        Usage.Selected found = select(peek.name(), peek.limit(), now, LimiterRules.PRESENT);
        if (found == null) {
            return new LimiterReply.Refused(ErrorCode.NO_LIMIT);
        }
        return decision(peek.cost(), found.bucket(), found.bucket());
    }

    private LimiterReply take(Take take, long now, LimiterRules rules) {
        Usage.Selected found = select(take.name(), take.limit(), now, rules);
        if (found == null) {
            return new LimiterReply.Refused(ErrorCode.NO_LIMIT);
        }
        boolean allowed = take.cost() <= found.bucket().remaining();
        return settle(take, found, allowed ? found.bucket().spent(take.cost()) : found.bucket(), now, rules);
    }

    /** Keeps the bucket that a call has left, and answers the call. */
    private Decision settle(Take take, Usage.Selected found, Bucket after, long now, LimiterRules rules) {
        boolean allowed = take.cost() <= found.bucket().remaining();
        allowedCount += allowed ? 1 : 0;
        refusedCount += allowed ? 0 : 1;
        Usage usage = found.with(after);
        Usage noted = rules.notingCost(usage, take.cost(), found.bucket(), now);
        boolean changed =
                (allowed && take.cost() > 0) || after.debt() != found.bucket().debt();
        // A new bucket is kept after a refusal too: its tokens must begin to flow.
        if (changed || found.created() || noted.exactUntil() != usage.exactUntil()) {
            usages().keep(take.name(), noted, now);
        }
        return decision(take.cost(), found.bucket(), after);
    }

    private static Decision decision(long cost, Bucket before, Bucket after) {
        return new Decision(
                cost <= before.remaining(),
                Math.max(0, after.remaining()),
                before.retryAfter(cost),
                after.resetAfter());
    }

    private LimiterReply renew(Renew renew, long now, LimiterRules rules, boolean lease) {
        long ends = now + Math.min(renew.ttlNanos(), MAX_TTL_NANOS);
        List<Renewed.Granted> grants = new ArrayList<>(renew.shares().size());
        for (Renew.Share share : renew.shares()) {
            boolean named = !share.name().isEmpty() && share.name().length() <= nameBytes;
            Usage.Selected found = named ? select(share.name(), share.limit(), now, rules) : null;
            if (found == null) {
                grants.add(new Renewed.Granted(0, 0, -1));
            } else {
                Renewal renewal = new Renewal(found.bucket(), renew.holder(), share, ends);
                Renewal.Result result = lease ? renewal.lease(found.usage().exactUntil() > now) : renewal.asAsked();
                usages().keep(share.name(), found.with(result.bucket()), now);
                reservedTokens += result.granted().added();
                grants.add(result.granted());
            }
        }
        return new Renewed(grants);
    }

    private LimiterReply store(Store store, long now, LimiterRules rules) {
        rules.store(usages(), store.pattern(), store.limit(), now);
        return new LimiterReply.Stored();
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
        return usages().nextDeadline();
    }

    @Override
    public void expire(Expiry due) {
        usages().expire(due.clusterNanos());
    }

    private LimiterReply list(ListLimits list, long now) {
        boolean inUse = !list.after().isEmpty() && list.after().get(0) == 1;
        Bytes after = list.after().isEmpty()
                ? list.after()
                : list.after().slice(1, list.after().length() - 1);
        List<Listed.Entry> found = new ArrayList<>();
        if (!inUse) {
            found.addAll(limits().list(list.prefix(), after, LISTED_AT_ONCE));
        }
        int room = LISTED_AT_ONCE - found.size();
        found.addAll(usages().list(list.prefix(), inUse ? after : Bytes.EMPTY, room, now));
        return new Listed(found, found.size() == LISTED_AT_ONCE);
    }

    private LimitTable limits() {
        return Objects.requireNonNull(limits, "open comes first");
    }

    private UsageTable usages() {
        return Objects.requireNonNull(usages, "open comes first");
    }
}
