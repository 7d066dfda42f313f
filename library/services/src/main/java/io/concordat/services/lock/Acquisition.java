package io.concordat.services.lock;

import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.services.internal.NameLimit;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockEvent;
import io.concordat.services.lock.LockMessages.LockLimits;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One attempt to acquire a lock. An attempt that is cancelled, or whose outcome is unknown, is undone. One that misses
 * its turn, as in a failover, queues again. Its future is completed by timers and by the session's events, so users
 * must not see it. Thread-safe.
 */
final class Acquisition {
    private static final Logger LOG = Logs.of(Acquisition.class);

    /** The time that a running cluster gets for its answer. Without it, a short timeout would miss a free lock. */
    private static final long ANSWER_NANOS = 750_000_000;

    private final LockSession session;
    private final LockRequest request;
    private final LockOwner owner;
    private final long began;
    /** Nanoseconds from {@link #began}, or FOR_EVER. */
    private final long wait;

    private final CompletableFuture<HeldLock> result = new CompletableFuture<>();
    private volatile boolean refused;
    /** Each place in the queue has its own, so that undoing one leaves the next alone. */
    private volatile long number;

    private volatile boolean missedTurn;

    /** {@code began}: when the caller has asked, by the session's clock. */
    Acquisition(LockSession session, LockRequest request, LockOwner owner, long began) {
        this.session = session;
        this.request = request;
        this.owner = owner;
        this.began = began;
        Duration timeout = request.timeout();
        this.wait = timeout == null ? LockCommand.FOR_EVER : Math.min(Durations.nanos(timeout), LockCommand.LONGEST);
    }

    /** Whether the session had ended before the command arrived, so that a new session may try again. */
    boolean missedSession() {
        return refused && session.ended();
    }

    /** Cancelling the result leaves the queue. */
    CompletableFuture<HeldLock> start() {
        session.waitsFor(result);
        Duration usual = timeToAnswer();
        // A caller without a timeout waits through a failover, but learns soon that the cluster is down.
        Duration failover = left(Durations.nanos(session.options().session()));
        ask(wait == LockCommand.FOR_EVER && failover.compareTo(usual) > 0 ? failover : usual, usual);
        return result;
    }

    private void askAgain() {
        Duration rest = restOfWait();
        ask(rest, rest);
    }

    /** {@code inOutage} applies if no quorum accepts connections, unless the request has a positive timeout. */
    private void ask(Duration timeout, Duration inOutage) {
        number = session.nextAcquisition();
        LockCommand command = new LockCommand.Acquire(
                request.key(), owner, request.need(), session.askedTtl().toNanos(), wait, number);
        LeaseStart start = session.leaseStart();
        CompletableFuture<LockReply> sent = session.send(command, timeout, wait > 0 ? left(wait) : inOutage);
        CompletableFuture<?> unused = sent.whenComplete((reply, failure) -> {
            if (failure == null) {
                answered(reply, start);
            } else {
                unanswered(Futures.cause(failure));
            }
        });
        CompletableFuture<?> unusedResult = Futures.cancelling(sent, result);
    }

    /** For the commands after the first. A cluster that has taken the request once is given the whole wait. */
    private Duration restOfWait() {
        return wait == LockCommand.FOR_EVER ? Durations.LONGEST : timeToAnswer();
    }

    /** Returns false if the caller's time is too short for that. */
    private boolean queueAgain() {
        if (result.isDone() || (wait != LockCommand.FOR_EVER && left(wait).toNanos() < ANSWER_NANOS)) {
            return false;
        }
        if (!missedTurn) {
            missedTurn = true;
            askAgain();
            return true;
        }
        LOG.warn(
                "The lease of the lock {} has again ended before this client could use it. It queues again. If that"
                        + " repeats, choose a longer lease than {}.",
                request.name(),
                session.options().ttl());
        Futures.whenDone(result, session.after(session.options().retryDelay(), this::askAgain)::cancel);
        return true;
    }

    private Duration timeToAnswer() {
        return left(
                wait > 0
                        ? Math.max(wait, ANSWER_NANOS)
                        : Durations.nanos(session.options().timeout()));
    }

    private Duration left(long nanos) {
        return Duration.ofNanos(nanos - (session.now() - began));
    }

    private void unanswered(Throwable failure) {
        if (failure instanceof LockFailedException e && e.code().outcome() == ErrorCode.Outcome.REFUSED) {
            refused = !missedTurn && e.code() == ErrorCode.SESSION_UNKNOWN;
        } else {
            session.quietly(new LockCommand.Abandon(request.key(), owner, number));
        }
        result.completeExceptionally(failure);
    }

    private void answered(LockReply reply, LeaseStart start) {
        if (reply instanceof LockReply.Held held) {
            granted(held.fence(), held.holds(), session.safe(start, held.clusterNanos(), held.deadline()));
        } else if (reply instanceof LockReply.Deadlock deadlock) {
            result.completeExceptionally(new LockFailedException(deadlock.cycle()));
        } else if (reply instanceof LockReply.Refused no) {
            fail(no.code(), explain(no.code()));
        } else if (reply instanceof LockReply.Queued queued) {
            queued(queued.ticket(), queued.clusterNanos(), start);
        } else {
            fail(ErrorCode.INTERNAL, "an acquisition was answered by " + reply);
        }
    }

