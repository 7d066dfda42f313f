package io.concordat.spring.internal.locks;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.ClientException;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.error.ErrorCode;
import io.concordat.services.ServiceLink;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.services.lock.LockOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exclusive locks that last for a fixed time. Unlike those of a {@code LockClient}, they are not renewed, and they
 * outlive this process. Every acquisition has a new owner, so none is reentrant.
 *
 * <p>Thread-safe. Calls block for a bounded time, also in an interrupted thread. They throw {@link ClientException} if
 * the cluster refuses them or does not answer.
 */
public final class FixedLeases {
    private static final Duration TIMEOUT = LockOptions.DEFAULTS.timeout();

    /** A lock ends with its session, so this leaves room for extensions. A process leaves its session behind. */
    private static final Duration SHORTEST_SESSION = Duration.ofDays(1);

    private final Supplier<Group> group;
    private final AtomicLong acquisitions = new AtomicLong();

    /** Callers share the session even while it is being opened, so that none waits behind another. */
    private @Nullable CompletableFuture<ClientSession> newest;

    /** A granted lock. */
    public record Lease(ClientSession session, Bytes name, LockOwner owner, long fence) {}

    public FixedLeases(Supplier<Group> group) {
        this.group = group;
    }

    /** Empty if the lock is held, also by this thread. */
    public Optional<Lease> tryAcquire(String name, Duration time) {
        if (!(group.get() instanceof ClientGroup ours)) {
            throw new IllegalArgumentException("locks need sessions, which " + group.get() + " does not offer");
        }
        requireWithin(ours.client().longestSession(), time);
        Deadline deadline = new Deadline(TIMEOUT);
        return deadline.keepTrying(() -> tryAcquire(sessionFor(ours.client(), time, deadline), Bytes.utf8(name), time));
    }

    private Optional<Lease> tryAcquire(ClientSession session, Bytes name, Duration time) {
        long number = acquisitions.incrementAndGet();
        LockOwner owner = LockOwner.self("job-" + number);
        LockCommand acquire = new LockCommand.Acquire(name, owner, LockNeed.EXCLUSIVE, nanos(time), 0, number);
        // It gets the whole timeout, because a process that has just started may need seconds for its session.
        Outcome outcome = send(session, acquire, TIMEOUT).join();
        if (outcome instanceof Outcome.Unknown) {
            // Otherwise a grant that nobody uses would block the job for the whole lease.
            var unused = send(session, new LockCommand.Abandon(name, owner, number), session.timeToLive());
        }
        return fenceIn(reply(outcome), ErrorCode.LOCK_BUSY).map(fence -> new Lease(session, name, owner, fence));
    }

    /**
     * Lets the lease end {@code time} from now. Returns false if it has ended already. Passing failures are waited out
     * while the lease lasts, because ShedLock's keep-alive never extends a lock again after an exception.
     *
     * @param rest how much is left of the lease
     */
    public boolean extend(Lease lease, Duration time, Duration rest) {
        Duration life = lease.session().timeToLive();
        if (time.compareTo(life) > 0) {
            throw new IllegalArgumentException("the lock " + lease.name().toUtf8() + " cannot be extended by " + time
                    + ", because its session lasts only " + life + ". Acquire it with a longer lockAtMostFor.");
        }
        Deadline deadline = new Deadline(rest.isNegative() ? TIMEOUT : rest.plus(TIMEOUT));
        return deadline.keepTrying(() -> lease.session().usable()
                && wasHeld(send(lease.session(), renewal(lease, time), deadline.remaining())
                        .join()));
    }

    /**
     * Frees the lock after {@code delay}, or at once if that is not positive. Returns false if the lease had ended
     * before. If the cluster does not answer in time, the command is repeated in the background.
     */
    public boolean release(Lease lease, Duration delay) {
        LockCommand command = delay.compareTo(Duration.ZERO) > 0
                ? renewal(lease, delay)
                : new LockCommand.Release(lease.name(), lease.owner(), lease.fence(), 0);
        return wasHeld(new Deadline(TIMEOUT)
                .await(send(lease.session(), command, lease.session().timeToLive())));
    }

