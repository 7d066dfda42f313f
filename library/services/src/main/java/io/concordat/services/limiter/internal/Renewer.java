package io.concordat.services.limiter.internal;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Setback;
import io.concordat.services.internal.NameLimit;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Renewed;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the renewals that are due, many names in one command. One thread sends; any thread may add. */
final class Renewer {
    private static final int MAX_IN_FLIGHT = 4;
    /** Long names must not make a command larger than the group accepts. */
    private static final int MAX_COMMAND_BYTES = 64 << 10;

    private static final int SHARE_BYTES = 29;
    private static final long TRY_LEASES_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final WatchedLink link;
    private final Bytes holder;
    private final LongSupplier clock;
    private final Runnable wake;
    private final Supplier<NameLimit> nameLimit;
    private final ConcurrentLinkedQueue<LocalTokens> due = new ConcurrentLinkedQueue<>();
    /** Parts of refused commands. Each is sent again as a command of its own. */
    private final Queue<Queue<LocalTokens>> halves = new ConcurrentLinkedQueue<>();

    private final AtomicInteger inFlight = new AtomicInteger();
    /** Until then the group is taken to run engine revision 2, which has no {@link Lease}. */
    private volatile long leasesFrom;

    /** {@code wake}: asks the sending thread to call {@link #sendSome}. */
    Renewer(WatchedLink link, Bytes holder, LongSupplier clock, Runnable wake, Supplier<NameLimit> nameLimit) {
        this.link = link;
        this.holder = holder;
        this.clock = clock;
        this.wake = wake;
        this.nameLimit = nameLimit;
        this.leasesFrom = clock.getAsLong();
    }

    void add(LocalTokens tokens) {
        due.add(tokens);
        wake.run();
    }

    /** A command that changes nothing. */
    void probe() {
        link.probe(new Renew(holder, 0, List.of()).encode());
    }

    /** Returns whether it has sent a command. */
    boolean sendSome(long now) {
        if ((due.isEmpty() && halves.isEmpty()) || inFlight.get() >= MAX_IN_FLIGHT) {
            return false;
        }
        Queue<LocalTokens> next = Objects.requireNonNullElse(halves.poll(), due);
        boolean lease = now - leasesFrom >= 0;
        List<LocalTokens> some = new ArrayList<>();
        List<Renew.Share> requests = new ArrayList<>();
        int bytes = 0;
        while (some.size() < LimiterRequest.MAX_RENEWALS && bytes < MAX_COMMAND_BYTES && !next.isEmpty()) {
            LocalTokens tokens = next.remove();
            Renew.Share request = tokens.request(now, lease);
            if (!nameLimit.get().allows(tokens.name)) {
                // The group would refuse the whole command, with the renewals of all other names.
                complete(tokens.failed(request, true, now));
                continue;
            }
            some.add(tokens);
            requests.add(request);
            bytes += SHARE_BYTES + tokens.name.length();
        }
        Renew renew = new Renew(holder, LocalTokens.TTL_NANOS, requests);
        inFlight.incrementAndGet();
        CompletableFuture<Void> unused = link.submit(lease ? Lease.encode(renew) : renew.encode())
                .thenAccept(outcome -> {
                    inFlight.decrementAndGet();
                    ended(some, requests, outcome, lease);
                    wake.run();
                });
        return true;
    }

    private void ended(List<LocalTokens> some, List<Renew.Share> requests, Outcome outcome, boolean lease) {
        long now = clock.getAsLong();
        Outcome.Refused lasting = Setback.lastingIn(outcome);
        if (lasting != null) {
            narrowDown(some, requests, lasting, now);
            return;
        }
        LimiterReply reply = reply(outcome);
        boolean unknownKind = lease && new LimiterReply.Refused(ErrorCode.MALFORMED).equals(reply);
        if (unknownKind) {
            leasesFrom = now + TRY_LEASES_AGAIN_NANOS;
        }
        boolean refused = outcome instanceof Outcome.Refused || reply instanceof LimiterReply.Refused;
        for (int i = 0; i < some.size(); i++) {
            CompletableFuture<Void> done = null;
            if (unknownKind) {
                some.get(i).takeBack(requests.get(i));
                due.add(some.get(i));
            } else if (reply instanceof Renewed renewed && renewed.grants().size() == some.size()) {
                done = some.get(i).answered(requests.get(i), renewed.grants().get(i), now);
            } else {
                done = some.get(i).failed(requests.get(i), refused, now);
            }
            complete(done);
        }
    }

    /** One forbidden name fails its whole command. Halving finds that name, and renews all others on the way. */
    private void narrowDown(List<LocalTokens> some, List<Renew.Share> requests, Outcome.Refused refusal, long now) {
        if (some.size() <= 1) {
            some.forEach(tokens -> complete(tokens.forfeit(refusal, now)));
            return;
        }
        for (int i = 0; i < some.size(); i++) {
            some.get(i).takeBack(requests.get(i));
        }
        int middle = some.size() / 2;
        halves.add(new ArrayDeque<>(some.subList(0, middle)));
        halves.add(new ArrayDeque<>(some.subList(middle, some.size())));
    }

    private static void complete(@Nullable CompletableFuture<Void> renewal) {
        if (renewal != null) {
            renewal.complete(null);
        }
    }

    /** Null unless the limiter has answered. */
    static @Nullable LimiterReply reply(Outcome outcome) {
        try {
            return outcome instanceof Outcome.Reply reply ? LimiterReply.decode(reply.bytes()) : null;
        } catch (MalformedException e) {
            return null;
        }
    }
}
