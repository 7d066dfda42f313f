package io.concordat.services.lock.state;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockLimits;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockPage;
import io.concordat.services.lock.LockMessages.LockQuery;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.services.lock.LockMessages.LockView;
import io.concordat.services.lock.state.Lock.Hold;
import io.concordat.services.lock.state.Lock.QueueEntry;
import io.concordat.services.lock.state.Lock.Waiter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the lock service: readers-writer locks and semaphores with a fair queue each. An owner may take
 * a lock several times. Every grant has a fence, holds end at a deadline, and a wait that would be a deadlock is
 * refused.
 */
public final class Locks implements StateMachine {
    private final LockLimits limits;
    private final Function<Expiry, LockRules> rules;
    private @Nullable LockTable table;
    private @Nullable LockScheduler scheduler;

    /** @param rules those under which an entry of the log was written */
    public Locks(LockLimits limits, Function<Expiry, LockRules> rules) {
        this.rules = rules;
        this.limits = limits;
    }

    /** Throws {@link IllegalArgumentException} when the state was not written by this machine. */
    @Override
    public void open(KeyedState own) {
        try {
            LockTable read = new LockTable(own);
            table = read;
            scheduler = new LockScheduler(read, limits);
        } catch (MalformedException e) {
            throw new IllegalArgumentException("restored locks: " + e.getMessage(), e);
        }
    }

    @Override
    public String version() {
        return "2";
    }

    @Override
    public Bytes apply(Command command) {
        LockReply reply;
        try {
            LockRules logged = rules.apply(command);
            table().follow(logged);
            reply = logged.execute(command, table(), scheduler(), limits);
        } catch (MalformedException e) {
            reply = new LockReply.Refused(command.clusterNanos(), ErrorCode.MALFORMED);
        }
        return LockMessages.encode(reply);
    }

    /** When the state is full, an acquisition is refused without a rollback, which would read the whole table again. */
    @Override
    public boolean onlyAdds(Bytes command) {
        try {
            return LockMessages.decode(command, limits) instanceof LockCommand.Acquire;
        } catch (MalformedException e) {
            return false;
        }
    }

    /** A key may always give up what it holds or waits for: others would wait for it after its right has ended. */
    @Override
    public Access accessOfCommand(Bytes command) {
        LockCommand decoded;
        try {
            decoded = LockMessages.decode(command, limits);
        } catch (MalformedException e) {
            return Access.WRITE_ALL;
        }
        if (decoded instanceof LockCommand.Acquire acquire) {
            return Access.write(acquire.name());
        }
        return decoded instanceof LockCommand.Renew renew ? Access.write(renew.name()) : Access.NONE;
    }

    /** The lists have no prefix. */
    @Override
    public Access accessOfQuery(Bytes query) {
        try {
            return LockMessages.decodeQuery(query, limits.nameBytes()) instanceof LockQuery.Info info
                    ? Access.read(info.name())
                    : Access.READ_ALL;
        } catch (MalformedException e) {
            return Access.READ_ALL;
        }
    }

    /** Events tell a session of its own holds. It must learn of a loss, whatever its rights are. */
    @Override
    public Access accessOfEvent(Bytes event) {
        return Access.NONE;
    }

    @Override
    public Bytes query(Query query) {
        LockPage page;
        try {
            page = new LockPages(table(), limits, query.clusterNanos())
                    .answer(LockMessages.decodeQuery(query.bytes(), limits.nameBytes()));
        } catch (MalformedException e) {
            page = new LockPage(List.of(), List.of(), false);
        }
        return LockMessages.encode(page);
    }

    @Override
    public void expire(Expiry due) {
        table().follow(rules.apply(due));
        scheduler().expire(due);
    }

    @Override
    public long nextDeadline() {
        return table().nextDeadline();
    }

    @Override
    public void sessionEnded(Bytes session, Expiry at) {
        table().follow(rules.apply(at));
        scheduler().sessionEnded(session, at);
    }

    @Override
    public void restored(long floor) {
        table().countFrom(floor);
    }

    @Override
    public SortedMap<String, Long> metrics() {
        TreeMap<String, Long> metrics = new TreeMap<>();
        metrics.put("locks", (long) table().locks().size());
        metrics.put("waiters", (long) table().waiters().size());
        return metrics;
    }

