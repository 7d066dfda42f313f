package io.concordat.services.lock;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.UserCode;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.text.internal.Logs;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The time until which a hold is safe, and its renewal. All acquisitions of one owner share it. */
final class HoldLease {
    private static final Logger LOG = Logs.of(HoldLease.class);

    private final LockSession session;
    private final Bytes name;
    private final LockOwner owner;
    private final long fence;

    /** The acquisitions that were granted and not released, each with its listeners. */
    private final Map<Long, List<Runnable>> levels = new TreeMap<>();

    /** The handles of those acquisitions, except for those that were reported as unreachable. */
    private final Map<Long, WeakReference<HeldLock>> handles = new TreeMap<>();

    private long safeUntil;
    private boolean lost;
    private boolean ended;
    private boolean renewing;
    private Loop.@Nullable Timer watch;
    private Loop.@Nullable Timer renewal;

    HoldLease(LockSession session, Bytes name, LockOwner owner, long fence) {
        this.session = session;
        this.name = name;
        this.owner = owner;
        this.fence = fence;
        this.safeUntil = session.now(); // a monotonic clock may be negative
    }

    Bytes name() {
        return name;
    }

    long fence() {
        return fence;
    }

    Duration ttl() {
        return session.options().ttl();
    }

    /** Returns false if this lease has ended, so that the acquisition needs a new one. */
    synchronized boolean acquired(long acquisition, long until) {
        if (ended) {
            return false;
        }
        levels.put(acquisition, new ArrayList<>());
        extended(until);
        if (renewal == null) {
            // The lease counts from the sending, so a slow grant has used up a part of the first period.
            LockOptions options = session.options();
            long whole = (long) (Durations.nanos(options.ttl()) * (1 - options.drift()));
            long used = Math.max(0, whole - remainingNanos());
            renewal = session.afterNanos(Math.max(0, Durations.nanos(options.renewalPeriod()) - used), () -> renew(0));
        }
        return true;
    }

    synchronized HeldLock newHandle(long acquisition, int holds) {
        HeldLock handle = new HeldLock(this, acquisition, holds);
        handles.put(acquisition, new WeakReference<>(handle));
        return handle;
    }

    private synchronized boolean removeUnreachableHandles() {
        return handles.values().removeIf(handle -> handle.refersTo(null));
    }

    private synchronized void extended(long until) {
        safeUntil = Math.max(safeUntil, until);
        if (watch == null && !ended) {
            watch = session.afterNanos(Math.max(0, safeUntil - session.now()), this::watch);
        }
    }

    /** The host was suspended, so the timers are late. A lease that has survived is renewed in time. */
    void shortened() {
        long left;
        synchronized (this) {
            if (watch == null || ended) {
                return;
            }
            watch.cancel();
            left = safeUntil - session.now();
        }
        watch();
        if (left > 0 && left < Durations.nanos(ttl()) / 2) {
            renewEarly();
        }
    }

    private synchronized void renewEarly() {
        if (renewal != null && !renewing && !ended) {
            renewal.cancel();
            renewal = session.afterNanos(0, () -> renew(0));
        }
    }

    private void watch() {
        synchronized (this) {
            long left = safeUntil - session.now();
            if (ended) {
                return;
            }
            if (left > 0) {
                watch = session.afterNanos(left, this::watch);
                return;
            }
        }
        session.lost(this);
    }

    synchronized long remainingNanos() {
        return ended || session.ended() ? 0 : Math.max(0, safeUntil - session.now());
    }

    void onLost(long acquisition, Runnable listener) {
        synchronized (this) {
            if (!lost) {
                List<Runnable> listeners = levels.get(acquisition);
                if (listeners != null) {
                    listeners.add(listener);
                }
                return;
            }
        }
        call(listener);
    }

    void call(Runnable listener) {
        UserCode.run("A listener for the loss of the lock " + name.toUtf8(), listener);
    }

    boolean sessionEnded() {
        return session.ended();
    }

    void revoke() {
        session.lost(this);
    }

