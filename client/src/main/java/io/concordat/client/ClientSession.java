package io.concordat.client;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.CommandWindow.Delivery;
import io.concordat.client.CommandWindow.PendingCommand;
import io.concordat.client.CommandWindow.Submissions;
import io.concordat.client.FlowControl.InFlight;
import io.concordat.client.FlowControl.SessionBackoff;
import io.concordat.client.FlowControl.WakeUp;
import io.concordat.client.Messages.Answer;
import io.concordat.error.ErrorCode;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the commands of one client, sends them in bundles, and repeats them until each has its result.
 *
 * <p>Thread-safe; nothing here blocks. At most two bundles are in flight. Commands submitted in the meantime form the
 * next bundle, so batches grow with the load. After a failure, all commands without a result are sent again in order.
 */
public final class ClientSession {
    private static final int MAX_IN_FLIGHT = 2;

    private final ClusterClient client;
    private final Listener listener;
    private final EventInbox events;
    private final Submissions submissions = new Submissions();
    private final Delivery delivery;
    private final AtomicLong held = new AtomicLong();
    private final CommandWindow window;
    final SessionControl control;
    private final List<InFlight> inFlight = new ArrayList<>(MAX_IN_FLIGHT);
    /** Timed out, but an answer may still arrive. */
    private final List<InFlight> overdue = new ArrayList<>();

    private final WakeUp wakeUp;
    private final FlowControl flow;
    private long bytesInFlight;
    private boolean goBack;
    private int failures;
    private final SessionBackoff backoff;
    private ErrorCode lastRefusal = ErrorCode.NO_QUORUM;
    private volatile Outcome.@Nullable Refused ended;
    /** Null until the session is started. */
    volatile @Nullable Bytes id;

    ClientSession(ClusterClient client, long timeToLive, long openBy, Listener listener) {
        this.client = client;
        this.listener = listener;
        this.events = new EventInbox(listener, client::deliver);
        this.delivery = new Delivery(client, submissions, this::pump);
        this.window = new CommandWindow(client.setup.limits(), held);
        this.flow = client.flow;
        this.backoff = new SessionBackoff(client);
        this.wakeUp = new WakeUp(client.loop, client.clock, this::tick);
        this.control = new SessionControl(client, timeToLive, openBy);
    }

    /** 16 bytes. Throws {@link IllegalStateException} before the session is open. */
    public Bytes id() {
        Bytes known = id;
        if (known == null) {
            throw new IllegalStateException("the session is not open yet");
        }
        return known;
    }

    /** 16 bytes with which another client of the same key can take over this session. Valid once it is open. */
    public Bytes nonce() {
        return control.nonce;
    }

    /** Whether the session accepts commands. */
    public boolean usable() {
        return ended == null && !control.closing;
    }

    /**
     * Executes {@code command} exactly once, after all commands submitted before it. The future always completes
     * normally: with the reply, with {@link Outcome.Refused} if the command was not and will not be executed, or after
     * {@code timeout} with {@link Outcome.Unknown} if it may have been executed.
     */
    public CompletableFuture<Outcome> submit(Bytes command, Duration timeout) {
        int size = command.length() + CommandWindow.OVERHEAD;
        if (command.length() > client.setup.limits().bundleBytes() - 4) {
            return refused(ErrorCode.MALFORMED, "a command of " + command.length() + " bytes does not fit a bundle");
        }
        if (control.closing) {
            return refused(ErrorCode.SESSION_UNKNOWN, "the session was closed");
        }
        if (held.addAndGet(size) > client.setup.limits().pendingBytes()) {
            held.addAndGet(-size);
            return refused(ErrorCode.BUSY, "this session has too many bytes waiting");
        }
        PendingCommand pending = new PendingCommand(command, client.deadline(timeout));
        if (submissions.push(pending) && !delivery.isHere()) {
            client.loop.execute(this::pump);
        }
        return pending;
    }

    /**
     * Accepts no further commands, waits for results, then ends the session on the cluster. Completes normally after
     * {@code timeout} at the latest. A session that could not be ended expires.
     */
    public CompletableFuture<Void> close(Duration timeout) {
        control.closing = true;
        long deadline = client.deadline(timeout);
        client.loop.execute(() -> {
            control.closeBy(deadline);
            if (ended != null) {
                client.deliver(() -> control.closed.complete(null));
            } else {
                pump();
            }
        });
        return control.closed;
    }

