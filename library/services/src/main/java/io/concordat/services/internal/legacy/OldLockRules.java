package io.concordat.services.internal.legacy;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.internal.legacy.formats.FirstRevisionLockRecords;
import io.concordat.services.lock.LockMessages.LockLimits;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.services.lock.state.LockRules;
import io.concordat.services.lock.state.LockScheduler;
import io.concordat.services.lock.state.LockTable;

/** The locks of engine revisions 1 to 4. */
public enum OldLockRules implements LockRules {
    /** Knows no clients, and so no shares. */
    FIRST {
        @Override
        public LockReply execute(Command command, LockTable table, LockScheduler scheduler, LockLimits limits)
                throws MalformedException {
            return new FirstRevisionCommands(table, scheduler, limits).execute(command);
        }

        @Override
        public Bytes waitingClient(Command context) {
            return context.session();
        }

        @Override
        public boolean limitsShareOfQueues() {
            return false;
        }

        @Override
        public Bytes storedHold(Bytes record) {
            return FirstRevisionLockRecords.oldHold(record);
        }

        @Override
        public Bytes storedWaiter(Bytes record, Bytes client) {
            return FirstRevisionLockRecords.oldWaiter(record, client);
        }
    },
    SECOND_AND_THIRD,
    /** The first that promises no hold beyond its session. */
    FOURTH {
        @Override
        public long promised(long deadline, Bytes session, Expiry context) {
            return PRESENT.promised(deadline, session, context);
        }
    };

    /** The rules of the log entry that is executed. */
    public static LockRules orPresent(Expiry entry) {
        return switch (entry.revision()) {
            case 1 -> FIRST;
            case 2, 3 -> SECOND_AND_THIRD;
            case 4 -> FOURTH;
            default -> PRESENT;
        };
    }

    /** A reply could promise a hold beyond the end of its session. */
    @Override
    public long promised(long deadline, Bytes session, Expiry context) {
        return deadline;
    }

    /** Each waiter of a dead process got a whole lease. */
    @Override
    public boolean passesOverSilentSessions() {
        return false;
    }
}
