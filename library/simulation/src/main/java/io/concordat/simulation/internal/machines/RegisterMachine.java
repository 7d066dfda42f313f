package io.concordat.simulation.internal.machines;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The simulator's own state machine: 64-bit registers, and timers that send an event to their session. It is small, but
 * it uses everything a state machine may use. A register that was never set holds 0.
 */
public final class RegisterMachine implements StateMachine {
    private static final int SET = 1;
    private static final int ADD = 2;
    private static final int TIMER = 3;
    private static final int EMIT = 4;

    private static final Bytes REGISTER = Bytes.utf8("r");
    private static final Bytes TIMERS = Bytes.utf8("t");
    private static final int KEY_LENGTH = 4;
    private static final int TIMER_KEY_LENGTH = 1 + 8 + 16 + 8;
    /** Few, so that clients use the same ones. */
    private static final int REGISTERS = 5;

    private @Nullable KeyedState opened;
    private long deadline = Long.MAX_VALUE;

    @Override
    public void open(KeyedState given) {
        opened = given;
        findDeadline();
    }

    private KeyedState state() {
        return Objects.requireNonNull(opened, "not open yet");
    }

    @Override
    public Bytes apply(Command command) {
        try {
            ByteReader in = new ByteReader(command.bytes());
            int kind = in.u8();
            Bytes key = Bytes.concat(REGISTER, in.raw(KEY_LENGTH));
            long value = in.u64();
            return switch (kind) {
                case SET -> set(key, value);
                case ADD -> add(key, value);
                case TIMER -> timer(command, value);
                case EMIT -> emit(command, value);
                default -> Bytes.utf8("unknown command");
            };
        } catch (MalformedException e) {
            return Bytes.utf8("malformed command");
        }
    }

    private Bytes set(Bytes key, long value) {
        Bytes before = number(read(key));
        state().put(key, number(value));
        return before;
    }

    private Bytes add(Bytes key, long delta) {
        Bytes after = number(read(key) + delta);
        state().put(key, after);
        return after;
    }

    private Bytes timer(Command command, long delayNanos) {
        long due = command.clusterNanos() + Math.max(1, delayNanos);
        Bytes key = new ByteWriter(TIMER_KEY_LENGTH)
                .raw(TIMERS)
                .u64(due)
                .raw(command.session())
                .u64(command.number())
                .toBytes();
        state().put(key, number(command.number()));
        deadline = Math.min(deadline, due);
        return number(due);
    }

    private static Bytes emit(Command command, long value) {
        command.emit(command.session(), number(value));
        return number(value);
    }

    @Override
    public Bytes query(Query query) {
        return number(read(Bytes.concat(REGISTER, query.bytes())));
    }

    @Override
    public void expire(Expiry due) {
        long now = due.clusterNanos();
        if (deadline > now) {
            return;
        }
        List<Bytes> reached = new ArrayList<>();
        deadline = Long.MAX_VALUE;
        state().scan(TIMERS, TIMERS, (key, value) -> {
            long at = unsigned(key.slice(1, 8));
            if (at > now) {
                deadline = at;
                return false;
            }
            due.emit(key.slice(9, 16), value);
            reached.add(key);
            return true;
        });
        reached.forEach(state()::remove);
    }

    @Override
    public long nextDeadline() {
        return deadline;
    }

    @Override
    public void sessionEnded(Bytes session, Expiry at) {
        List<Bytes> gone = new ArrayList<>();
        state().scan(TIMERS, TIMERS, (key, value) -> {
            if (key.slice(9, 16).equals(session)) {
                gone.add(key);
            }
            return true;
        });
        gone.forEach(state()::remove);
        findDeadline();
    }

    private void findDeadline() {
        deadline = Long.MAX_VALUE;
        state().scan(TIMERS, TIMERS, (key, value) -> {
            deadline = unsigned(key.slice(1, 8));
            return false;
        });
    }

    private long read(Bytes key) {
        Bytes value = state().get(key);
        return value == null ? 0 : unsigned(value);
    }

    public static long unsigned(Bytes eight) {
        try {
            return new ByteReader(eight).u64();
        } catch (MalformedException e) {
            throw new IllegalStateException("values here have eight bytes", e);
        }
    }

    private static Bytes number(long value) {
        return new ByteWriter(8).u64(value).toBytes();
    }

    public static Bytes randomCommand(RandomSource random) {
        int draw = random.below(20);
        int kind = draw < 9 ? SET : draw < 17 ? ADD : draw < 19 ? TIMER : EMIT;
        long value =
                switch (kind) {
                    case ADD -> random.between(1, 100);
                    case TIMER -> random.between(1_000_000, 3_000_000_000L);
                    default -> random.nextLong() >>> 1;
                };
        return new ByteWriter(16)
                .u8(kind)
                .u32(random.below(REGISTERS))
                .u64(value)
                .toBytes();
    }

    public static Bytes randomQuery(RandomSource random) {
        return new ByteWriter(16).u32(random.below(REGISTERS)).toBytes();
    }

    /** The meaning of registers without a state machine: every version of every register, by position. */
    public static final class RegisterModel implements Workload.Model {
        private final TreeMap<Bytes, TreeMap<Long, Long>> versions = new TreeMap<>();

        @Override
        public Bytes reply(long position, Bytes command, Bytes replied) {
            try {
                ByteReader in = new ByteReader(command);
                int kind = in.u8();
                TreeMap<Long, Long> register = versions.computeIfAbsent(in.raw(KEY_LENGTH), k -> new TreeMap<>());
                long value = in.u64();
                long before = register.isEmpty() ? 0 : register.lastEntry().getValue();
                if (kind == SET || kind == ADD) {
                    long after = kind == SET ? value : before + value;
                    register.put(position, after);
                    return number(kind == SET ? before : after);
                }
                return kind == EMIT ? number(value) : replied;
            } catch (MalformedException e) {
                throw new IllegalStateException("only the simulator's clients send commands", e);
            }
        }

        @Override
        public Bytes answer(long position, Bytes query, Bytes answered) {
            Map.Entry<Long, Long> version =
                    versions.getOrDefault(query, new TreeMap<>()).floorEntry(position);
            return number(version == null ? 0 : version.getValue());
        }
    }
}
