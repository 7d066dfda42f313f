package io.concordat.services.lock.state;

import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.TreeMap;

/**
 * The waiting sessions that have let a lease expire and have sent nothing since. Their process is probably dead, and
 * each further grant would block a lock for another lease.
 *
 * <p>Every command and keep-alive moves the deadline of its session. So the deadline at the expiry is stored, and the
 * session is silent while it has that deadline. The record ends with the session's last waiter.
 */
final class SilentSessions {
    private static final Bytes PREFIX = Bytes.utf8("s");

    private final KeyedState records;
    private final TreeMap<Bytes, Bytes> deadlines = new TreeMap<>();

    SilentSessions(KeyedState records) {
        this.records = records;
        records.scan(PREFIX, PREFIX, (key, value) -> {
            deadlines.put(
                    key.slice(PREFIX.length(), key.length() - PREFIX.length()).compact(), value.compact());
            return true;
        });
    }

    void add(Bytes session, Expiry context) {
        Bytes deadline = deadlineOf(session, context);
        deadlines.put(session, deadline);
        records.put(Bytes.concat(PREFIX, session), deadline);
    }

    boolean contains(Bytes session, Expiry context) {
        return remembers(session) && deadlineOf(session, context).equals(deadlines.get(session));
    }

    /** Whether there is a record, also if the session has been heard since. */
    boolean remembers(Bytes session) {
        return deadlines.containsKey(session);
    }

    void forget(Bytes session) {
        deadlines.remove(session);
        records.remove(Bytes.concat(PREFIX, session));
    }

    private static Bytes deadlineOf(Bytes session, Expiry context) {
        return new ByteWriter(Long.BYTES).u64(context.sessionDeadline(session)).toBytes();
    }
}
