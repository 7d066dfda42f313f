package io.concordat.services;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMachine.Frozen;
import io.concordat.api.internal.DecodeFailures;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.WatchedState;
import io.concordat.api.internal.WrappedCall;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochMembers;
import io.concordat.services.internal.UnknownService;
import io.concordat.services.internal.legacy.formats.FirstRevisionWording;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Several state machines in one group, each under a name. Commands, queries and events begin with the name (u8 length,
 * bytes), and each service has its own part of the keyed state. All replicas of a group must mount the same services.
 */
public final class Services implements StateMachine {
    static final int ANSWERED = 0;
    static final int NO_SERVICE = 1;
    private static final int MAX_NAME_BYTES = 255;
    private static final int CHUNK_BYTES = 64 << 10;

    private final TreeMap<Bytes, StateMachine> mounted = new TreeMap<>();
    private final String names;

    /** The services that the last call of apply, expire or sessionEnded has reached. */
    private final List<StateMachine> reached = new ArrayList<>();

    /** Throws {@link IllegalArgumentException} for a name that is empty or longer than 255 bytes. */
    public Services(SortedMap<String, ? extends StateMachine> byName) {
        byName.forEach((name, machine) ->
                mounted.put(prefix(name), Objects.requireNonNull(machine, () -> "service " + name + " is null")));
        byName.forEach((name, machine) -> {
            if (machine.durableStore() != null) {
                throw new IllegalArgumentException(
                        "service " + name + " has a durable store; host it as a group of its own");
            }
        });
        this.names = String.join(", ", byName.keySet());
    }

    /**
     * The prefix of a service's messages. Throws {@link IllegalArgumentException} for a name that is empty or longer
     * than 255 bytes.
     */
    public static Bytes prefix(String name) {
        Bytes utf8 = Bytes.utf8(name);
        if (utf8.isEmpty() || utf8.length() > MAX_NAME_BYTES) {
            throw new IllegalArgumentException(
                    "the name of a service has 1 to 255 bytes, not " + utf8.length() + ": " + name);
        }
        ByteWriter out = new ByteWriter(1 + utf8.length()).u8(utf8.length());
        return out.raw(utf8).toBytes().compact();
    }

    /** The bytes after the prefix. */
    public static Bytes rest(Bytes marked, Bytes prefix) {
        return marked.slice(prefix.length(), marked.length() - prefix.length());
    }

    /** The prefix that {@code marked} begins with; null if it has none. */
    public static @Nullable Bytes prefixOf(Bytes marked) {
        try {
            return new ByteReader(marked).raw(1 + new ByteReader(marked).u8());
        } catch (MalformedException e) {
            return null;
        }
    }

    private static String name(Bytes prefix) {
        return prefix.slice(1, prefix.length() - 1).toUtf8();
    }

    /** Visits the mounted machines with their names. */
    public void forEach(BiConsumer<String, StateMachine> visitor) {
        mounted.forEach((prefix, machine) -> visitor.accept(name(prefix), machine));
    }

    private interface Call<T> {
        T on(StateMachine machine, Bytes prefix, Bytes rest);
    }

    /** Calls the service that {@code marked} names; returns {@code otherwise} if it is not mounted. */
    private <T> T call(Bytes marked, T otherwise, Call<T> call) {
        Bytes prefix = prefixOf(marked);
        StateMachine machine = prefix == null ? null : mounted.get(prefix);
        return prefix == null || machine == null ? otherwise : call.on(machine, prefix, rest(marked, prefix));
    }

    @Override
    public void open(KeyedState state) {
        mounted.forEach((prefix, machine) -> {
            // The name of a service is never data, so it counts as a constant.
            KeyedState own = WatchedState.withName(
                    state.scoped(prefix), "service", name(prefix).intern());
            Schema.Wrapper asMounted = (callback, now, work) -> {
                reached.clear();
                reach(machine);
                work.accept(new MountedCommand(now, prefix, Bytes.EMPTY));
            };
            Runnable open = () -> machine.open(WatchedState.of(machine, own));
            OpenCall.mounting(machine, () -> OpenCall.wrapping(asMounted, open));
        });
    }

    /** The services by name, each with its version. */
    @Override
    public String version() {
        return mounted.entrySet().stream()
                .map(e -> name(e.getKey()) + " " + e.getValue().version())
                .collect(Collectors.joining(", "));
    }

    @Override
    public Bytes apply(Command command) {
        reached.clear();
        Bytes reply = call(
                command.bytes(),
                Bytes.EMPTY,
                (machine, prefix, own) -> answered(reach(machine).apply(new MountedCommand(command, prefix, own))));
        return reply.isEmpty() ? unknown(command.bytes(), FirstRevisionWording.orPresent(command)) : reply;
    }

