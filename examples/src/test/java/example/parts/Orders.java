package example.parts;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.OutboxRelay;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.StateOutbox;
import io.concordat.api.StateRequests;
import io.concordat.api.StateTimers;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;
import io.concordat.records.Since;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Uses request ids and an outbox. The stored sample rests on what {@link Place} and {@link Sent} do. */
@NullMarked
class Orders extends TypedStateMachine<Orders.Request, Orders.Reply> {
    static final Duration RETENTION = Duration.ofHours(24);
    static final Codec.Pair<Request, Reply> CODEC = RecordCodec.pair(Request.class, Reply.class);
    static final Reply REUSED = new Reply(-1, Map.of());
    static final Reply DONE = new Reply(0, Map.of());
    static final OutboxRelay<String> RELAY = OutboxRelay.of("out", Codec.UTF8);

    sealed interface Request {}

    /** Sends a message of {@code size} letters, or none for 0. A negative size throws. */
    record Place(@Nullable String id, int size, @Since("2") int fee) implements Request {
        Place(@Nullable String id, int size) {
            this(id, size, 0);
        }
    }

    record Several(List<String> ids) implements Request {}

    /** Lets a timer send a message. */
    record Remind() implements Request {}

    record Unsent() implements Request {}

    record Sent(long through) implements Request {}

    /** {@code count}: the executions so far. */
    record Reply(long count, Map<Long, String> messages) {}

    private final String version;
    private final Duration retention;
    private StateRequests<Request, Reply> requests;
    private StateOutbox<String> outbox;
    private StateMap<Long> counts;
    private StateTimers timers;

    Orders() {
        this("1", RETENTION);
    }

    Orders(String version, Duration retention) {
        this(version, retention, CODEC.requests());
    }

    Orders(String version, Duration retention, Codec<Request> requests) {
        super(new Codec.Pair<>(requests, CODEC.replies()));
        this.version = version;
        this.retention = retention;
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public void open(KeyedState state) {
        requests = new StateRequests<>(state, "ids", this, retention);
        outbox = new StateOutbox<>(state, "out", Codec.UTF8).trustingMembers();
        counts = new StateMap<>(state, "ids", RecordCodec.of(Long.class));
        timers = new StateTimers(state, "ids");
    }

    @Override
    protected Reply execute(Request request, Command context) {
        if (request instanceof Place place) {
            return requests.once(place.id(), context, REUSED, () -> place(place.size(), context));
        } else if (request instanceof Several several) {
            several.ids().forEach(id -> requests.onceFor("all", id, context, REUSED, () -> place(0, context)));
        } else if (request instanceof Sent sent) {
            outbox.sent(sent.through(), context);
        } else {
            timers.set("reminder", context.clusterNanos() + RETENTION.toNanos());
        }
        return DONE;
    }

    Reply place(int size, Command context) {
        long count = counts.getOrDefault("", 0L) + 1;
        counts.put("", count);
        if (size != 0) {
            outbox.add("x".repeat(size), context);
        }
        return new Reply(count, Map.of());
    }

    @Override
    protected Reply answer(Request request, Query context) {
        return new Reply(0, unsent());
    }

    StateRequests<Request, Reply> ids() {
        return requests;
    }

    SortedMap<Long, String> unsent() {
        return outbox.unsent();
    }

    @Override
    public long nextDeadline() {
        return timers.nextDeadline();
    }

    @Override
    public void expire(Expiry due) {
        timers.expire(due, key -> outbox.add(key, due));
    }
}