    private static CompletableFuture<Outcome> refused(ErrorCode code, String message) {
        return CompletableFuture.completedFuture(new Outcome.Refused(code.name(), message));
    }

    // Package-private methods run on the client's loop.

    /** Whether the answer may contain something that this session does not have yet. */
    boolean expects(Answer answer) {
        return !(answer instanceof Answer.SessionEvents more)
                || events.misses(more.first() + more.events().size() - 1);
    }

    /** Returns the session's id. {@code resumes}: another client may have opened this session before. */
    Bytes start(Bytes nonce, boolean resumes) {
        Bytes chosen = Bundle.sessionId(client.setup.clientKey(), nonce);
        id = chosen;
        control.start(client.identity(chosen), nonce, resumes);
        return chosen;
    }

    /** Sends all that may be sent now. */
    void pump() {
        Outcome.Refused end = ended;
        // CLOSE must not overtake a command that was submitted before it.
        if (!delivery.isUnderWay() || end != null || control.closing) {
            submissions.drain(window::enqueue);
        }
        if (end != null) {
            delivery.deliver(window.abandon(end));
            return;
        }
        bytesInFlight = flow.answered(bytesInFlight, inFlight);
        if (goBack && inFlight.isEmpty()) {
            goBack = false;
            window.goBack();
        }
        if (backoff.isOver()) {
            sendWhatIsDue();
        }
        rearm();
    }

    private void pump(boolean all) {
        if (all) {
            submissions.drain(window::enqueue);
        }
        pump();
    }

    private void sendWhatIsDue() {
        boolean commands = control.isOpen && !goBack && inFlight.size() < MAX_IN_FLIGHT && window.hasUnsent();
        Bundle due = control.due(window, events.acknowledged());
        if (!commands && due == null) {
            return;
        }
        Connection leader = client.leader();
        if (leader == null) {
            return;
        }
        if (due != null) {
            leader.send(frame(due, giveUpAt()));
            control.sent(leader, due.kind());
        }
        while (commands && inFlight.size() < MAX_IN_FLIGHT && flow.admits(this)) {
            CommandWindow.Sending next = window.nextSending();
            if (next == null) {
                break;
            }
            Bundle bundle = Bundle.commands(
                    client.identity(id()),
                    next.first(),
                    next.commands(),
                    window.acknowledged(),
                    events.acknowledged(),
                    client::sign);
            int bytes = bundle.encoded().length();
            inFlight.add(new InFlight(leader, next.first(), next.commands().size(), bytes, giveUpAt(), false));
            bytesInFlight += bytes;
            flow.sent(bytes);
            leader.sendCommands(frame(bundle, Math.min(next.deadline(), giveUpAt())), id(), next.first());
        }
    }

    private Frame frame(Bundle bundle, long deadline) {
        return Messages.bundle(client.setup.group(), bundle, client.timeoutMillis(deadline));
    }

    private long giveUpAt() {
        return client.now() + client.setup.timeouts().attempt();
    }

    void answered(Connection from, Answer answer) {
        try {
            if (answer instanceof Answer.Results results) {
                answered(from, results);
            } else if (answer instanceof Answer.Control reply) {
                answered(from, reply);
            } else if (answer instanceof Answer.SessionEvents more
                    && !events.accept(more.first(), more.events())
                    && from.node() != QuorumConnection.ALL_MEMBERS) {
                // Earlier events are missing. The node sends them again after the session reconnects.
                from.drop(ErrorCode.CONNECTION_LOST.name(), "events are missing");
            }
        } catch (MalformedException e) {
            from.drop(ErrorCode.MALFORMED.name(), String.valueOf(e.getMessage()));
        }
        pump();
    }

    private void answered(Connection from, Answer.Results results) throws MalformedException {
        if (results.failure().none()) {
            boolean newest =
                    inFlight.stream().anyMatch(sent -> sent.connection() == from && sent.covers(results.first()));
            List<PendingCommand> decided = window.resolve(results.first(), results.outcomes());
            inFlight.removeIf(sent -> window.resolved(sent.first(), sent.count()));
            overdue.removeIf(sent -> window.resolved(sent.first(), sent.count()));
            inFlight.replaceAll(sent ->
                    sent.connection() == from && sent.covers(results.first()) ? sent.restSoon(client.now()) : sent);
            succeeded(from, newest);
            delivery.deliver(decided);
            return;
        }
        for (InFlight sent : inFlight) {
            if (sent.connection() == from && sent.first() == results.first()) {
                inFlight.remove(sent);
                goBack = true;
                ErrorCode code = results.failure().error();
                // Under PBFT every member accepts bundles, so one bundle may be in the log twice. An answer from the
                // second log entry says nothing about the first.
                boolean once = from.node() != QuorumConnection.ALL_MEMBERS;
                if (results.failure().nothingHappened()
                        || (once && results.failure().isFinal())) {
                    window.nothingHappened(sent.first(), certainCount(sent));
                }
                failed(from, results.failure(), code);
                return;
            }
        }
    }