    private String explain(ErrorCode code) {
        int longest = LockLimits.DEFAULTS.labelBytes();
        if (code == ErrorCode.MALFORMED && owner.label().length() > longest) {
            return "an owner has at most " + longest + " bytes, not "
                    + owner.label().length();
        }
        NameLimit names = new NameLimit(session.context().limits().nameBytes());
        return names.explain(code, request.key()) + (names.allows(request.key()) ? " (" + request.name() + ")" : "");
    }

    private void queued(long ticket, long since, LeaseStart start) {
        CompletableFuture<LockEvent> event = new CompletableFuture<>();
        CompletableFuture<?> handled = event.thenAccept(ended -> received(ended, since, start));
        LockEvent early = session.await(ticket, event::complete);
        if (early != null) {
            event.complete(early);
            return;
        }
        Runnable leave = () -> {
            if (event.cancel(false)) {
                withdraw(ticket);
            }
        };
        Futures.whenDone(result, leave);
        if (wait > 0) {
            Runnable timeOut = () -> {
                leave.run();
                // A grant that another thread is handling wins. Its release would follow the caller's next request.
                Futures.whenDone(handled, this::busy);
            };
            Futures.whenDone(result, session.after(left(wait), timeOut)::cancel);
        }
    }

    /** Also undoes a grant whose event is still on its way, which the owner's next request would otherwise meet. */
    private void withdraw(long ticket) {
        Futures.whenDone(
                session.send(new LockCommand.Abandon(request.key(), owner, number), Durations.LONGEST),
                () -> session.awaitNoMore(ticket));
    }

    private void received(LockEvent event, long queuedSince, LeaseStart start) {
        if (event instanceof LockEvent.Granted granted) {
            granted(granted.fence(), granted.holds(), session.safe(start, granted.clusterNanos(), granted.deadline()));
        } else if (event instanceof LockEvent.GaveUp gaveUp && gaveUp.why() == LockEvent.Why.OWNER_GONE) {
            sessionLost();
        } else {
            boolean passedOver = wait == LockCommand.FOR_EVER || event.clusterNanos() - queuedSince < wait;
            if (!passedOver || !queueAgain()) {
                busy();
            }
        }
    }

    private void granted(long fence, int holds, long safeUntil) {
        if (safeUntil - session.now() > session.options().ttl().toNanos() / 2) {
            take(fence, holds, safeUntil);
        } else {
            confirm(fence, holds, session.options().retryCount());
        }
    }

    /** The grant may be old, so that little of the lease is left. A renewal makes it certain. */
    private void confirm(long fence, int holds, int retries) {
        LeaseStart sent = session.leaseStart();
        CompletableFuture<LockReply> renewal =
                session.send(new LockCommand.Renew(request.key(), owner, fence, 0), restOfWait());
        CompletableFuture<?> unused = renewal.whenComplete((reply, failure) -> {
            boolean slow = session.now() - sent.sentNanos()
                    > session.options().renewalPeriod().toNanos();
            if (!(reply instanceof LockReply.Held held)) {
                notConfirmed(fence, failure);
            } else if (slow && retries > 0 && wait == LockCommand.FOR_EVER && !result.isDone()) {
                // The lease counts from the sending, so a renewal that has waited for a leader proves little.
                confirm(fence, holds, retries - 1);
            } else {
                take(fence, holds, session.safe(sent, held.clusterNanos(), held.deadline()));
            }
        });
        Futures.whenDone(result, () -> renewal.cancel(false));
    }

    private void notConfirmed(long fence, @Nullable Throwable failure) {
        session.quietly(new LockCommand.Release(request.key(), owner, fence, number));
        if (failure != null && LockFailedException.isLasting(failure)) {
            result.completeExceptionally(Futures.cause(failure));
        } else if (!queueAgain()) {
            fail(ErrorCode.LOCK_LOST, request.name() + " was lost before it was taken");
        }
    }

    private void take(long fence, int holds, long safeUntil) {
        HoldLease lease;
        do {
            lease = session.lease(request.key(), owner, fence);
            if (lease == null) {
                sessionLost();
                return;
            }
        } while (!lease.acquired(number, safeUntil));
        HeldLock held = lease.newHandle(number, holds);
        if (!result.complete(held)) {
            CompletableFuture<?> unused = held.releaseAsync();
        }
    }

    private void busy() {
        fail(ErrorCode.LOCK_BUSY, request.name() + " was not free within " + request.timeout());
    }

    private void sessionLost() {
        fail(ErrorCode.SESSION_UNKNOWN, Advice.with("the owner's session has ended", session.adviceAfterEnd()));
    }

    private void fail(ErrorCode code, String message) {
        result.completeExceptionally(new LockFailedException(code, message));
    }
}
