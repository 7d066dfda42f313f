package io.concordat.services.internal.legacy;

import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockLimits;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.services.lock.state.Lock;
import io.concordat.services.lock.state.Lock.Hold;
import io.concordat.services.lock.state.Lock.OwnerState;
import io.concordat.services.lock.state.Lock.QueueEntry;
import io.concordat.services.lock.state.LockScheduler;
import io.concordat.services.lock.state.LockTable;
import java.util.List;

/**
 * Executes the lock commands in logs of data format 1, where acquisitions have no numbers. Instead of that last field,
 * Acquire has nothing, Release has one byte that is 1 for all levels, and Abandon has the fence of a hold to keep.
 */
public record FirstRevisionCommands(LockTable table, LockScheduler scheduler, LockLimits limits) {
    private static final int ACQUIRE = 1;
    private static final int RELEASE = 2;

    public LockReply execute(Command context) throws MalformedException {
        LockCommand command = LockMessages.decode(padded(context.bytes()), limits);
        if (command instanceof LockCommand.Acquire c) {
            return scheduler.execute(
                    new LockCommand.Acquire(c.name(), c.owner(), c.need(), c.timeToLive(), c.timeout()), context);
        }
        if (command instanceof LockCommand.Release release) {
            return release(release, context);
        }
        if (command instanceof LockCommand.Abandon abandon) {
            abandon(abandon, context);
            return new LockReply.Seen(context.clusterNanos());
        }
        return scheduler.execute(command, context);
    }

    /** Fills the last field up to today's length. */
    public static Bytes padded(Bytes command) {
        int kind = command.isEmpty() ? 0 : command.get(0);
        int missing = kind == ACQUIRE ? Long.BYTES : kind == RELEASE ? Long.BYTES - 1 : 0;
        return Bytes.concat(command, Bytes.wrap(new byte[missing]));
    }

    private LockReply release(LockCommand.Release command, Command context) {
        boolean all = (command.acquisition() >>> (Long.SIZE - Byte.SIZE)) == 1;
        LockCommand one = new LockCommand.Release(command.name(), command.owner(), command.fence(), 0);
        LockReply reply = scheduler.execute(one, context);
        while (all && reply instanceof LockReply.Released released && released.holds() > 0) {
            reply = scheduler.execute(one, context);
        }
        return reply;
    }

    private void abandon(LockCommand.Abandon command, Command context) {
        LockOwner owner = LockScheduler.ownerOf(command.owner(), context);
        Lock lock = table.lock(command.name());
        if (owner == null || lock == null) {
            return;
        }
        OwnerState state = table.owner(owner);
        QueueEntry entry = state.entries.get(lock.name);
        if (entry != null) {
            List.copyOf(entry.waiters.values()).stream()
                    .filter(waiter -> waiter.wait.asker().equals(context.session()))
                    .forEach(table::leave);
        }
        long keptFence = command.acquisition();
        Hold hold = lock.holds.get(owner);
        if (hold != null && hold.id != keptFence) {
            table.end(hold);
        }
        table.sweep(lock, state);
        scheduler.grantNext(lock, context);
    }
}