    /** A failure names only the first number. It may answer an earlier, shorter bundle with the same first number. */
    private int certainCount(InFlight sent) {
        return overdue.stream()
                .filter(other -> other.connection() == sent.connection() && other.first() == sent.first())
                .mapToInt(InFlight::count)
                .reduce(sent.count(), Math::min);
    }

    private void answered(Connection from, Answer.Control reply) {
        if (reply.failure().none()) {
            succeeded(from, control.asked(from));
            if (reply.kind() == Bundle.Kind.OPEN.ordinal()) {
                events.startAfter(reply.number());
            }
            if (control.succeeded(reply.kind(), reply.number())) {
                end(new Outcome.Refused(ErrorCode.SESSION_UNKNOWN.name(), "the session was closed"));
            }
        } else if (control.failed(from, reply.kind())) {
            if (reply.failure().error() == ErrorCode.SESSION_STALE) {
                client.openAnother(this, reply.number());
                return;
            }
            failed(from, reply.failure(), reply.failure().error());
        } else if (from.node() != QuorumConnection.ALL_MEMBERS
                && reply.failure().error() == ErrorCode.NOT_LEADER) {
            unsubscribed(from, reply.failure());
        }
    }

    /** The node no longer leads, so events come from another one. A KEEP_ALIVE registers this session there. */
    private void unsubscribed(Connection from, Answer.Failure failure) {
        client.finder.notLeader(from.node(), failure.leader(), client.now());
        if (listener != Listener.NONE) {
            control.keepAliveNow();
        }
    }

    /** {@code newest}: whether this answers the newest request. Late answers do not show who leads now. */
    private void succeeded(Connection from, boolean newest) {
        failures = 0;
        lastRefusal = ErrorCode.NO_QUORUM;
        if (newest || from.node() == QuorumConnection.ALL_MEMBERS) {
            client.finder.leads(from.node());
        }
        flow.succeeded();
    }

    private void failed(Connection from, Answer.Failure failure, ErrorCode code) {
        failures++;
        if (failure.isFinal()) {
            end(new Outcome.Refused(code.name(), failure.message()));
        } else if (failure.isBusy()) {
            lastRefusal = code;
            backoff.busy(failures, failure.retryAfterMillis());
        } else if (code == ErrorCode.GAP) {
            backoff.gap(failures);
        } else {
            client.finder.notLeader(from.node(), failure.leader(), client.now());
        }
    }

    void connectionLost(Connection connection) {
        goBack |= inFlight.removeIf(sent -> sent.connection() == connection);
        overdue.removeIf(sent -> sent.connection() == connection);
        control.connectionLost(connection);
        if (listener != Listener.NONE || client.setup.replies().everyMember()) {
            // Nodes send events and late results over the connection that the session used last. It must use the new
            // one.
            control.keepAliveNow();
        }
        pump();
    }

    private void tick() {
        long now = client.now();
        for (InFlight sent : List.copyOf(inFlight)) {
            if (sent.giveUpAt() <= now) {
                inFlight.remove(sent);
                overdue.add(sent);
                goBack = true;
                if (sent.begun()) {
                    continue;
                }
                client.finder.unreachable(sent.connection().node(), now);
                backoff.unanswered();
            }
        }
        control.tick(now);
        ErrorCode late = control.late(now);
        if (late != null) {
            // A full disk remains the reason while a retry is in flight.
            boolean refused = late == ErrorCode.NO_QUORUM || lastRefusal == ErrorCode.NO_SPACE;
            end(new Outcome.Refused((refused ? lastRefusal : late).name(), "no answer in time"));
            return;
        }
        if (window.earliestDeadline() <= now) {
            expire(now);
        }
        pump();
    }

