package io.concordat.api;

import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.stream.Stream;

/**
 * The names that a request reads and writes, as a machine tells them in {@link StateMachine#accessOfCommand}. A client
 * key with {@link io.concordat.change.Right rights} needs, for each name, a right whose prefix that name begins with.
 * So a request for all names with some prefix gives that prefix, and the empty name stands for the whole machine.
 * Immutable.
 */
public final class Access {
    /** For what every enrolled key may do. */
    public static final Access NONE = new Access(List.of(), List.of());

    public static final Access READ_ALL = read(Bytes.EMPTY);
    public static final Access WRITE_ALL = write(Bytes.EMPTY);

    private final List<Bytes> reads;
    private final List<Bytes> writes;

    private Access(List<Bytes> reads, List<Bytes> writes) {
        this.reads = reads;
        this.writes = writes;
    }

    public static Access read(String name) {
        return read(Bytes.utf8(name));
    }

    public static Access read(Bytes name) {
        return new Access(List.of(name), List.of());
    }

    public static Access write(String name) {
        return write(Bytes.utf8(name));
    }

    public static Access write(Bytes name) {
        return write(List.of(name));
    }

    public static Access write(List<Bytes> names) {
        return new Access(List.of(), List.copyOf(names));
    }

    /** For a request that needs both. */
    public Access and(Access other) {
        return new Access(
                Stream.concat(reads.stream(), other.reads.stream()).toList(),
                Stream.concat(writes.stream(), other.writes.stream()).toList());
    }

    /** The same, with {@code prefix} before each name. For a machine that consists of others. */
    public Access under(Bytes prefix) {
        return new Access(under(prefix, reads), under(prefix, writes));
    }

    private static List<Bytes> under(Bytes prefix, List<Bytes> names) {
        return names.stream().map(name -> Bytes.concat(prefix, name)).toList();
    }

    public List<Bytes> reads() {
        return reads;
    }

    public List<Bytes> writes() {
        return writes;
    }

    @Override
    public String toString() {
        return "reads " + reads.stream().map(Bytes::toUtf8).toList() + ", writes "
                + writes.stream().map(Bytes::toUtf8).toList();
    }
}
