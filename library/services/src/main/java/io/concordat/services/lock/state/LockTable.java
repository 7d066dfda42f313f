package io.concordat.services.lock.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.runtime.internal.Invariant;
import io.concordat.services.internal.legacy.formats.FirstRevisionLockRecords;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.state.Lock.Hold;
import io.concordat.services.lock.state.Lock.OwnerState;
import io.concordat.services.lock.state.Lock.QueueEntry;
import io.concordat.services.lock.state.Lock.Timed;
import io.concordat.services.lock.state.Lock.Wait;
import io.concordat.services.lock.state.Lock.Waiter;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All holds, queues and deadlines. The keyed state has one record for each hold, each waiter, each silent session and
 * the counter, so a command writes only what it changes. The objects here are read from these records when the state is
 * opened. {@link LockScheduler} decides who gets a lock.
 */
public final class LockTable {
    private static final int SESSION = 16;
    private static final int ANY = 64 << 10;

    /** The size of a hold, without the numbers of its acquisitions. */
    private static final int HOLD_BYTES = 44;

    private static final Bytes HOLDS = Bytes.utf8("h");
    private static final Bytes WAITERS = Bytes.utf8("w");
    private static final Bytes COUNTER = Bytes.utf8("c");

    private final KeyedState records;
    private final TreeSet<Timed> deadlines = new TreeSet<>();
    private final TreeMap<Bytes, Lock> locks = new TreeMap<>();
    private final TreeMap<LockOwner, OwnerState> owners = new TreeMap<>();
    private final TreeMap<Long, Waiter> waiters = new TreeMap<>();
    /** By (asking session, ticket as label), for the end of that session. */
    private final TreeMap<LockOwner, Waiter> byAsker = new TreeMap<>();

    private final TreeMap<Bytes, Integer> waitsOf = new TreeMap<>();

    final SilentSessions silent;

    private long counter;
    private int holds;
    private LockRules rules = LockRules.PRESENT;

    LockTable(KeyedState state) throws MalformedException {
        records = state;
        silent = new SilentSessions(state);
        Bytes last = state.get(COUNTER);
        counter = last == null ? 0 : new ByteReader(last).u64();
        List<MalformedException> failed = new ArrayList<>();
        scan(HOLDS, failed, this::restoreHold);
        scan(WAITERS, failed, this::restoreWaiter);
        if (!failed.isEmpty()) {
            throw failed.get(0);
        }
        for (Lock lock : locks.values()) {
            if (lock.free < 0) {
                throw new MalformedException("lock " + lock.name + " has more holders than permits");
            }
        }
    }

    NavigableMap<Bytes, Lock> locks() {
        return locks;
    }

    NavigableMap<Long, Waiter> waiters() {
        return waiters;
    }

    int holds() {
        return holds;
    }

    /** How many waiters this client key has in all queues. */
    int waitsOf(Bytes client) {
        return waitsOf.getOrDefault(client, 0);
    }

    public @Nullable Lock lock(Bytes name) {
        return locks.get(name);
    }

    /** Fences and tickets are drawn from one counter, which never goes back. */
    private long next() {
        counter++;
        records.put(COUNTER, new ByteWriter(16).u64(counter).toBytes());
        return counter;
    }

    /** Later fences are greater than {@code least}. */
    void countFrom(long least) {
        counter = Math.max(counter, least);
        records.put(COUNTER, new ByteWriter(16).u64(counter).toBytes());
    }

    Lock lockOf(Bytes name, int of) {
        Lock lock = locks.get(name);
        if (lock == null) {
            lock = new Lock(name.compact(), of);
            locks.put(lock.name, lock);
        }
        return lock;
    }

    public OwnerState owner(LockOwner id) {
        OwnerState owner = owners.get(id);
        if (owner == null) {
            owner = new OwnerState(
                    new LockOwner(id.session().compact(), id.label().compact()));
            owners.put(owner.id, owner);
        }
        return owner;
    }

    SortedMap<LockOwner, OwnerState> ownersOf(Bytes session) {
        return ofSession(owners, session);
    }

    SortedMap<LockOwner, Waiter> askedBy(Bytes session) {
        return ofSession(byAsker, session);
    }

