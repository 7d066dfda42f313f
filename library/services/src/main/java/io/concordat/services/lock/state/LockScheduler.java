package io.concordat.services.lock.state;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockEvent;
import io.concordat.services.lock.LockMessages.LockLimits;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.services.lock.state.Lock.Hold;
import io.concordat.services.lock.state.Lock.OwnerState;
import io.concordat.services.lock.state.Lock.QueueEntry;
import io.concordat.services.lock.state.Lock.Timed;
import io.concordat.services.lock.state.Lock.Wait;
import io.concordat.services.lock.state.Lock.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which owner gets a lock. A free lock is granted in {@link #acquire}; otherwise the owner waits in the queue,
 * and {@link #grantNext} grants the lock when it is released.
 */
public final class LockScheduler {
    private final LockTable table;
    private final LockLimits limits;
    private final DeadlockDetector detector = new DeadlockDetector();

    LockScheduler(LockTable table, LockLimits limits) {
        this.table = table;
        this.limits = limits;
    }

    public LockReply execute(LockCommand command, Command context) {
        return command.accept(new LockCommand.Visitor<LockReply>() {
            @Override
            public LockReply on(LockCommand.Acquire acquire) {
                LockOwner owner = ownerOf(acquire.owner(), context);
                return owner == null ? refused(context, ErrorCode.SESSION_UNKNOWN) : acquire(acquire, owner, context);
            }

            @Override
            public LockReply on(LockCommand.Release release) {
                return release(release, context);
            }

            @Override
            public LockReply on(LockCommand.Renew renew) {
                return renew(renew, context);
            }

            @Override
            public LockReply on(LockCommand.Cancel cancel) {
                return cancel(cancel, context);
            }

            @Override
            public LockReply on(LockCommand.Abandon abandon) {
                abandon(abandon, context);
                return new LockReply.Seen(context.clusterNanos());
            }

            @Override
            public LockReply on(LockCommand.Look look) {
                return new LockReply.Seen(context.clusterNanos());
            }
        });
    }

    /** The owner of a command; null if its sender may not act for that session. */
    public static @Nullable LockOwner ownerOf(LockOwner named, Command context) {
        if (named.session().isEmpty()) {
            return new LockOwner(context.session(), named.label());
        }
        return context.maySpeakFor(named.session()) ? named : null;
    }

    private static LockReply refused(Command context, ErrorCode code) {
        return new LockReply.Refused(context.clusterNanos(), code);
    }

    private LockReply acquire(LockCommand.Acquire command, LockOwner owner, Command context) {
        LockNeed need = command.need();
        Lock known = table.lock(command.name());
        if (known != null && known.of != need.of()) {
            return refused(context, ErrorCode.LOCK_MISMATCH);
        }
        Hold held = known == null ? null : known.holds.get(owner);
        if (held != null) {
            return reacquire(command, held, context);
        }
        if (known != null && (!known.queue.isEmpty() || known.free < need.permits())) {
            return command.timeout() == 0
                    ? refused(context, ErrorCode.LOCK_BUSY)
                    : enqueue(command, known, owner, context);
        }
        if (table.holds() >= limits.holds()) {
            return refused(context, ErrorCode.BUSY);
        }
        long now = context.clusterNanos();
        Hold fresh = table.hold(table.lockOf(command.name(), need.of()), table.owner(owner), need.permits(), now);
        fresh.add(acquisition(command, owner, context));
        table.setLease(fresh, command.timeToLive(), ending(now, command.timeToLive()));
        return held(fresh, context);
    }

    private static long ending(long now, long timeToLive) {
        return timeToLive == 0 ? Long.MAX_VALUE : now + timeToLive;
    }

    private LockReply held(Hold hold, Expiry context) {
        return new LockReply.Held(context.clusterNanos(), hold.id, hold.levels(), promised(hold, context));
    }

    private long promised(Hold hold, Expiry context) {
        return table.rules().promised(hold.deadline, hold.owner.id.session(), context);
    }

    /** The number of an acquisition. Each session has its own numbers, so one of another session is ignored. */
    private static long acquisition(LockCommand.Acquire command, LockOwner owner, Command context) {
        return owner.session().equals(context.session()) ? command.acquisition() : 0;
    }

    private LockReply reacquire(LockCommand.Acquire command, Hold hold, Command context) {
        if (command.need().permits() > hold.permits) {
            return refused(context, ErrorCode.LOCK_MISMATCH);
        }
        if (hold.levels() >= limits.levels()) {
            return refused(context, ErrorCode.BUSY);
        }
        long now = context.clusterNanos();
        // Never shortened, because earlier acquisitions rely on it.
        long deadline = Math.max(hold.deadline, ending(now, command.timeToLive()));
        long timeToLive = deadline == Long.MAX_VALUE ? 0 : Math.max(hold.timeToLive, command.timeToLive());
        hold.add(acquisition(command, hold.owner.id, context));
        table.setLease(hold, timeToLive, deadline);
        return held(hold, context);
    }

    private LockReply enqueue(LockCommand.Acquire command, Lock lock, LockOwner owner, Command context) {
        OwnerState state = table.owner(owner);
        QueueEntry entry = state.entries.get(lock.name);
        ErrorCode refusal = refusal(command, lock, entry, context);
        if (refusal != null) {
            table.sweep(lock, state);
            return refused(context, refusal);
        }
        long now = context.clusterNanos();
        int ahead = lock.waiting;
        long givesUp = command.timeout() == LockCommand.FOR_EVER ? Long.MAX_VALUE : now + command.timeout();
        Waiter waiter = table.enqueue(
                lock,
                state,
                new Wait(
                        context.session().compact(),
                        table.rules().waitingClient(context).compact(),
                        command.need().permits(),
                        command.timeToLive(),
                        now,
                        acquisition(command, owner, context)),
                givesUp);
        List<LockReply.Step> cycle = entry != null ? List.of() : detector.cycle(state);
        if (!cycle.isEmpty()) {
            table.leave(waiter);
            return new LockReply.Deadlock(now, cycle);
        }
        return new LockReply.Queued(now, waiter.id, ahead);
    }

    /** Why the command cannot wait, else null. */
    private @Nullable ErrorCode refusal(
            LockCommand.Acquire command, Lock lock, @Nullable QueueEntry entry, Command context) {
        if (entry != null && command.need().permits() > entry.permits) {
            return ErrorCode.LOCK_MISMATCH;
        }
        int waiting = table.waiters().size();
        if (waiting >= limits.waiters()
                || lock.waiting >= limits.waitersPerLock()
                || table.holds() + waiting >= limits.holds()
                || entry != null && entry.waiters.size() >= limits.levels()) {
            return ErrorCode.BUSY;
        }
        // One client gets half of the queue entries at most, and half of what others have left.
        int own = table.waitsOf(context.clientKey());
        boolean share = own + waiting < limits.waiters() && own + lock.waiting < limits.waitersPerLock();
        return share || !table.rules().limitsShareOfQueues() ? null : ErrorCode.QUEUE_SHARE;
    }

    private @Nullable Hold holdOf(Bytes name, LockOwner named, long fence, Command context) {
        LockOwner owner = ownerOf(named, context);
        Lock lock = table.lock(name);
        Hold hold = owner == null || lock == null ? null : lock.holds.get(owner);
        return hold == null || fence != 0 && fence != hold.id ? null : hold;
    }

    private LockReply release(LockCommand.Release command, Command context) {
        Hold hold = holdOf(command.name(), command.owner(), command.fence(), context);
        if (hold == null || !hold.remove(command.acquisition())) {
            return refused(context, ErrorCode.NOT_HELD);
        }
        released(hold, context);
        return new LockReply.Released(context.clusterNanos(), hold.levels());
    }

    /** One acquisition of a hold was given back. */
    private void released(Hold hold, Command context) {
        if (hold.levels() > 0) {
            table.setLease(hold, hold.timeToLive, hold.deadline);
        } else {
            table.end(hold);
            grantNext(hold.lock, context);
        }
    }

    private LockReply renew(LockCommand.Renew command, Command context) {
        Hold hold = holdOf(command.name(), command.owner(), command.fence(), context);
        if (hold == null) {
            return refused(context, ErrorCode.NOT_HELD);
        }
        long now = context.clusterNanos();
        long timeToLive = command.timeToLive() == 0 ? hold.timeToLive : command.timeToLive();
        table.setLease(hold, timeToLive, ending(now, timeToLive));
        return held(hold, context);
    }

    private LockReply cancel(LockCommand.Cancel command, Command context) {
        Waiter waiter = table.waiters().get(command.ticket());
        if (waiter == null
                || !waiter.wait.asker().equals(context.session())
                || !waiter.entry.lock.name.equals(command.name())) {
            return refused(context, ErrorCode.NOT_HELD);
        }
        table.leave(waiter);
        grantNext(waiter.entry.lock, context);
        return new LockReply.Released(context.clusterNanos(), 0);
    }

    private void abandon(LockCommand.Abandon command, Command context) {
        LockOwner owner = ownerOf(command.owner(), context);
        Lock lock = table.lock(command.name());
        boolean own = owner != null && owner.session().equals(context.session()) && command.acquisition() != 0;
        if (lock == null || !own) {
            return;
        }
        Hold hold = lock.holds.get(owner);
        if (hold != null && hold.remove(command.acquisition())) {
            released(hold, context);
            return;
        }
        table.askedBy(context.session()).values().stream()
                .filter(waiter -> waiter.wait.acquisition() == command.acquisition() && waiter.entry.lock == lock)
                .findFirst()
                .ifPresent(waiter -> {
                    table.leave(waiter);
                    grantNext(lock, context);
                });
    }

    /** Grants the lock in the order of its queue, until an entry does not fit. */
    public void grantNext(Lock lock, Expiry context) {
        for (QueueEntry next = lock.first(); next != null && next.permits <= lock.free; next = lock.first()) {
            if (!passOver(next, context)) {
                grant(next, context);
            }
        }
    }

    /**
     * Ends the waits of silent sessions whose turn has come, and returns whether there were any. They do not keep their
     * places, because an owner that is overtaken could close a cycle that no arrival detects.
     */
    private boolean passOver(QueueEntry entry, Expiry context) {
        List<Waiter> unheard = entry.waiters.values().stream()
                .filter(waiter -> table.silent.contains(waiter.wait.asker(), context))
                .toList();
        unheard.forEach(waiter -> giveUp(waiter, LockEvent.Why.TIMED_OUT, context));
        return !unheard.isEmpty();
    }

    private void grant(QueueEntry entry, Expiry context) {
        long now = context.clusterNanos();
        List<Waiter> served = new ArrayList<>(entry.waiters.values());
        Hold hold = table.hold(entry.lock, entry.owner, entry.permits, now);
        long timeToLive = 0;
        long deadline = 0;
        for (Waiter waiter : served) {
            deadline = Math.max(deadline, ending(now, waiter.wait.timeToLive()));
            timeToLive = Math.max(timeToLive, waiter.wait.timeToLive());
            table.leave(waiter);
        }
        served.forEach(waiter -> hold.add(waiter.wait.acquisition()));
        table.setLease(hold, deadline == Long.MAX_VALUE ? 0 : timeToLive, deadline);
        long promised = promised(hold, context);
        int levels = 0;
        for (Waiter waiter : served) {
            levels++;
            send(context, waiter.wait.asker(), new LockEvent.Granted(waiter.id, now, hold.id, levels, promised));
        }
    }

    /** Ends the holds and waits whose deadline is the first one. Later deadlines have their own call. */
    void expire(Expiry context) {
        long first = table.nextDeadline();
        if (first > context.clusterNanos()) {
            return;
        }
        for (Timed due = table.due(first); due != null; due = table.due(first)) {
            if (due instanceof Hold hold) {
                lose(hold, context);
                grantNext(hold.lock, context);
            } else if (due instanceof Waiter waiter) {
                giveUp(waiter, LockEvent.Why.TIMED_OUT, context);
                grantNext(waiter.entry.lock, context);
            }
        }
    }

    private void lose(Hold hold, Expiry context) {
        table.end(hold);
        LockOwner owner = hold.owner.id;
        if (table.rules().passesOverSilentSessions()
                && !table.askedBy(owner.session()).isEmpty()) {
            table.silent.add(owner.session(), context);
        }
        send(
                context,
                owner.session(),
                new LockEvent.Lost(hold.lock.name, owner.label(), hold.id, context.clusterNanos()));
    }

    private void giveUp(Waiter waiter, LockEvent.Why why, Expiry context) {
        table.leave(waiter);
        send(context, waiter.wait.asker(), new LockEvent.GaveUp(waiter.id, context.clusterNanos(), why));
    }

    private static void send(Expiry context, Bytes session, LockEvent event) {
        context.emit(session, LockMessages.encode(event));
    }

    /** Removes all holds and waits of the session before locks are granted, so that it gets none of them. */
    void sessionEnded(Bytes session, Expiry context) {
        TreeMap<Bytes, Lock> touched = new TreeMap<>();
        for (Waiter waiter : List.copyOf(table.askedBy(session).values())) {
            touched.put(waiter.entry.lock.name, waiter.entry.lock);
            table.leave(waiter);
        }
        for (OwnerState state : List.copyOf(table.ownersOf(session).values())) {
            for (QueueEntry entry : List.copyOf(state.entries.values())) {
                touched.put(entry.lock.name, entry.lock);
                List.copyOf(entry.waiters.values()).forEach(w -> giveUp(w, LockEvent.Why.OWNER_GONE, context));
            }
            for (Hold hold : List.copyOf(state.holds.values())) {
                touched.put(hold.lock.name, hold.lock);
                table.end(hold);
            }
        }
        touched.values().forEach(lock -> grantNext(lock, context));
    }
}
