package io.concordat.services.counter;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What clients and the counters send each other, and its encoding. A command or query is a u8 for its kind, the sized
 * name and u64 fields. After a command, the state ignores opaque payload. A reply is a u8 0 and the value, or a u8 1,
 * the value that was found and an error code.
 */
public final class CounterMessages {
    /** The name under which a group mounts the service. */
    public static final String SERVICE = "counter";

    private static final int GET = 0;
    private static final int ADD = 1;
    private static final int SET = 2;
    private static final int COMPARE_AND_SET = 3;
    private static final int BOUNDED_ADD = 4;
    private static final int DELETE = 5;
    private static final int EXPIRE = 6;
    private static final int LIST = 1;
    private static final int LISTED = 2;

    private CounterMessages() {}

    public static Bytes encode(CounterCommand command, Bytes payload) {
        return command.accept(new CounterCommand.Visitor<Bytes>() {
            @Override
            public Bytes on(CounterCommand.Add add) {
                return encode(ADD, add.name(), payload, add.delta());
            }

            @Override
            public Bytes on(CounterCommand.Set set) {
                return encode(SET, set.name(), payload, set.value());
            }

            @Override
            public Bytes on(CounterCommand.CompareAndSet cas) {
                return encode(COMPARE_AND_SET, cas.name(), payload, cas.expected(), cas.value());
            }

            @Override
            public Bytes on(CounterCommand.BoundedAdd add) {
                return encode(BOUNDED_ADD, add.name(), payload, add.delta(), add.least(), add.most());
            }

            @Override
            public Bytes on(CounterCommand.Expire expire) {
                return encode(EXPIRE, expire.name(), payload, expire.nanos());
            }

            @Override
            public Bytes on(CounterCommand.Delete delete) {
                return encode(DELETE, delete.name(), payload);
            }
        });
    }

    private static Bytes encode(int operation, Bytes name, Bytes payload, long... values) {
        ByteWriter out = new ByteWriter(29 + name.length() + payload.length());
        out.u8(operation).sized(name);
        for (long value : values) {
            out.u64(value);
        }
        return out.raw(payload).toBytes();
    }