    private static <V> SortedMap<LockOwner, V> ofSession(TreeMap<LockOwner, V> all, Bytes session) {
        Bytes next = Bytes.concat(session, Bytes.wrap(new byte[1]));
        return all.subMap(new LockOwner(session, Bytes.EMPTY), true, new LockOwner(next, Bytes.EMPTY), false);
    }

    /** Grants a lock with the next fence. */
    Hold hold(Lock lock, OwnerState owner, int permits, long now) {
        Hold hold = new Hold(next(), lock, owner, permits, now);
        link(hold);
        return hold;
    }

    private void link(Hold hold) {
        Invariant.check(hold.permits <= hold.lock.free, "a grant beyond what is free");
        hold.lock.free -= hold.permits;
        hold.lock.holds.put(hold.owner.id, hold);
        hold.owner.holds.put(hold.lock.name, hold);
        holds++;
    }

    /** Sets the deadline of a hold and writes its record. */
    void setLease(Hold hold, long timeToLive, long deadline) {
        hold.timeToLive = timeToLive;
        deadline(hold, deadline);
        ByteWriter value = new ByteWriter(HOLD_BYTES + 8 * hold.levels()).u32(hold.lock.of);
        value.u32(hold.permits).u64(hold.id).u64(hold.since);
        value.u64(timeToLive).u64(deadline).u32(hold.levels());
        for (long acquisition : hold.acquisitions) {
            value.u64(acquisition);
        }
        records.put(key(hold), rules.storedHold(value.toBytes()));
    }

    public void end(Hold hold) {
        deadline(hold, Long.MAX_VALUE);
        hold.lock.free += hold.permits;
        hold.lock.holds.remove(hold.owner.id);
        hold.owner.holds.remove(hold.lock.name);
        holds--;
        records.remove(key(hold));
        sweep(hold.lock, hold.owner);
    }

    private static Bytes key(Hold hold) {
        LockOwner owner = hold.owner.id;
        ByteWriter key = new ByteWriter(
                5 + hold.lock.name.length() + SESSION + owner.label().length());
        return key.raw(HOLDS)
                .sized(hold.lock.name)
                .raw(owner.session())
                .raw(owner.label())
                .toBytes();
    }

    private void restoreHold(ByteReader key, Bytes stored) throws MalformedException {
        ByteReader in = new ByteReader(FirstRevisionLockRecords.presentHold(stored));
        Bytes name = key.sized(ANY);
        OwnerState owner = owner(new LockOwner(key.raw(SESSION), key.raw(key.remaining())));
        Lock lock = sameSize(name, in.u32());
        int permits = in.u32();
        long fence = in.u64();
        if (permits < 1 || permits > lock.free || fence > counter) {
            throw new MalformedException("a hold of lock " + name + " contradicts the others");
        }
        Hold hold = new Hold(fence, lock, owner, permits, in.u64());
        link(hold);
        hold.timeToLive = in.u64();
        deadline(hold, in.u64());
        int levels = in.count(8);
        for (int level = 0; level < levels; level++) {
            hold.add(in.u64());
        }
        in.end();
    }

    /** Adds a waiter at the end of the queue, or to the entry that its owner has there. */
    Waiter enqueue(Lock lock, OwnerState owner, Wait wait, long deadline) {
        long ticket = next();
        QueueEntry entry = owner.entries.get(lock.name);
        if (entry == null) {
            entry = new QueueEntry(lock, owner, ticket);
            lock.queue.put(ticket, entry);
            owner.entries.put(lock.name, entry);
        }
        Waiter waiter = new Waiter(ticket, entry, wait);
        link(waiter);
        deadline(waiter, deadline);
        ByteWriter value =
                new ByteWriter(128 + lock.name.length() + owner.id.label().length());
        value.sized(lock.name).u32(lock.of).raw(owner.id.session()).sized(owner.id.label());
        value.u64(entry.id).raw(wait.asker()).u32(wait.permits()).u64(wait.timeToLive());
        value.u64(wait.since()).u64(deadline);
        value.u64(wait.acquisition()).raw(wait.client());
        records.put(key(waiter), rules.storedWaiter(value.toBytes(), wait.client()));
        return waiter;
    }

    private static Bytes key(Waiter waiter) {
        return new ByteWriter(16).raw(WAITERS).u64(waiter.id).toBytes();
    }

