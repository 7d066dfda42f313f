package io.concordat.records;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.RequestId;
import io.concordat.api.RequestIds;
import io.concordat.api.Timers;
import io.concordat.api.TypedStateMachine;
import io.concordat.api.internal.OpenCall;
import io.concordat.records.internal.version.MachineVersion;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A state machine with one handler for each record of a sealed interface. Each record declares its kind and its reply
 * with {@link Command.Returning} or {@link Query.Returning}. The rules of {@link io.concordat.api.StateMachine} hold:
 * equal commands on equal states give equal replies.
 *
 * <p>Keep all state in the maps that {@code open} creates. A new group or version is refused if the machine has or
 * captures a collection, an array, an atomic or a non-final number. Declare a cache {@code transient}.
 *
 * <pre>{@code
 * record Take() implements Request, Command.Returning<Optional<Job>> {}
 *
 * on.command(Take.class, (take, context) -> removeOldest()); // in open
 *
 * Optional<Job> job = node.group("jobs", CODEC).call(new Take()).get();
 * }</pre>
 *
 * @param <Q> the sealed interface of all commands and queries
 */
public abstract class RecordMachine<Q> extends TypedStateMachine<Q, Object> {
    private final Class<Q> requests;
    private final List<RequestType> cases;
    private Map<Class<?>, BiFunction<Object, Object, Object>> handlers = Map.of();
    private Map<Class<?>, RequestId<Object, ?>> ids = Map.of();

    /**
     * @param codec from {@link RecordCodec#calls}. A deployed {@link TypedStateMachine} that adopts this class keeps
     *     its {@link RecordCodec#pair}, and so its bytes
     * @throws IllegalArgumentException if a request declares no reply, or one that the codec cannot write
     */
    @SuppressWarnings("unchecked") // Handlers return only declared replies, which are checked here.
    protected RecordMachine(Codec.Pair<Q, ?> codec) {
        super((Codec.Pair<Q, Object>) codec);
        if (!(codec.requests() instanceof RecordCodec<Q> records)) {
            throw new IllegalArgumentException("a RecordMachine needs the codec of RecordCodec.calls, not "
                    + codec.requests().getClass().getName() + "; for other codecs, extend TypedStateMachine");
        }
        requests = records.type;
        cases = RequestType.casesOf(requests);
        if (codec.replies() instanceof RecordCodec<?> shared) {
            checkRepliesExtend(MethodType.methodType(shared.type).wrap().returnType());
        }
    }

    private void checkRepliesExtend(Class<?> written) {
        for (RequestType each : cases) {
            if (!written.isAssignableFrom(Classes.raw(each.reply()))) {
                throw new IllegalArgumentException("the " + each + " returns "
                        + each.reply().getTypeName() + ", but the codec writes only " + written.getName()
                        + ": declare such a reply, or use RecordCodec.calls if the machine was never deployed");
            }
        }
    }

    /**
     * Creates the maps, and gives each request of this version its handler. Handlers for the requests of later versions
     * are allowed, and never called. The rules of {@link io.concordat.api.StateMachine#open} apply.
     */
    protected abstract void open(KeyedState state, Handlers on);

