package io.concordat.services.counter.state;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.counter.CounterMessages.CounterCommand;
import io.concordat.services.counter.CounterMessages.CounterList;
import io.concordat.services.counter.CounterMessages.CounterReply;
import io.concordat.services.internal.ExpiringAdd;
import io.concordat.services.internal.legacy.OldCounterCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * 64-bit counters by name, all of them in keyed state: name to value, 8 bytes big-endian, and the deadline when there
 * is one. A counter at 0 is not kept, so that one never used and one brought back to 0 are the same state.
 *
 * <p>Deadlines are kept a second time in the order of their time, under keys that no UTF-8 name has: byte ff, the time,
 * the name. Byte ff alone holds the earliest one, because a scan costs too much to be made for every batch.
 */
public final class Counters implements StateMachine {
    private static final Bytes DEADLINES = Bytes.fromHex("ff");
    private static final Bytes FIRST_DEADLINE = Bytes.fromHex("ff0000000000000000");
    private static final int LISTED_AT_ONCE = 500;
    private static final int EXPIRED_AT_ONCE = 1_000;
    private static final long PAUSE_NANOS = 10_000_000;
    private static final long LONGEST_NANOS = 100L * 365 * 24 * 3_600 * 1_000_000_000L;

    private final int nameBytes;
    private @Nullable KeyedState state;

    public Counters(int nameBytes) {
        this.nameBytes = nameBytes;
    }

    @Override
    public void open(KeyedState own) {
        state = own;
    }

    @Override
    public String version() {
        return "2";
    }

    @Override
    public Bytes apply(Command command) {
        CounterReply reply;
        try {
            if (OldCounterCommands.applyTo(command)) {
                reply = execute(OldCounterCommands.decode(command, nameBytes), command.clusterNanos());
            } else if (ExpiringAdd.is(command.bytes())) {
                reply = add(ExpiringAdd.decode(command.bytes(), nameBytes), command.clusterNanos());
            } else {
                reply = execute(CounterMessages.decode(command.bytes(), nameBytes), command.clusterNanos());
            }
        } catch (MalformedException e) {
            reply = CounterReply.refused(ErrorCode.MALFORMED, 0);
        }
        return CounterMessages.encode(reply);
    }

    @Override
    public boolean keyedOnly(Bytes command) {
        return true;
    }

    @Override
    public Access accessOfCommand(Bytes command) {
        try {
            return Access.write(
                    ExpiringAdd.is(command)
                            ? ExpiringAdd.decode(command, nameBytes).name()
                            : CounterMessages.decode(command, nameBytes).name());
        } catch (MalformedException e) {
            return Access.WRITE_ALL;
        }
    }

    @Override
    public Access accessOfQuery(Bytes query) {
        try {
            return Access.read(
                    CounterMessages.isList(query)
                            ? CounterMessages.decodeList(query, nameBytes).prefix()
                            : CounterMessages.decodeGet(query, nameBytes));
        } catch (MalformedException e) {
            return Access.READ_ALL;
        }
    }

    @Override
    public Bytes query(Query query) {
        try {
            if (CounterMessages.isList(query.bytes())) {
                return CounterMessages.encode(
                        list(CounterMessages.decodeList(query.bytes(), nameBytes), query.clusterNanos()));
            }
            Counter found = counter(CounterMessages.decodeGet(query.bytes(), nameBytes), query.clusterNanos());
            return CounterMessages.encode(CounterReply.value(found.value()));
        } catch (MalformedException e) {
            return CounterMessages.encode(CounterReply.refused(ErrorCode.MALFORMED, 0));
        }
    }

    /** One look-up and one write in a tree; a list reads many entries. */
    @Override
    public boolean isFast(Bytes request) {
        if (!CounterMessages.isList(request)) {
            return true;
        }
        // An add begins with the same byte. Only in a list does a second string fill the rest.
        try {
            ByteReader in = new ByteReader(request);
            in.u8();
            in.sized(nameBytes);
            int length = in.u32();
            return length != in.remaining();
        } catch (MalformedException e) {
            return true;
        }
    }

    private CounterReply execute(CounterCommand command, long now) {
        Bytes name = command.name();
        Counter found = counter(name, now);
        return command.accept(new CounterCommand.Visitor<CounterReply>() {
            @Override
            public CounterReply on(CounterCommand.Add add) {
                return add(name, found, add.delta(), Long.MIN_VALUE, Long.MAX_VALUE);
            }

            @Override
            public CounterReply on(CounterCommand.BoundedAdd add) {
                return add(name, found, add.delta(), add.least(), add.most());
            }

            @Override
            public CounterReply on(CounterCommand.Set set) {
                return write(name, found, set.value());
            }

            @Override
            public CounterReply on(CounterCommand.CompareAndSet cas) {
                return cas.expected() == found.value
                        ? write(name, found, cas.value())
                        : CounterReply.refused(ErrorCode.CAS_MISMATCH, found.value);
            }

            @Override
            public CounterReply on(CounterCommand.Delete delete) {
                write(name, found, 0);
                return CounterReply.value(found.value);
            }

            @Override
            public CounterReply on(CounterCommand.Expire expire) {
                if (expire.nanos() < 0) {
                    return CounterReply.refused(ErrorCode.MALFORMED, 0);
                }
                if (found.value != 0) {
                    store(name, found, new Counter(found.value, deadlineAfter(expire.nanos(), now)));
                }
                return CounterReply.value(found.value);
            }
        });
    }