    @Override
    public Bytes query(Query query) {
        Bytes reply = call(
                query.bytes(),
                Bytes.EMPTY,
                (machine, prefix, own) -> answered(machine.query(new Query(own, query.clusterNanos(), query.index()))));
        return reply.isEmpty() ? unknown(query.bytes(), UnknownService.PRESENT) : reply;
    }

    private static Bytes answered(Bytes reply) {
        Objects.requireNonNull(reply, "a service must answer, not return null");
        return new ByteWriter(1 + reply.length()).u8(ANSWERED).raw(reply).toBytes();
    }

    private Bytes unknown(Bytes marked, UnknownService wording) {
        Bytes prefix = prefixOf(marked);
        Bytes text = Bytes.utf8(wording.text(names, prefix == null ? null : name(prefix)));
        return new ByteWriter(1 + text.length()).u8(NO_SERVICE).raw(text).toBytes();
    }

    @Override
    public boolean onlyAdds(Bytes command) {
        return call(command, false, (machine, prefix, own) -> machine.onlyAdds(own));
    }

    @Override
    public boolean keyedOnly(Bytes command) {
        return call(command, false, (machine, prefix, own) -> machine.keyedOnly(own));
    }

    /** Each name begins with that of the service and a slash. To be told that a service is unknown takes no right. */
    @Override
    public Access accessOfCommand(Bytes command) {
        return access(command, StateMachine::accessOfCommand);
    }

    @Override
    public Access accessOfQuery(Bytes query) {
        return access(query, StateMachine::accessOfQuery);
    }

    @Override
    public Access accessOfEvent(Bytes event) {
        return access(event, StateMachine::accessOfEvent);
    }

    private Access access(Bytes marked, BiFunction<StateMachine, Bytes, Access> ask) {
        return call(marked, Access.NONE, (machine, prefix, own) -> ask.apply(machine, own)
                .under(Bytes.utf8(name(prefix) + "/")));
    }

    private StateMachine reach(StateMachine machine) {
        reached.add(machine);
        return machine;
    }

    /** True if each service that the call has reached has undone it. Otherwise all services are opened anew. */
    @Override
    public boolean rolledBack() {
        return !reached.isEmpty() && reached.stream().allMatch(StateMachine::rolledBack);
    }

    /**
     * The metrics of all services. Each key begins with the name of the service and a full stop. A service that throws
     * or returns null has the figure {@code metrics-failed}, and does not hide those of the others.
     */
    @Override
    public SortedMap<String, Long> metrics() {
        TreeMap<String, Long> metrics = new TreeMap<>();
        mounted.forEach((prefix, machine) -> {
            String name = name(prefix);
            try {
                machine.metrics().forEach((metricName, value) -> metrics.put(name + "." + metricName, value));
            } catch (Throwable e) {
                metrics.put(name + ".metrics-failed", 1L);
            }
        });
        return metrics;
    }

    @Override
    public boolean isFast(Bytes request) {
        return call(request, prefixOf(request) != null, (machine, prefix, own) -> machine.isFast(own));
    }

    /** Calls only the services whose deadline is the first, so that deadlines are in order across services. */
    @Override
    public void expire(Expiry due) {
        reached.clear();
        long first = nextDeadline();
        mounted.forEach((prefix, machine) -> {
            if (machine.nextDeadline() <= first) {
                reach(machine).expire(new MountedCommand(due, prefix, Bytes.EMPTY));
            }
        });
    }

    @Override
    public long nextDeadline() {
        long first = Long.MAX_VALUE;
        for (StateMachine machine : mounted.values()) {
            first = Math.min(first, machine.nextDeadline());
        }
        return first;
    }

    @Override
    public void sessionEnded(Bytes session, Expiry at) {
        reached.clear();
        mounted.forEach(
                (prefix, machine) -> reach(machine).sessionEnded(session, new MountedCommand(at, prefix, Bytes.EMPTY)));
    }

    @Override
    public void restored(long floor) {
        mounted.values().forEach(machine -> machine.restored(floor));
    }

    /** A service that {@code earlierVersion} lacks is new, and has not had the floor yet. */
    @Override
    public void restoredBefore(long floor, String earlierVersion) {
        forEach((name, machine) -> {
            String earlier = versionIn(earlierVersion, name);
            if (earlier == null) {
                machine.restored(floor);
            } else if (!earlier.equals(machine.version())) {
                machine.restoredBefore(floor, earlier);
            }
        });
    }

    /** The part of a {@link #version} that belongs to one service; null if it has none. */
    private @Nullable String versionIn(String whole, String service) {
        String all = ", " + whole;
        int at = all.indexOf(", " + service + " ");
        if (at < 0) {
            return null;
        }
        int from = at + service.length() + 3;
        // A version may hold commas itself, so it ends only at the name of another service.
        int end = mounted.keySet().stream()
                .mapToInt(prefix -> all.indexOf(", " + name(prefix) + " ", from))
                .filter(next -> next >= 0)
                .min()
                .orElse(all.length());
        return all.substring(from, end);
    }