    private LockTable table() {
        return Objects.requireNonNull(table, "open comes first");
    }

    private LockScheduler scheduler() {
        return Objects.requireNonNull(scheduler, "open comes first");
    }

    /** Answers a query with one page of at most {@link LockLimits#answerBytes}. */
    static final class LockPages {
        /** Most owners that are named as holders for one waiter. */
        private static final int MAX_IN_THE_WAY = 16;

        private static final int OVERHEAD = 64;

        private final LockTable table;
        private final LockLimits limits;
        private final long now;
        private int left;

        LockPages(LockTable table, LockLimits limits, long now) {
            this.table = table;
            this.limits = limits;
            this.now = now;
            this.left = limits.answerBytes();
        }

        LockPage answer(LockQuery query) {
            if (query instanceof LockQuery.Info info) {
                return info(info);
            }
            if (query instanceof LockQuery.Listing listing) {
                return listing(listing.after());
            }
            long from = ((LockQuery.Waiting) query).fromTicket();
            List<LockView.Waiter> waiters = new ArrayList<>();
            boolean more = addAll(table.waiters().tailMap(from, true).values(), waiters);
            return new LockPage(List.of(), waiters, more);
        }

        private LockPage info(LockQuery.Info query) {
            Lock lock = table.lock(query.name());
            if (lock == null) {
                return new LockPage(List.of(), List.of(), false);
            }
            List<LockView.Holder> holders = holders(lock, left / 2);
            List<LockView.Waiter> waiters = new ArrayList<>();
            boolean more = false;
            for (QueueEntry entry : lock.queue.values()) {
                more = more
                        || addAll(
                                entry.waiters.tailMap(query.fromTicket(), true).values(), waiters);
            }
            return new LockPage(List.of(view(lock, holders, waiters)), List.of(), more);
        }

        /** Returns true if the page is full before the end. */
        private boolean addAll(Collection<Waiter> some, List<LockView.Waiter> to) {
            for (Waiter waiter : some) {
                if (left <= 0) {
                    return true;
                }
                to.add(waiter(waiter));
            }
            return false;
        }

        private LockPage listing(Bytes after) {
            List<LockView> locks = new ArrayList<>();
            for (Lock lock : table.locks().tailMap(after, false).values()) {
                if (left <= 0) {
                    return new LockPage(locks, List.of(), true);
                }
                left -= OVERHEAD + lock.name.length();
                locks.add(view(lock, holders(lock, limits.answerBytes() / 8), List.of()));
            }
            return new LockPage(locks, List.of(), false);
        }

        private static LockView view(Lock lock, List<LockView.Holder> holders, List<LockView.Waiter> waiters) {
            return new LockView(lock.name, lock.of, lock.holds.size(), holders, lock.waiting, waiters);
        }

        private List<LockView.Holder> holders(Lock lock, int most) {
            int rest = most;
            List<LockView.Holder> holders = new ArrayList<>();
            for (Hold hold : lock.holds.values()) {
                if (rest <= 0) {
                    break;
                }
                LockOwner owner = hold.owner.id;
                rest -= OVERHEAD + owner.label().length();
                left -= OVERHEAD + owner.label().length();
                long remaining = hold.deadline == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, hold.deadline - now);
                holders.add(new LockView.Holder(
                        owner, hold.permits, hold.levels(), hold.id, hold.timeToLive, remaining, now - hold.since));
            }
            return holders;
        }

        private LockView.Waiter waiter(Waiter waiter) {
            Lock lock = waiter.entry.lock;
            LockOwner owner = waiter.entry.owner.id;
            left -= OVERHEAD + owner.label().length() + lock.name.length();
            List<LockOwner> inTheWay = new ArrayList<>();
            for (Hold hold : lock.holds.values()) {
                if (inTheWay.size() == MAX_IN_THE_WAY) {
                    break;
                }
                left -= OVERHEAD + hold.owner.id.label().length();
                inTheWay.add(hold.owner.id);
            }
            return new LockView.Waiter(
                    waiter.id, owner, lock.name, waiter.wait.permits(), now - waiter.wait.since(), inTheWay);
        }
    }
}
