package io.concordat.services.lock.state;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockLimits;
import io.concordat.services.lock.LockMessages.LockReply;

/** The steps of a lock's command that depend on the engine revision, as the newest revision takes them. */
public interface LockRules {
    LockRules PRESENT = new LockRules() {};

    default LockReply execute(Command command, LockTable table, LockScheduler scheduler, LockLimits limits)
            throws MalformedException {
        return scheduler.execute(LockMessages.decode(command.bytes(), limits), command);
    }

    /**
     * The deadline on which the owner of a hold may count. A hold also ends with its session, which may be shorter than
     * the owner has asked for. A hold without a deadline is known to last as long as the session.
     */
    default long promised(long deadline, Bytes session, Expiry context) {
        return deadline == Long.MAX_VALUE ? deadline : Math.min(deadline, context.sessionDeadline(session));
    }

    /** Whose share of the queues a wait uses. */
    default Bytes waitingClient(Command context) {
        return context.clientKey();
    }

    default boolean limitsShareOfQueues() {
        return true;
    }

    /** Whether a session that has let a lease expire must be heard again before it gets another lock from a queue. */
    default boolean passesOverSilentSessions() {
        return true;
    }

    /** What is stored for a hold, given its record in the present format. */
    default Bytes storedHold(Bytes record) {
        return record;
    }

    /** What is stored for a waiter, given its record in the present format, which ends with {@code client}. */
    default Bytes storedWaiter(Bytes record, Bytes client) {
        return record;
    }
}