    /** A service that throws does not keep the others from the call. */
    @Override
    public void settled(long index, long clusterNanos) {
        RuntimeException failure = null;
        for (StateMachine machine : mounted.values()) {
            try {
                machine.settled(index, clusterNanos);
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public @Nullable Frozen freeze() {
        TreeMap<Bytes, Frozen> structures = new TreeMap<>();
        for (Map.Entry<Bytes, StateMachine> entry : mounted.entrySet()) {
            Frozen structure = entry.getValue().freeze();
            if (structure != null) {
                structures.put(entry.getKey(), structure);
            }
        }
        return structures.isEmpty() ? null : new MountedStructures(structures);
    }

    @Override
    public void restore(InputStream from) throws IOException {
        DataInputStream data = new DataInputStream(from);
        int count = data.readInt();
        for (int i = 0; i < count; i++) {
            int length = data.readUnsignedByte();
            byte[] prefix = new byte[1 + length];
            prefix[0] = (byte) length;
            data.readFully(prefix, 1, length);
            StateMachine machine = mounted.get(Bytes.wrap(prefix));
            if (machine == null) {
                throw new IOException("a snapshot holds service " + Bytes.wrap(prefix) + ", which is not mounted");
            }
            ChunkedInput structure = new ChunkedInput(data);
            machine.restore(structure);
            structure.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** A command or an expiry as a mounted service sees it: with its own bytes, and events that begin with its name. */
    private record MountedCommand(Expiry at, Bytes prefix, Bytes bytes)
            implements Command, EpochMembers, DecodeFailures, WrappedCall {
        @Override
        public Expiry wrapped() {
            return at;
        }

        private Command command() {
            return (Command) at;
        }

        @Override
        public Bytes session() {
            return command().session();
        }

        @Override
        public long number() {
            return command().number();
        }

        @Override
        public Bytes clientKey() {
            return command().clientKey();
        }

        @Override
        public boolean has(Access access) {
            return command().has(access);
        }

        @Override
        public Optional<String> clientName() {
            return command().clientName();
        }

        @Override
        public boolean maySpeakFor(Bytes other) {
            return command().maySpeakFor(other);
        }

        @Override
        public boolean isMemberKey(Bytes key) {
            return EpochMembers.of(at).isMemberKey(key);
        }

        @Override
        public void undecodable(String reason) {
            DecodeFailures.report(at, reason);
        }

        @Override
        public void waiveStateLimits() {
            command().waiveStateLimits();
        }

        @Override
        public long index() {
            return command().index();
        }

        @Override
        public long clusterNanos() {
            return at.clusterNanos();
        }

        @Override
        public Instant date() {
            return at.date();
        }

        @Override
        public long sessionDeadline(Bytes session) {
            return at.sessionDeadline(session);
        }

        @Override
        public int revision() {
            return at.revision();
        }

        @Override
        public void emit(Bytes session, Bytes event) {
            at.emit(session, Bytes.concat(prefix, event));
        }

        @Override
        public void publishChange(Bytes command, Bytes reply) {
            at.publishChange(Bytes.concat(prefix, command), answered(reply));
        }
    }

    /**
     * The parts of the state that services keep outside the keyed state, in the order of their names. The length of a
     * part is unknown before it is written, so it is cut into chunks (u32 length, bytes; a length of 0 ends it).
     */
    private record MountedStructures(TreeMap<Bytes, Frozen> byPrefix) implements Frozen {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(byPrefix.size());
            for (Map.Entry<Bytes, Frozen> entry : byPrefix.entrySet()) {
                data.write(entry.getKey().toArray());
                ChunkedOutput chunks = new ChunkedOutput(data);
                entry.getValue().writeTo(chunks);
                chunks.end();
            }
            data.flush();
        }
    }

    private static final class ChunkedOutput extends OutputStream {
        private final DataOutputStream out;
        private final byte[] buffer = new byte[CHUNK_BYTES];
        private int size;

        ChunkedOutput(DataOutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int b) throws IOException {
            if (size == buffer.length) {
                cut();
            }
            buffer[size++] = (byte) b;
        }

        private void cut() throws IOException {
            out.writeInt(size);
            out.write(buffer, 0, size);
            size = 0;
        }

        void end() throws IOException {
            if (size > 0) {
                cut();
            }
            out.writeInt(0);
        }
    }

    private static final class ChunkedInput extends InputStream {
        private final DataInputStream in;
        private byte[] chunk = {};
        private int at;
        private boolean ended;

        ChunkedInput(DataInputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            if (at == chunk.length && !ended) {
                int length = in.readInt();
                if (length < 0 || length > CHUNK_BYTES) {
                    throw new IOException("a chunk of " + length + " bytes");
                }
                chunk = new byte[length];
                in.readFully(chunk);
                at = 0;
                ended = length == 0;
            }
            return ended ? -1 : chunk[at++] & 0xff;
        }
    }
}
