package io.concordat.services.lock;

import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A lock that this process holds. It is renewed automatically until it is released, and lost if no renewal succeeds in
 * time. {@link #isHeld} is false before another owner can get the lock. A process that was paused may notice the loss
 * late, so pass {@link #fence} to the resource that the lock protects. Thread-safe.
 */
public final class HeldLock implements AutoCloseable {
    private final Lease lease;
    private final long acquisition;
    private final int holds;
    private final AtomicBoolean released = new AtomicBoolean();

    HeldLock(Lease lease, long acquisition, int holds) {
        this.lease = lease;
        this.acquisition = acquisition;
        this.holds = holds;
    }

    public String name() {
        return lease.name().toUtf8();
    }

    /** Greater than that of every earlier grant of any lock of the group. */
    public long fence() {
        return lease.fence();
    }

    /** How many acquisitions the owner had after this one: 1, or more if it acquired the lock again. */
    public int holds() {
        return holds;
    }

    public boolean isHeld() {
        return !released.get() && lease.remainingNanos() > 0;
    }

    /** How long the lock is certainly held without another renewal; zero after its loss or release. */
    public Duration remaining() {
        return released.get() ? Duration.ZERO : Duration.ofNanos(lease.remainingNanos());
    }

    /**
     * Calls {@code listener} once if the lock is lost before it is released, or at once if it is lost already. The
     * listener must not block, because its thread watches other locks too.
     */
    public void onLost(Runnable listener) {
        lease.onLost(() -> {
            if (!released.get()) {
                listener.run();
            }
        });
    }

    /** Renews the lock now. Completes with whether it is still held. */
    public CompletableFuture<Boolean> renewAsync() {
        return lease.renewNow();
    }

    /** Completes with false if the lock was lost or released before. */
    public CompletableFuture<Boolean> releaseAsync() {
        return released.compareAndSet(false, true)
                ? lease.release(acquisition)
                : CompletableFuture.completedFuture(false);
    }

    /** Releases the lock and waits for the answer until the lease ends. Returns false if the lock was lost before. */
    public boolean release() {
        Duration rest = Duration.ofNanos(Math.max(1, lease.remainingNanos()));
        CompletableFuture<Boolean> done = releaseAsync();
        try {
            return done.get(rest.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /** Calls {@link #release} and ignores its result. */
    @Override
    public void close() {
        release();
    }

    /** The time until which a hold is safe, and its renewal. All acquisitions of one owner share it. */
    static final class Lease {
        private final LockSession session;
        private final Bytes name;
        private final LockOwner owner;
        private final long fence;
        private final List<Runnable> listeners = new ArrayList<>();
        /** The acquisitions that were granted and not released. */
        private final Set<Long> levels = new TreeSet<>();

        private long safeUntil;
        private boolean lost;
        private boolean ended;
        private Loop.@Nullable Timer watch;
        private Loop.@Nullable Timer renewal;

        Lease(LockSession session, Bytes name, LockOwner owner, long fence) {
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

        /** Returns false if this lease has ended, so that the acquisition needs a new one. */
        synchronized boolean acquired(long acquisition, long until) {
            if (ended) {
                return false;
            }
            levels.add(acquisition);
            extended(until);
            if (renewal == null) {
                renewal = session.after(session.options().renewalPeriod(), () -> renew(0));
            }
            return true;
        }

        private synchronized void extended(long until) {
            safeUntil = Math.max(safeUntil, until);
            if (watch == null && !ended) {
                watch = session.afterNanos(Math.max(0, safeUntil - session.now()), this::watch);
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
            return lost || ended ? 0 : Math.max(0, safeUntil - session.now());
        }

        void onLost(Runnable listener) {
            synchronized (this) {
                if (!lost) {
                    listeners.add(listener);
                    return;
                }
            }
            listener.run();
        }

        /** Ends the lease as lost and calls the listeners. Returns false if it had ended before. */
        boolean markLost() {
            List<Runnable> called;
            synchronized (this) {
                if (ended) {
                    return false;
                }
                lost = true;
                end();
                called = List.copyOf(listeners);
            }
            called.forEach(Runnable::run);
            return true;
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
                if (ended) {
                    return;
                }
            }
            renewNow().whenComplete((held, failure) -> {
                if (failure == null && Boolean.FALSE.equals(held)) {
                    return;
                }
                LockOptions options = session.options();
                boolean again = failure != null && failures < options.retryCount();
                synchronized (this) {
                    if (!ended) {
                        renewal = session.after(
                                again ? options.retryDelay() : options.renewalPeriod(),
                                () -> renew(again ? failures + 1 : 0));
                    }
                }
            });
        }

        /** Fails if the cluster gave no answer. */
        CompletableFuture<Boolean> renewNow() {
            LockCommand.Renew command = new LockCommand.Renew(name, owner, fence, 0);
            return session.send(command, session.options().renewalPeriod()).thenApply(answer -> {
                if (answer.reply() instanceof LockReply.Held held) {
                    extended(session.safe(held.deadline()));
                    return remainingNanos() > 0;
                }
                if (answer.reply() instanceof LockReply.Refused refused && refused.code() == ErrorCode.NOT_HELD) {
                    session.lost(this);
                    return false;
                }
                throw new LockFailedException(ErrorCode.INTERNAL, "a renewal was answered by " + answer.reply());
            });
        }

        CompletableFuture<Boolean> release(long acquisition) {
            synchronized (this) {
                if (ended) {
                    return CompletableFuture.completedFuture(false);
                }
                levels.remove(acquisition);
                if (levels.isEmpty()) {
                    end();
                    session.remove(this);
                }
            }
            return session.send(
                            new LockCommand.Release(name, owner, fence, acquisition),
                            session.options().timeout())
                    .thenApply(answer -> answer.reply() instanceof LockReply.Released);
        }

        /**
         * The commands that release a lost lock, so that the next owner need not wait for the deadline. Each
         * acquisition is named, because a later one of the same owner may have the same fence.
         */
        synchronized List<LockCommand> releaseCommands() {
            return levels.stream()
                    .<LockCommand>map(level -> new LockCommand.Release(name, owner, fence, level))
                    .toList();
        }

        LockSession.Holding key() {
            return new LockSession.Holding(name, owner.label());
        }
    }
}