    private void expire(long now) {
        submissions.drain(window::enqueue);
        if (inFlight.isEmpty()) {
            window.goBack();
        }
        ErrorCode code = flow.isWaiting(this) ? ErrorCode.BUSY : lastRefusal;
        String why = code == ErrorCode.NO_QUORUM ? "no leader accepted the command in time" : code.meaning();
        delivery.deliver(window.expire(now, new Outcome.Refused(code.name(), why)));
    }

    private void rearm() {
        long next = Math.min(window.earliestDeadline(), control.nextMoment());
        for (InFlight sent : inFlight) {
            next = Math.min(next, sent.giveUpAt());
        }
        if (!backoff.isOver() && (window.hasUnsent() || goBack || control.waiting())) {
            next = Math.min(next, backoff.until());
        }
        if (next != Long.MAX_VALUE) {
            wakeUp.by(next);
        }
    }

    /** Ends the session and decides all its commands. */
    void end(Outcome.Refused why) {
        if (ended != null) {
            return;
        }
        ended = why;
        inFlight.clear();
        bytesInFlight = flow.answered(bytesInFlight, inFlight);
        wakeUp.cancel();
        client.remove(this);
        submissions.drain(window::enqueue);
        delivery.deliver(window.abandon(why));
        if (control.end(why)) {
            events.lost(why.code());
        }
    }

    /** Receives a session's events. Called on the callbacks executor, one call at a time, in order. */
    public interface Listener {
        Listener NONE = new Listener() {
            @Override
            public void event(long number, Bytes event) {}

            @Override
            public void lost(String code) {}
        };

        /** Event {@code number} of this session: 1, 2, 3 …, each once. */
        void event(long number, Bytes event);

        /** The session has ended without being closed; {@code code} is the reason. The last call. */
        void lost(String code);
    }

    /**
     * Delivers each event once and in order, even if nodes send it repeatedly. Only events that the listener has
     * processed are acknowledged, so a slow listener is bounded by what the group stores for a session. {@link #accept}
     * runs on the loop.
     */
    static final class EventInbox {
        private final Listener listener;
        private final Executor callbacks;
        private final Deque<Runnable> waiting = new ArrayDeque<>();
        private final TreeMap<Long, Bytes> early = new TreeMap<>();
        private boolean running;
        private long last;
        private volatile long delivered;

        EventInbox(Listener listener, Executor callbacks) {
            this.listener = listener;
            this.callbacks = callbacks;
        }

        long acknowledged() {
            return delivered;
        }

        /**
         * The group has deleted the events up to {@code acknowledged}, because another client of this session received
         * them.
         */
        void startAfter(long acknowledged) {
            if (acknowledged > last) {
                last = acknowledged;
                inOrder(() -> delivered = acknowledged);
                deliverNext();
            }
        }

        /** Whether an event with this number or a lower one is missing. */
        boolean misses(long number) {
            return number > last;
        }

        /** Returns false while earlier events are missing. The given events are delivered after the missing ones. */
        boolean accept(long first, List<Bytes> events) {
            for (int i = 0; i < events.size(); i++) {
                if (misses(first + i)) {
                    early.putIfAbsent(first + i, events.get(i));
                }
            }
            deliverNext();
            return early.isEmpty();
        }

        private void deliverNext() {
            early.headMap(last, true).clear();
            List<Bytes> next = new ArrayList<>();
            for (Bytes event = early.remove(last + 1); event != null; event = early.remove(last + 1)) {
                next.add(event);
                last++;
            }
            long first = last - next.size() + 1;
            if (!next.isEmpty()) {
                inOrder(() -> {
                    for (int i = 0; i < next.size(); i++) {
                        listener.event(first + i, next.get(i));
                        delivered = first + i;
                    }
                });
            }
        }

        void lost(String code) {
            inOrder(() -> listener.lost(code));
        }

        /** Serializes the calls, because the executor may have many threads. */
        private void inOrder(Runnable task) {
            synchronized (waiting) {
                waiting.addLast(task);
                if (running) {
                    return;
                }
                running = true;
            }
            callbacks.execute(this::runWaiting);
        }

        private void runWaiting() {
            while (true) {
                Runnable task;
                synchronized (waiting) {
                    task = waiting.pollFirst();
                    if (task == null) {
                        running = false;
                        return;
                    }
                }
                try {
                    task.run();
                } catch (RuntimeException e) {
                    Thread thread = Thread.currentThread();
                    thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
                }
            }
        }
    }
}