    private static LockCommand renewal(Lease lease, Duration time) {
        return new LockCommand.Renew(lease.name(), lease.owner(), lease.fence(), nanos(time));
    }

    /** For the lock service, 0 does not mean "no time". */
    private static long nanos(Duration time) {
        return Math.max(1, time.toNanos());
    }

    private static boolean wasHeld(Outcome outcome) {
        if (outcome instanceof Outcome.Refused no && no.code().equals(ErrorCode.SESSION_UNKNOWN.name())) {
            return false;
        }
        LockReply reply = reply(outcome);
        return reply instanceof LockReply.Released
                || fenceIn(reply, ErrorCode.NOT_HELD).isPresent();
    }

    /** Empty for the refusal that the caller expects. */
    private static Optional<Long> fenceIn(LockReply reply, ErrorCode expected) {
        if (reply instanceof LockReply.Held held) {
            return Optional.of(held.fence());
        }
        ErrorCode code = reply instanceof LockReply.Refused no ? no.code() : ErrorCode.INTERNAL;
        if (code == expected) {
            return Optional.empty();
        }
        throw new ClientException(
                code, code == ErrorCode.MALFORMED ? "the name is longer than limits.name-bytes" : code.meaning());
    }

    private static LockReply reply(Outcome outcome) {
        if (outcome instanceof Outcome.Refused no) {
            throw new ClientException(ErrorCode.of(no.code()).orElse(ErrorCode.INTERNAL), no.message());
        }
        if (outcome instanceof Outcome.Unknown unknown) {
            throw new ClientException(ErrorCode.TIMEOUT, unknown.message());
        }
        try {
            return LockMessages.decodeReply(outcome.orThrow());
        } catch (MalformedException e) {
            throw new ClientException(ErrorCode.INTERNAL, "malformed reply of the lock service: " + e.getMessage());
        }
    }

    private static CompletableFuture<Outcome> send(ClientSession session, LockCommand command, Duration timeout) {
        Function<Bytes, CompletableFuture<Outcome>> submit = bytes -> session.submit(bytes, timeout);
        return ServiceLink.of(submit, submit)
                .service(LockMessages.SERVICE)
                .submit(LockMessages.encode(command, Bytes.EMPTY));
    }

    /** A session that lasts at least as long as the lease. One that is replaced stays open for its own locks. */
    private ClientSession sessionFor(ClientCore cluster, Duration lease, Deadline deadline) {

        ClientSession session = deadline.await(shared(cluster, lease, deadline));
        if (!suits(session, lease)) {
            // Another caller has opened it for a shorter lease.
            session = deadline.await(open(cluster, lease, deadline));
        }
        requireWithin(session.timeToLive(), lease);
        return session;
    }

    private synchronized CompletableFuture<ClientSession> shared(
            ClientCore cluster, Duration lease, Deadline deadline) {
        CompletableFuture<ClientSession> known = newest;
        return known != null && (!known.isDone() || (!known.isCompletedExceptionally() && suits(known.join(), lease)))
                ? known
                : open(cluster, lease, deadline);
    }

    private static boolean suits(ClientSession session, Duration lease) {
        return session.usable() && session.timeToLive().compareTo(lease) >= 0;
    }

    private static void requireWithin(Duration sessionLife, Duration lease) {
        if (lease.compareTo(sessionLife) > 0) {
            throw new IllegalArgumentException("a lock cannot be held for " + lease
                    + ", because limits.session-life-seconds allows only " + sessionLife);
        }
    }

    private synchronized CompletableFuture<ClientSession> open(ClientCore cluster, Duration lease, Deadline deadline) {
        Duration twice = lease.multipliedBy(2);
        Duration life = twice.compareTo(SHORTEST_SESSION) > 0 ? twice : SHORTEST_SESSION;
        newest = cluster.openSession(life, deadline.remaining()).thenApply(session -> {
            // A session whose nonce was taken is not ended with its client, so its locks survive a shutdown.
            Bytes unused = session.nonce();
            return session;
        });
        return newest;
    }
}