    private static long deadlineAfter(long nanos, long now) {
        return nanos == 0 ? 0 : now + Math.min(nanos, LONGEST_NANOS);
    }

    private CounterReply add(ExpiringAdd add, long now) {
        CounterReply reply = add(add.name(), counter(add.name(), now), add.delta(), Long.MIN_VALUE, Long.MAX_VALUE);
        Counter added = counter(add.name(), now);
        if (reply.refusal() == null && added.value != 0 && !(add.keep() && added.deadline != 0)) {
            store(add.name(), added, new Counter(added.value, deadlineAfter(add.nanos(), now)));
        }
        return reply;
    }

    private CounterReply add(Bytes name, Counter found, long delta, long least, long most) {
        long sum = found.value + delta;
        boolean overflow = ((found.value ^ sum) & (delta ^ sum)) < 0;
        if (overflow || sum < least || sum > most) {
            return CounterReply.refused(ErrorCode.COUNTER_OVERFLOW, found.value);
        }
        return write(name, found, sum);
    }

    private CounterReply write(Bytes name, Counter found, long value) {
        // One that holds 0 has no deadline, or one that has passed.
        store(name, found, new Counter(value, value == 0 || found.value == 0 ? 0 : found.deadline));
        return CounterReply.value(value);
    }

    private void store(Bytes name, Counter before, Counter after) {
        if (before.deadline != after.deadline) {
            if (before.deadline != 0) {
                opened().remove(deadlineKey(name, before.deadline));
            }
            if (after.deadline != 0) {
                opened().put(deadlineKey(name, after.deadline), Bytes.EMPTY);
                if (after.deadline < nextDeadline()) {
                    opened().put(
                                    DEADLINES,
                                    new ByteWriter(8).u64(after.deadline).toBytes());
                }
            }
        }
        if (after.value == 0) {
            opened().remove(name);
        } else {
            ByteWriter out = new ByteWriter(16).u64(after.value);
            opened().put(name, (after.deadline == 0 ? out : out.u64(after.deadline)).toBytes());
        }
    }

    /** As {@code now}: one whose deadline has passed holds 0, whether or not {@link #expire} has removed it yet. */
    private Counter counter(Bytes name, long now) {
        Bytes stored = opened().get(name);
        if (stored == null) {
            return Counter.ZERO;
        }
        Counter found = Counter.decode(stored);
        if (found.deadline == 0 || found.deadline > now) {
            return found;
        }
        return new Counter(0, found.deadline);
    }

    private static Bytes deadlineKey(Bytes name, long deadline) {
        return new ByteWriter(9 + name.length())
                .raw(DEADLINES)
                .u64(deadline)
                .raw(name)
                .toBytes();
    }

    private CounterList list(CounterList.Request request, long now) {
        List<CounterList.Entry> found = new ArrayList<>();
        boolean[] more = new boolean[1];
        Bytes from = request.after().isEmpty() ? request.prefix() : request.after();
        opened().scan(request.prefix(), from, (name, stored) -> {
            if (name.get(0) == DEADLINES.get(0)) {
                return false;
            }
            Counter counter = Counter.decode(stored);
            if (name.equals(request.after()) || (counter.deadline != 0 && counter.deadline <= now)) {
                return true;
            }
            more[0] = found.size() == LISTED_AT_ONCE;
            if (!more[0]) {
                found.add(
                        new CounterList.Entry(name, counter.value, counter.deadline == 0 ? 0 : counter.deadline - now));
            }
            return !more[0];
        });
        return new CounterList(found, more[0]);
    }

    /** At most the earliest deadline. One that was removed since then causes a needless call of {@link #expire}. */
    @Override
    public long nextDeadline() {
        Bytes earliest = opened().get(DEADLINES);
        return earliest == null ? Long.MAX_VALUE : earliest.u64(0);
    }

    @Override
    public void expire(Expiry due) {
        List<Bytes> passed = new ArrayList<>();
        long[] next = {Long.MAX_VALUE};
        opened().scan(DEADLINES, FIRST_DEADLINE, (key, nothing) -> {
            if (deadline(key) > due.clusterNanos() || passed.size() == EXPIRED_AT_ONCE) {
                next[0] = deadline(key);
                return false;
            }
            passed.add(key);
            return true;
        });
        for (Bytes key : passed) {
            opened().remove(key);
            opened().remove(key.slice(9, key.length() - 9));
        }
        if (passed.size() == EXPIRED_AT_ONCE) {
            // The rest follows with a later batch: this one has commands of clients, and reads treat it as expired
            // already.
            next[0] = due.clusterNanos() + PAUSE_NANOS;
        }
        if (next[0] == Long.MAX_VALUE) {
            opened().remove(DEADLINES);
        } else {
            opened().put(DEADLINES, new ByteWriter(8).u64(next[0]).toBytes());
        }
    }

    private static long deadline(Bytes key) {
        return key.u64(1);
    }

    /**
     * What is stored of one counter.
     *
     * @param deadline in cluster time; 0: none
     */
    private record Counter(long value, long deadline) {
        static final Counter ZERO = new Counter(0, 0);

        static Counter decode(Bytes stored) {
            return new Counter(stored.u64(0), stored.length() == 8 ? 0 : stored.u64(8));
        }
    }

    private KeyedState opened() {
        return Objects.requireNonNull(state, "open comes first");
    }
}
