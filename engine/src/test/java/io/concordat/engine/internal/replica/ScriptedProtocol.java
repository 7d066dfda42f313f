package io.concordat.engine.internal.replica;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Message;
import io.concordat.protocol.PromiseRules;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.transport.Transport.Lane;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;

/**
 * Follows the script of a test and records its events. Effects queued with {@link #next} leave at the next
 * event that is not a tick.
 */
public final class ScriptedProtocol implements Protocol {
    private final ProtocolStart start;
    private final List<Event> events = Collections.synchronizedList(new ArrayList<>());
    private final List<Long> ticks = Collections.synchronizedList(new ArrayList<>());
    private final Queue<List<Effect>> script = new ConcurrentLinkedQueue<>();
    private volatile BiConsumer<Event, Effects> behaviour = (event, out) -> {};
    private volatile Protocol.Status status;
    private volatile long proposable;
    private volatile boolean silentToOperators;
    private volatile long idleNanos;
    private volatile long longestTickNanos;
    private volatile long unreadNanos;

    ScriptedProtocol(ProtocolStart start, String recovery) {
        this.start = start;
        status(recovery.isEmpty() ? Role.FOLLOWER : Role.RECOVERY, 0, 0, recovery);
    }

    public ProtocolStart start() {
        return start;
    }

    void next(Effect... effects) {
        script.add(List.of(effects));
    }

    public void behave(BiConsumer<Event, Effects> how) {
        behaviour = how;
    }

    final void status(Role role, long term, int leader, String recovery) {
        status = new Protocol.Status(role, term, leader, 1, 1, Hash.ZERO, 1, recovery, !recovery.isEmpty());
    }

    /** From now on the script alone answers administrators' requests. */
    void silentToOperators() {
        silentToOperators = true;
    }

    void proposable(long nanos) {
        proposable = nanos;
    }

    /** From now on its state is the number 1, and it needs a tick only every {@code nanos}. */
    public void quiescent(long nanos) {
        idleNanos = nanos;
    }

    void longestTick(long nanos) {
        longestTickNanos = nanos;
    }

    @Override
    public long longestTickNanos() {
        return longestTickNanos;
    }

    @Override
    public void readsLate(long nanos) {
        unreadNanos = nanos;
    }

    long unreadNanos() {
        return unreadNanos;
    }

    @Override
    public long idleNanos() {
        return idleNanos;
    }

    @Override
    public List<Long> quiescentState() {
        return List.of(1L);
    }

    List<Event> events() {
        synchronized (events) {
            return List.copyOf(events);
        }
    }

    public <T extends Event> List<T> events(Class<T> kind) {
        return events().stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public List<Long> ticks() {
        synchronized (ticks) {
            return List.copyOf(ticks);
        }
    }

    @Override
    public void step(long now, Event event, Effects out) {
        if (event instanceof Event.Tick) {
            ticks.add(now);
            return;
        }
        if (event instanceof Event.WallClock) {
            return;
        }
        events.add(event);
        behaviour.accept(event, out);
        if (event instanceof Event.AdminRequested asked && !silentToOperators) {
            out.add(new Effect.AdminDone(
                    asked.requestId(), new AdminRequest.Outcome.Refused(ErrorCode.TRANSFER_FAILED, "scripted")));
        }
        List<Effect> scripted = script.poll();
        if (scripted != null) {
            scripted.forEach(out::add);
        }
    }

    @Override
    public Protocol.Status status() {
        return status;
    }

    @Override
    public long proposableTime(long now) {
        return proposable;
    }

    /** A message with a name. */
    record Note(int kind, String text, Lane lane, boolean signed) implements Message {
        static Note plain(String text) {
            return new Note(1, text, Lane.CONTROL, false);
        }

        static Note signed(String text) {
            return new Note(2, text, Lane.CONTROL, true);
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public long index() {
            return 1;
        }

        @Override
        public Bytes body() {
            return Bytes.utf8(text);
        }
    }

    static final class Factory implements ProtocolFactory {
        private final List<ScriptedProtocol> started = new ArrayList<>();
        private final String recovery;
        private final ReplyRule replies;

        /** {@code recovery} is what the protocols find out when they start; empty for nothing. */
        Factory(String recovery) {
            this(recovery, ReplyRule.LEADER);
        }

        Factory(String recovery, ReplyRule replies) {
            this.recovery = recovery;
            this.replies = replies;
        }

        @Override
        public ReplyRule replies() {
            return replies;
        }

        ScriptedProtocol group(int which) {
            return started.get(which);
        }

        @Override
        public String name() {
            return "scripted";
        }

        @Override
        public Protocol start(ProtocolStart start) {
            ScriptedProtocol protocol = new ScriptedProtocol(start, recovery);
            started.add(protocol);
            return protocol;
        }

        @Override
        public Message.Codec codec() {
            return input -> new Note(input.kind(), input.body().toUtf8(), Lane.CONTROL, input.kind() == 2);
        }

        @Override
        public PromiseRules promises() {
            return (sender, message, image) -> null;
        }
    }
}