    private void restoreWaiter(ByteReader key, Bytes stored) throws MalformedException {
        ByteReader in = new ByteReader(FirstRevisionLockRecords.presentWaiter(stored));
        long ticket = key.u64();
        key.end();
        Lock lock = sameSize(in.sized(ANY), in.u32());
        OwnerState owner = owner(new LockOwner(in.raw(SESSION), in.sized(ANY)));
        long id = in.u64();
        QueueEntry entry = owner.entries.get(lock.name);
        if (entry == null) {
            entry = new QueueEntry(lock, owner, id);
            lock.queue.put(id, entry);
            owner.entries.put(lock.name, entry);
        }
        Bytes asker = in.raw(SESSION).compact();
        int permits = in.u32();
        if (permits < 1 || ticket > counter || entry.id != id) {
            throw new MalformedException("waiter " + ticket + " contradicts the others");
        }
        long timeToLive = in.u64();
        long since = in.u64();
        long deadline = in.u64();
        long acquisition = in.u64();
        Bytes client = in.raw(in.remaining()).compact();
        Waiter waiter = new Waiter(ticket, entry, new Wait(asker, client, permits, timeToLive, since, acquisition));
        link(waiter);
        deadline(waiter, deadline);
    }

    private void link(Waiter waiter) {
        waiters.put(waiter.id, waiter);
        waiter.entry.add(waiter);
        waiter.entry.lock.waiting++;
        byAsker.put(asked(waiter), waiter);
        waitsOf.merge(waiter.wait.client(), 1, Integer::sum);
    }

    private static LockOwner asked(Waiter waiter) {
        return new LockOwner(
                waiter.wait.asker(), new ByteWriter(16).u64(waiter.id).toBytes());
    }

    public void leave(Waiter waiter) {
        QueueEntry entry = waiter.entry;
        deadline(waiter, Long.MAX_VALUE);
        waiters.remove(waiter.id);
        byAsker.remove(asked(waiter));
        waitsOf.computeIfPresent(waiter.wait.client(), (client, waits) -> waits == 1 ? null : waits - 1);
        entry.remove(waiter);
        entry.lock.waiting--;
        records.remove(key(waiter));
        if (silent.remembers(waiter.wait.asker())
                && askedBy(waiter.wait.asker()).isEmpty()) {
            silent.forget(waiter.wait.asker());
        }
        if (entry.waiters.isEmpty()) {
            entry.lock.queue.remove(entry.id);
            entry.owner.entries.remove(entry.lock.name);
            sweep(entry.lock, entry.owner);
        }
    }

    /** Removes a lock and an owner without holds and waiters, so that unused names cost no memory. */
    public void sweep(Lock lock, OwnerState owner) {
        if (lock.holds.isEmpty() && lock.queue.isEmpty()) {
            locks.remove(lock.name);
        }
        if (owner.holds.isEmpty() && owner.entries.isEmpty()) {
            owners.remove(owner.id);
        }
    }

    private void deadline(Timed timed, long deadline) {
        if (timed.deadline != Long.MAX_VALUE) {
            deadlines.remove(timed);
        }
        timed.deadline = deadline;
        if (deadline != Long.MAX_VALUE) {
            deadlines.add(timed);
        }
    }

    long nextDeadline() {
        return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.first().deadline;
    }

    /** The first hold or waiter whose deadline is {@code deadline} or earlier. */
    @Nullable
    Timed due(long deadline) {
        return nextDeadline() > deadline || deadlines.isEmpty() ? null : deadlines.first();
    }

    private Lock sameSize(Bytes name, int of) throws MalformedException {
        Lock lock = lockOf(name, of);
        if (lock.of != of) {
            throw new MalformedException("lock " + name + " has two sizes");
        }
        return lock;
    }

    /** The rules of the log entry that is being executed. */
    LockRules rules() {
        return rules;
    }

    void follow(LockRules ofEntry) {
        rules = ofEntry;
    }

    private interface RecordReader {
        void read(ByteReader key, Bytes value) throws MalformedException;
    }

    private void scan(Bytes prefix, List<MalformedException> failed, RecordReader reader) {
        records.scan(prefix, prefix, (key, value) -> {
            try {
                reader.read(new ByteReader(key.slice(prefix.length(), key.length() - prefix.length())), value);
                return true;
            } catch (MalformedException e) {
                failed.add(e);
                return false;
            }
        });
    }
}