    /** Throws {@link IllegalStateException} if a request of this version gets no handler. */
    @Override
    public final void open(KeyedState state) {
        Handlers on = new Handlers(this, state);
        open(state, on);
        on.closed = true;
        List<RequestType> missing = RequestType.casesOf(requests, new MachineVersion(version())).stream()
                .filter(each -> !on.byRequest.containsKey(each.type()))
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException("version " + version() + " has no handler for " + missing
                    + ": add one in open, or mark a request of a later version with @Since");
        }
        handlers = on.byRequest;
        ids = on.ids;
        OpenCall opening = OpenCall.current();
        if (opening != null) {
            opening.schema().undoMistakes().ifUndone(() -> MutableFields.of(this, on.code));
            opening.schema().findCacheWith(() -> MutableFields.includeCache(this, on.code.values()));
        }
    }

    /** The one that was declared with the command's handler. */
    @Override
    protected @Nullable RequestId<? super Q, ?> declaredId(Q command) {
        return ids.isEmpty() ? null : ids.get(Classes.declared(command.getClass()));
    }

    /** Calls the handler, and throws if a client has sent a query as a command. Override it for shared steps. */
    @Override
    protected Object execute(Q command, Command context) {
        if (!(command instanceof Command.Returning)) {
            throw new IllegalArgumentException(
                    command.getClass().getSimpleName() + " is a query, not a command; send it with call");
        }
        return handle(command, context);
    }

    /** Calls the handler, and throws if a client has sent a command as a query. Override it for shared steps. */
    @Override
    protected Object answer(Q query, Query context) {
        if (!(query instanceof Query.Returning)) {
            throw new IllegalArgumentException(
                    query.getClass().getSimpleName() + " is a command, not a query; send it with call");
        }
        return handle(query, context);
    }

    private Object handle(Q request, Object context) {
        BiFunction<Object, Object, Object> handler = handlers.get(Classes.declared(request.getClass()));
        if (handler == null) {
            throw new IllegalStateException(request.getClass().getSimpleName() + " has no handler in version "
                    + version() + "; a machine gets its handlers when open is called");
        }
        return handler.apply(request, context);
    }

    /** Reports a timer's change to listeners as if a client had sent {@code command}: {@link Expiry#publishChange}. */
    @SuppressWarnings("NullAway") // The codec has bytes for null, which is the only reply of type Void.
    protected final <R> void publish(Expiry at, Command.Returning<R> command, @Nullable R reply) {
        publishChange(at, requests.cast(command), reply);
    }

    /** Takes one handler for each request, and only during {@code open}. */
    public static final class Handlers {
        private final Map<Class<?>, BiFunction<Object, Object, Object>> byRequest = new HashMap<>();
        private final Map<Class<?>, RequestId<Object, ?>> ids = new HashMap<>();
        /** The program's functions, by a phrase that names each. */
        private final Map<String, Object> code = new LinkedHashMap<>();

        private final RecordMachine<?> machine;
        private final List<RequestType> cases;
        private final KeyedState state;
        private boolean closed;

        private Handlers(RecordMachine<?> machine, KeyedState state) {
            this.machine = machine;
            this.state = state;
            this.cases = machine.cases;
        }

        /** If the handler throws, its changes are undone and the caller gets {@code FAILED}. */
        public <C extends Command.Returning<R>, R> void command(Class<C> type, BiFunction<C, Command, R> handler) {
            add(type, handler);
        }

        /** For a command with a request id. A repeat gets the first reply, and does not reach the machine. */
        @SuppressWarnings("unchecked") // Each id is stored under the class of its request.
        public <C extends Command.Returning<R>, R> void command(
                Class<C> type, RequestId<? super C, ? extends R> id, BiFunction<C, Command, R> handler) {
            Objects.requireNonNull(id, "id");
            add(type, handler);
            ids.put(type, (RequestId<Object, ?>) id);
        }

        /** A set of {@link RequestIds} in the machine's state, which several commands can share. */
        public RequestIds requestIds(String name, Duration retention) {
            return new RequestIds(state, name, machine, retention);
        }

        /** As {@link #command}, for a command without a reply. Its caller gets null. */
        public <C extends Command.Returning<Void>> void voidCommand(Class<C> type, BiConsumer<C, Command> handler) {
            Objects.requireNonNull(handler, "handler");
            BiFunction<C, Command, @Nullable Void> replyingNull = (command, context) -> {
                handler.accept(command, context);
                return null;
            };
            add(type, replyingNull);
        }

        /** The handler must change nothing. */
        public <C extends Query.Returning<R>, R> void query(Class<C> type, BiFunction<C, Query, R> handler) {
            add(type, handler);
        }

        /** A set of {@link Timers} in the machine's state. The engine calls {@code callback} with each due key. */
        public <K> Timers<K> timers(String name, Codec<K> keys, BiConsumer<K, Expiry> callback) {
            Timers<K> timers = new Timers<>(state, name, keys, callback);
            code.put("the callback of the timers '" + name + "'", callback);
            return timers;
        }

        @SuppressWarnings("unchecked") // Each handler is stored under the class of its request.
        private void add(Class<?> type, BiFunction<?, ?, ?> handler) {
            Objects.requireNonNull(handler, "handler");
            if (closed) {
                throw new IllegalStateException("add handlers only in open, because a snapshot does not contain them");
            }
            if (cases.stream().noneMatch(each -> each.type() == type)) {
                throw new IllegalArgumentException(type.getName() + " is not among this machine's requests " + cases
                        + ": give each of those its own handler");
            }
            if (byRequest.putIfAbsent(type, (BiFunction<Object, Object, Object>) handler) != null) {
                throw new IllegalArgumentException(type.getSimpleName() + " has two handlers. To change it in a new"
                        + " version, override the method that its handler calls");
            }
            code.put("the handler of " + type.getSimpleName(), handler);
        }
    }
}