    public static CounterCommand decode(Bytes encoded, int nameBytes) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        int operation = in.u8();
        Bytes name = name(in, nameBytes);
        return switch (operation) {
            case ADD -> new CounterCommand.Add(name, in.u64());
            case SET -> new CounterCommand.Set(name, in.u64());
            case COMPARE_AND_SET -> new CounterCommand.CompareAndSet(name, in.u64(), in.u64());
            case BOUNDED_ADD -> new CounterCommand.BoundedAdd(name, in.u64(), in.u64(), in.u64());
            case DELETE -> new CounterCommand.Delete(name);
            case EXPIRE -> new CounterCommand.Expire(name, in.u64());
            default -> throw new MalformedException("unknown counter operation " + operation);
        };
    }

    public static Bytes encodeGet(Bytes name) {
        return encode(GET, name, Bytes.EMPTY);
    }

    public static Bytes encode(CounterList.Request request) {
        return new ByteWriter(9 + request.prefix().length() + request.after().length())
                .u8(LIST)
                .sized(request.prefix())
                .sized(request.after())
                .toBytes();
    }

    public static boolean isList(Bytes query) {
        return !query.isEmpty() && query.get(0) == LIST;
    }

    public static CounterList.Request decodeList(Bytes encoded, int nameBytes) throws MalformedException {
        return ByteReader.all(encoded, in -> {
            in.u8();
            return new CounterList.Request(in.sized(nameBytes), in.sized(nameBytes));
        });
    }

    /** The name a query asks for. */
    public static Bytes decodeGet(Bytes encoded, int nameBytes) throws MalformedException {
        return ByteReader.all(encoded, in -> {
            int operation = in.u8();
            if (operation != GET) {
                throw new MalformedException("unknown counter query " + operation);
            }
            return name(in, nameBytes);
        });
    }

    private static Bytes name(ByteReader in, int nameBytes) throws MalformedException {
        Bytes name = in.sized(nameBytes);
        if (name.isEmpty() || name.get(0) == (byte) 0xFF) {
            throw new MalformedException("a counter's name is empty or not UTF-8");
        }
        return name;
    }

    public static Bytes encode(CounterList list) {
        ByteWriter out = new ByteWriter(64).u8(LISTED).flag(list.more());
        for (CounterList.Entry entry : list.entries()) {
            out.sized(entry.name()).u64(entry.value()).u64(entry.remainingNanos());
        }
        return out.toBytes();
    }

    public static CounterList decodeListed(Bytes encoded) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        int kind = in.u8();
        if (kind != LISTED) {
            throw new MalformedException("counter reply kind " + kind + " is no list");
        }
        boolean more = in.flag();
        List<CounterList.Entry> entries = new ArrayList<>();
        while (in.remaining() > 0) {
            entries.add(new CounterList.Entry(in.sized(in.remaining()), in.u64(), in.u64()));
        }
        return new CounterList(entries, more);
    }

    public static Bytes encode(CounterReply reply) {
        ErrorCode refusal = reply.refusal();
        if (refusal == null) {
            return new ByteWriter(16).u8(0).u64(reply.value()).toBytes();
        }
        return new ByteWriter(32)
                .u8(1)
                .u64(reply.value())
                .raw(Bytes.utf8(refusal.name()))
                .toBytes();
    }

    public static CounterReply decodeReply(Bytes encoded) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        int kind = in.u8();
        long value = in.u64();
        if (kind == 0) {
            in.end();
            return CounterReply.value(value);
        }
        if (kind != 1) {
            throw new MalformedException("unknown counter reply " + kind);
        }
        return CounterReply.refused(ErrorCode.last(in), value);
    }

    /** A change of a counter. A new counter has the value 0. */
    public sealed interface CounterCommand {
        /** UTF-8; 1 byte to limits.nameBytes. */
        Bytes name();

        /** Refused with COUNTER_OVERFLOW if the sum does not fit 64 bits. */
        record Add(Bytes name, long delta) implements CounterCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        record Set(Bytes name, long value) implements CounterCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /** Refused with CAS_MISMATCH if the value is not {@code expected}. */
        record CompareAndSet(Bytes name, long expected, long value) implements CounterCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /** Refused with COUNTER_OVERFLOW if the sum is not within [least, most]. */
        record BoundedAdd(Bytes name, long delta, long least, long most) implements CounterCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /** Resets the counter to 0; the reply is the previous value. */
        record Delete(Bytes name) implements CounterCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        /**
         * Deletes the counter {@code nanos} of cluster time from now; 0: never. Other commands leave the deadline as it
         * is. Without effect on a counter that holds 0.
         */
        record Expire(Bytes name, long nanos) implements CounterCommand {
            @Override
            public <R> R accept(Visitor<R> visitor) {
                return visitor.on(this);
            }
        }

        <R> R accept(Visitor<R> visitor);

        /** Has no default methods, so that a new command does not compile until it is handled. */
        interface Visitor<R> {
            R on(Add command);

            R on(Set command);

            R on(CompareAndSet command);

            R on(BoundedAdd command);

            R on(Delete command);

            R on(Expire command);
        }
    }

    /**
     * @param refusal CAS_MISMATCH, COUNTER_OVERFLOW or MALFORMED if nothing was changed; otherwise null
     * @param value the new value, or with a refusal the current one (0 with MALFORMED)
     */
    public record CounterReply(@Nullable ErrorCode refusal, long value) {
        public static CounterReply value(long value) {
            return new CounterReply(null, value);
        }

        public static CounterReply refused(ErrorCode code, long found) {
            return new CounterReply(code, found);
        }
    }

    /**
     * Counters in the order of their names.
     *
     * @param more whether there are further ones after the last
     */
    public record CounterList(List<Entry> entries, boolean more) {
        public CounterList {
            entries = List.copyOf(entries);
        }

        /**
         * One counter that does not hold 0.
         *
         * @param remainingNanos cluster time until it is deleted; 0: it does not expire
         */
        public record Entry(Bytes name, long value, long remainingNanos) {}

        /** Asks for counters whose names begin with {@code prefix} and come after {@code after}. */
        public record Request(Bytes prefix, Bytes after) {}
    }
}