    /** Ends the lease as lost. Returns the listeners to call, or null if it had ended before. */
    synchronized @Nullable List<Runnable> markLost() {
        if (ended) {
            return null;
        }
        lost = true;
        end();
        return levels.values().stream().flatMap(List::stream).toList();
    }

    private void end() {
        ended = true;
        if (watch != null) {
            watch.cancel();
        }
        if (renewal != null) {
            renewal.cancel();
        }
    }

    private void renew(int failures) {
        synchronized (this) {
            if (ended || renewing) {
                return;
            }
            renewing = true;
        }
        long sent = session.now();
        CompletableFuture<?> unused = renewNow().whenComplete((held, failure) -> {
            if (failure == null && !held) {
                // The answer may have been too late for a suspended host, whose timer would end the lease much later.
                session.lost(this);
                return;
            }
            LockOptions options = session.options();
            boolean lasting = LockFailedException.isLasting(failure);
            if (lasting) {
                LOG.warn(
                        "The cluster refuses to renew the lock {} ({}). The lock ends with its lease unless the cause"
                                + " is corrected before then.",
                        name.toUtf8(),
                        Futures.cause(failure).getMessage());
            }
            boolean again = failure != null && !lasting && failures < options.retryCount();
            // The lease counts from the sending too, so a slow answer leaves less of both.
            Duration rest = options.renewalPeriod().minusNanos(session.now() - sent);
            Duration pause = again ? options.retryDelay() : rest.isNegative() ? Duration.ZERO : rest;
            synchronized (this) {
                renewing = false;
                if (!ended) {
                    renewal = session.after(pause, () -> renew(again ? failures + 1 : 0));
                }
            }
        });
    }

    /** Fails if the cluster gave no answer. */
    CompletableFuture<Boolean> renewNow() {
        if (removeUnreachableHandles()) {
            // Releasing it would be unsafe: a program may take a lock for its whole life, and drop the handle.
            LOG.warn(
                    "The lock {} is still held, but the program has dropped its HeldLock without releasing it. It is"
                            + " renewed until the lock client closes. If a caller has stopped waiting for it, see"
                            + " docs/use/locks.md#asynchronous-code.",
                    name.toUtf8());
        }
        LockCommand.Renew command = new LockCommand.Renew(name, owner, fence, 0);
        // An answer helps for as long as the lease lasts, and a second renewal would only wait behind this one.
        long patience = Math.max(Durations.nanos(session.options().renewalPeriod()), remainingNanos());
        LeaseStart sent = session.leaseStart();
        return session.send(command, Duration.ofNanos(patience)).thenApply(answer -> {
            if (answer instanceof LockReply.Held held) {
                extended(session.safe(sent, held.clusterNanos(), held.deadline()));
                return remainingNanos() > 0;
            }
            if (answer instanceof LockReply.Refused refused && refused.code() == ErrorCode.NOT_HELD) {
                session.lost(this);
                return false;
            }
            throw new LockFailedException(ErrorCode.INTERNAL, "a renewal was answered by " + answer);
        });
    }

    CompletableFuture<Boolean> release(long acquisition) {
        if (remainingNanos() == 0) {
            // The holder may have seen the loss before the timer has. Its listeners must still run.
            session.lost(this);
        }
        synchronized (this) {
            if (ended) {
                return CompletableFuture.completedFuture(false);
            }
            levels.remove(acquisition);
            handles.remove(acquisition);
            if (levels.isEmpty()) {
                end();
                session.remove(this);
            }
        }
        LockCommand command = new LockCommand.Release(name, owner, fence, acquisition);
        return session.send(command, session.options().timeout())
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        session.quietly(command);
                    }
                })
                .thenApply(answer -> answer instanceof LockReply.Released);
    }

    /**
     * The commands that release a lost lock, so that the next owner need not wait for the deadline. Each
     * acquisition is named, because a later one of the same owner may have the same fence.
     */
    synchronized List<LockCommand> releaseCommands() {
        return levels.keySet().stream()
                .<LockCommand>map(level -> new LockCommand.Release(name, owner, fence, level))
                .toList();
    }

    LockSession.Holding key() {
        return new LockSession.Holding(name, owner.label());
    }
}
