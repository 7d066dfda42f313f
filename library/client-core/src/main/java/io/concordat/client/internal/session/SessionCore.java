package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.Waiting;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Delivery;
import io.concordat.client.internal.link.FlowControl;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.SentBundle;
import io.concordat.client.internal.routing.Router;
import io.concordat.client.internal.session.CommandWindow.PendingCommand;
import io.concordat.client.internal.session.CommandWindow.Submissions;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.WakeUp;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the commands of one session, sends them in bundles, and repeats them until each has its result.
 *
 * <p>{@code ClientSession} is its facade, and documents the methods of the same names. Any thread may call the methods
 * up to {@link #abandon}. The others run on the client's loop.
 */
public final class SessionCore {
    private static final long ACKNOWLEDGE_NANOS = 20_000_000;
    /** An acknowledgement deletes the receipt, which the owner of a session may still want to fetch. */
    private static final long RECEIPT_NANOS = 5_000_000_000L;

    /** Who uses a session. */
    public enum Use {
        /** A caller that has waited for it to open. */
        EXPLICIT,
        /** Callers that submit while it opens, and start another one after SESSION_UNKNOWN. */
        ON_DEMAND,
        /** One command, whose reply is not acknowledged so that its receipt stays available. */
        RECEIPT
    }

    /** @param openBy until when the session tries to open, unless a command waits longer */
    record Terms(long timeToLive, long openBy, SessionReceiver receiver, Use use) {}

    private final ClientContext context;
    private final Router router;
    private final LimitsRefresh refresh;
    private final SessionTable table;
    private final Use use;
    private final EventInbox events;
    private final Waiting waiting;
    private final Submissions submissions = new Submissions();
    private final Delivery delivery;
    private final AtomicLong held = new AtomicLong();
    /**
     * The size of one command that exceeds the known limits, which may have been raised since. It takes no room from
     * other commands while the members are asked.
     */
    private final AtomicLong beyondLimits = new AtomicLong();

    private final CommandWindow window;
    final SessionControl control;
    private final BundlesInFlight inFlight;
    private final SessionPace pace;
    private final TimeoutCause cause;
    private final WakeUp wakeUp;
    private final FlowControl flow;
    /** Stands for this session in the queue of {@link #flow}. */
    private final Runnable turn = this::pump;

    /** The node that has got the last request, and so sends the events. */
    private int lastNode;

    private boolean checksLimits;
    private int failures;
    private @Nullable Long missingSince;

    /** Whether the session must register at a new leader at once, to receive its events. */
    volatile boolean awaitsEvents;
    /** Another client may take the session over, so it outlives this one. */
    private volatile boolean handedOver;

    private volatile Outcome.@Nullable Refused ended;
    /** Null until the session is started. */
    public volatile @Nullable Bytes id;

    SessionCore(ClientContext context, Router router, LimitsRefresh refresh, SessionTable table, Terms terms) {
        this.context = context;
        this.router = router;
        this.refresh = refresh;
        this.table = table;
        this.use = terms.use();
        SessionReceiver receiver = terms.receiver();
        this.awaitsEvents = !receiver.equals(SessionReceiver.NONE);
        this.waiting = receiver.waiting();
        this.events = new EventInbox(receiver.event(), receiver.lost(), context::deliver);
        this.delivery = new Delivery(context.loop, context::deliver, submissions::isEmpty, this::pump);
        this.window = new CommandWindow(context.setup.limits(), held);
        this.flow = context.flow;
        this.pace = new SessionPace(context);
        this.inFlight = new BundlesInFlight(context, window, pace);
        this.wakeUp = new WakeUp(context.loop, context.clock, this::tick);
        this.control = new SessionControl(context, terms.timeToLive(), terms.openBy());
        this.cause = new TimeoutCause(context, control, this::isOverloaded);
    }

    public Bytes id() {
        Bytes known = id;
        if (known == null) {
            throw new IllegalStateException("the session is not open yet");
        }
        return known;
    }

    public Bytes nonce() {
        handedOver = true;
        return control.nonce;
    }

    public Duration timeToLive() {
        return Duration.ofNanos(control.timeToLive);
    }

    public boolean usable() {
        return ended == null && !control.state().isClosing();
    }

    int share() {
        return pace.share();
    }

    public CompletableFuture<Outcome> submit(Bytes command, Duration timeout) {
        return submitIn(null, command, timeout);
    }

    /** The renewal of a lease overtakes the commands that wait here, because the lease would not outlast a backlog. */
    public CompletableFuture<Outcome> submitRenewal(Bytes command, Duration timeout) {
        PendingCommand pending = new PendingCommand(command, context.now(), Durations.nanos(timeout), null);
        pending.renewal = true;
        return admit(pending);
    }

    CompletableFuture<Outcome> submitIn(@Nullable Sequence sequence, Bytes command, Duration timeout) {
        return admit(new PendingCommand(command, context.now(), Durations.nanos(timeout), sequence));
    }

    private CompletableFuture<Outcome> admit(PendingCommand pending) {
        Bytes command = pending.bytes;
        int size = command.length() + CommandWindow.OVERHEAD;
        Limits limits = context.setup.limits();
        boolean fits = CommandWindow.fits(command, limits);
        if (!fits && !refresh.mayChangeLimits()) {
            return CompletableFuture.completedFuture(CommandWindow.tooLong(command, limits));
        }
        if (control.state().isClosing()) {
            return refused(ErrorCode.SESSION_UNKNOWN, "the session was closed");
        }
        boolean beyond = !fits && beyondLimits.compareAndSet(0, size);
        if (!fits && !beyond && size > limits.pendingBytes()) {
            return CompletableFuture.completedFuture(CommandWindow.tooLong(command, limits));
        }
        boolean boundedByCaller = pending.sequence != null || pending.renewal;
        if (held.addAndGet(size) > limits.pendingBytes() + beyondLimits.get() && !beyond && !boundedByCaller) {
            held.addAndGet(-size);
            return refused(
                    ErrorCode.BUSY,
                    "this session has too many bytes waiting; see limits.pending-bytes, or use submitAll");
        }
        if (beyond) {
            Futures.whenDone(pending, () -> beyondLimits.set(0));
        }
        // The loop of an ended session may have stopped its timers, so a blocked callback would hold this for ever.
        if (submissions.push(pending) && (!delivery.isUnderWay() || ended != null)) {
            if (delivery.sendsHere()) {
                // The caller may hold locks of its own. No task of the loop runs a user's code, so none needs them.
                context.loop.executeHereWhenIdle(this::pump);
            } else {
                context.loop.execute(this::pump);
            }
        }
        return pending;
    }

    /** As above, but ends after {@code inOutage} already if no quorum accepts connections. */
    public CompletableFuture<Outcome> submit(Bytes command, Duration timeout, Duration inOutage) {
        long began = context.now();
        CompletableFuture<Outcome> outcome = submit(command, timeout);
        if (inOutage.compareTo(timeout) < 0 && outcome instanceof PendingCommand pending) {
            Loop.Timer timer = context.loop.schedule(Durations.nanos(inOutage), () -> {
                if (ended == null && context.errors.noQuorumSince(began)) {
                    pending.deadline = context.now();
                    expire(pending.deadline);
                    pump();
                }
            });
            Futures.whenDone(outcome, timer::cancel);
        }
        return outcome;
    }

    public CompletableFuture<Void> close(Duration timeout) {
        control.askToClose();
        long deadline = context.deadline(timeout);
        context.loop.execute(() -> {
            control.closeBy(deadline);
            if (ended != null) {
                context.deliver(() -> control.closed.complete(null));
            } else {
                pump();
            }
        });
        return control.closed.copy();
    }

    /** A session whose caller has stopped waiting would renew itself for ever, so it is closed. */
    public <T> CompletableFuture<T> whenOpen(T result) {
        CompletableFuture<T> open = control.opened.thenApply(nothing -> result);
        CompletableFuture<?> unused = open.whenComplete((taken, failure) -> {
            if (taken == null) {
                abandon();
            }
        });
        return open;
    }

    /** Unlike {@link #whenOpen}, this leaves the session to its other callers after a failure. */
    public <T> CompletableFuture<T> awaitOpen(T result, Duration timeout) {
        CompletableFuture<T> open = control.opened.thenApplyAsync(nothing -> result, context::deliver);
        // The session tries a little longer, so that the timer below names the reason.
        long until = context.deadline(timeout) + context.setup.timeouts().attempt();
        context.loop.execute(() -> control.keepOpeningUntil(until));
        Loop.Timer timer = context.loop.schedule(Durations.nanos(timeout), () -> {
            Outcome.Refused why = cause.refusal(ErrorCode.NO_QUORUM, "no answer in time");
            context.deliver(() ->
                    open.completeExceptionally(new ClientException(ErrorCode.valueOf(why.code()), why.message())));
        });
        Futures.whenDone(open, timer::cancel);
        return open;
    }

    /** The session may not have identified itself since a change of the leader or of a connection. Any thread. */
    void beginAwaitingEvents() {
        context.loop.execute(router.rollCall::watch);
        if (!awaitsEvents) {
            awaitsEvents = true;
            context.loop.execute(() -> {
                identify();
                pump();
            });
        }
    }

    /** No caller has this session. One that was taken over stays in the group for its other clients. */
    public void abandon() {
        context.loop.execute(() -> {
            if (!leave(giveUpAt())) {
                end(new Outcome.Refused(ErrorCode.SESSION_UNKNOWN.name(), "the client has abandoned the session"));
            }
        });
    }

    private static CompletableFuture<Outcome> refused(ErrorCode code, String message) {
        return CompletableFuture.completedFuture(new Outcome.Refused(code.name(), message));
    }

    // The rest runs on the client's loop.

    /** The client closes. Returns whether this session ends with it. */
    public boolean leave(long deadline) {
        if (!control.state().isClosing() && (handedOver || control.resumes)) {
            return false;
        }
        control.closeIsOptional |= control.askToClose();
        control.closeBy(deadline);
        pump();
        return true;
    }

    public boolean hasEnded() {
        return ended != null;
    }

    /** Whether all results have been passed to the executor for callbacks. */
    public boolean hasDelivered() {
        return delivery.isHandedOver();
    }

    private void enqueue(PendingCommand command) {
        window.enqueue(command);
        control.keepOpeningUntil(command.deadline);
    }

    /** Whether the answer may contain something that this session does not have yet. */
    public boolean expects(Answer answer) {
        return !(answer instanceof Answer.SessionEvents more)
                || events.misses(more.first() + more.events().size() - 1);
    }

    /** Returns the session's id. {@code resumes}: another client may have opened this session before. */
    Bytes start(Bytes nonce, boolean resumes) {
        Bytes chosen = Bundle.sessionId(context.setup.clientKey(), nonce);
        id = chosen;
        control.start(context.identity(chosen), nonce, resumes);
        return chosen;
    }

    /** Sends all that may be sent now. */
    public void pump() {
        Outcome.Refused end = ended;
        // CLOSE must not overtake a command that was submitted before it.
        if (!delivery.isUnderWay() || end != null || control.state().isClosing()) {
            submissions.drain(this::enqueue);
        }
        if (end != null) {
            delivery.deliver(window.abandon(end));
            return;
        }
        if (control.state() == SessionState.CLOSING_NEW && window.isEmpty()) {
            end(new Outcome.Refused(ErrorCode.SESSION_UNKNOWN.name(), "the session was closed"));
            return;
        }
        inFlight.settle();
        if (pace.mayRetry()) {
            sendWhatIsDue();
        }
        if (window.cannotRepeat()) {
            // Later numbers need its result, which only the same command can fetch.
            end(new Outcome.Refused(
                    ErrorCode.SESSION_UNKNOWN.name(),
                    "a command that was sent no longer fits a bundle; limits.bundle-bytes is now "
                            + context.setup.limits().bundleBytes()));
            return;
        }
        if (!checksLimits && window.waitsForHigherLimit()) {
            checkLimits();
        }
        delivery.deliver(window.takeSkipped());
        rearm();
        assert brokenInvariant() == null
                : "a session in the state " + control.state() + " breaks: " + brokenInvariant();
    }

    private @Nullable String brokenInvariant() {
        return ended == null ? control.brokenInvariant(!inFlight.isEmpty()) : null;
    }

    /** The cluster may have raised the limit since this client has last heard from it. */
    private void checkLimits() {
        checksLimits = true;
        Futures.whenDone(refresh.run(), () -> {
            checksLimits = false;
            window.use(context.setup.limits());
            delivery.deliver(window.refuseTooLong());
            pump();
        });
    }

    private void pump(boolean all) {
        if (all) {
            submissions.drain(this::enqueue);
        }
        pump();
    }

    private void sendWhatIsDue() {
        boolean commands = control.state().isRegistered() && window.hasUnsent() && inFlight.room() > 0;
        Bundle due = control.due(window, use == Use.RECEIPT ? 0 : window.acknowledged(), events.acknowledged());
        if (!commands && due == null) {
            return;
        }
        GroupConnection leader = router.toGroup();
        if (leader == null) {
            return;
        }
        if (due != null) {
            boolean optional = due.kind() == Bundle.Kind.CLOSE && control.closeIsOptional;
            leader.send(
                    optional ? Messages.optionalClose(context.setup.group(), due) : inFlight.frame(due, giveUpAt()));
            control.sent(leader, due.kind());
            lastNode = leader.node();
        }
        for (int room = inFlight.room(); commands && room > 0 && flow.admits(turn); room = inFlight.room()) {
            delivery.deliver(window.shed(context.now(), room, pace.lastingNanos(), pace.share(), cause::overload));
            CommandWindow.Sending next = inFlight.next(room);
            if (next == null) {
                break;
            }
            Bundle bundle = next.unanswered() != null ? next.unanswered() : sign(next);
            lastNode = leader.node();
            if (inFlight.send(leader, bundle, next.deadline())) {
                control.keepAliveNow();
                context.loop.execute(this::pump);
            }
        }
    }

    private Bundle sign(CommandWindow.Sending next) {
        control.acknowledged();
        return Bundle.commands(
                context.identity(id()),
                next.first(),
                next.commands(),
                window.acknowledged(),
                events.acknowledged(),
                context::sign);
    }

    private long giveUpAt() {
        return context.now() + context.setup.timeouts().attempt();
    }

    /** One voter lets this session have so many commands in flight. */
    public void offered(int member, int share) {
        pace.offered(member, share);
    }

    public void answered(GroupConnection from, Answer answer) {
        boolean receipts = use != Use.ON_DEMAND && router.routing().givesReceipts();
        control.received(storedBytes(answer), receipts ? RECEIPT_NANOS : ACKNOWLEDGE_NANOS);
        try {
            if (answer instanceof Answer.Results results) {
                answered(from, results);
            } else if (answer instanceof Answer.Control reply) {
                answered(from, reply);
            } else if (answer instanceof Answer.SessionEvents more
                    && !events.accept(more.first(), more.events())
                    && router.routing().onlyLeaderAnswers()) {
                // Earlier events are missing. The node sends them again after the session reconnects.
                from.drop(ErrorCode.CONNECTION_LOST.name(), "events are missing");
            }
        } catch (MalformedException e) {
            from.drop(ErrorCode.MALFORMED.name(), String.valueOf(e.getMessage()));
        }
        pump();
    }

    /** About what the group stores until the answer is acknowledged. */
    private static long storedBytes(Answer answer) {
        long bytes = 0;
        if (answer instanceof Answer.Results results) {
            for (Outcome outcome : results.outcomes()) {
                bytes += CommandWindow.OVERHEAD
                        + (outcome instanceof Outcome.Reply reply
                                ? reply.bytes().length()
                                : 0);
            }
        } else if (answer instanceof Answer.SessionEvents more) {
            for (Bytes event : more.events()) {
                bytes += Answer.MIN_EVENT_COST + event.length();
            }
        }
        return bytes;
    }

    private void answered(GroupConnection from, Answer.Results results) throws MalformedException {
        if (results.failure().none()) {
            boolean newest = inFlight.awaits(from, results.first());
            inFlight.timeAnswer(from, results.first(), results.outcomes());
            window.servedAt(Math.max(context.now(), inFlight.turnAt()));
            List<PendingCommand> decided = window.resolve(results.first(), results.outcomes());
            inFlight.resolved(from, results.first());
            missingSince = null;
            succeeded(from, newest);
            if (window.isEmpty()) {
                delivery.deliverLast(decided);
            } else {
                delivery.deliver(decided);
            }
            return;
        }
        SentBundle sent = inFlight.refused(from, results.first());
        if (sent == null) {
            return;
        }
        ErrorCode code = results.failure().error();
        if (code == ErrorCode.BUSY) {
            pace.waited(sent.sentAt());
        }
        if (router.routing().provesNothingHappened(results.failure())) {
            window.nothingHappened(sent.first(), inFlight.certainCount(sent));
        }
        // An overloaded node names a pause. It may have taken another copy, which it would not recognize.
        if (code == ErrorCode.GAP
                || (code == ErrorCode.BUSY && results.failure().retryAfterMillis() == 0)) {
            window.signAnew(sent.first());
        }
        failed(from, results.failure(), code);
        if (code == ErrorCode.GAP && sent.first() <= window.acknowledged() + 1) {
            answeredCommandsAreMissing();
        }
    }

    /**
     * The group lacks commands that it has answered, so its directories were replaced by older copies. They cannot be
     * sent again. A late answer to an earlier bundle looks the same, but does not repeat for long.
     */
    private void answeredCommandsAreMissing() {
        if (missingSince == null) {
            missingSince = context.now();
        } else if (context.now() - missingSince > context.setup.timeouts().attempt()) {
            end(new Outcome.Refused(
                    ErrorCode.SESSION_UNKNOWN.name(),
                    "the cluster has lost commands of this session that it had already answered, so it must have been"
                            + " started from an older copy of its data"));
        }
    }

    private void answered(GroupConnection from, Answer.Control reply) {
        boolean opens = reply.kind() == Bundle.Kind.OPEN.ordinal();
        if (reply.failure().none()) {
            succeeded(from, control.asked(from));
            if (opens) {
                events.startAfter(reply.number());
                control.granted(reply.timeToLive());
            }
            if (control.succeeded(reply.kind(), reply.number())) {
                end(new Outcome.Refused(ErrorCode.SESSION_UNKNOWN.name(), "the session was closed"));
            }
        } else if (control.failed(from, reply.kind())) {
            if (reply.failure().error() == ErrorCode.SESSION_STALE) {
                table.openAnother(this, reply.number());
                return;
            }
            if (opens
                    && reply.failure().error() == ErrorCode.MALFORMED
                    && !control.resumes
                    && control.nonce.u64(0) > 0) {
                // The nonce names an index that the log has not reached: the cluster runs on an older copy.
                table.openAnotherFromTheStart(this);
                return;
            }
            failed(from, reply.failure(), reply.failure().error());
        } else if (router.routing().onlyLeaderAnswers() && reply.failure().error() == ErrorCode.NOT_LEADER) {
            unsubscribed(from, reply.failure());
        } else if (reply.failure().error() == ErrorCode.SESSION_UNKNOWN
                && control.state().isRegistered()
                && inFlight.isEmpty()) {
            // An administrator has ended the session. A bundle in flight gets an answer of its own, which says more.
            failed(from, reply.failure(), ErrorCode.SESSION_UNKNOWN);
        }
    }

    /** The node no longer leads, so events come from another one. A KEEP_ALIVE registers this session there. */
    private void unsubscribed(GroupConnection from, Answer.Failure failure) {
        router.finder.notLeader(from.node(), failure.leader(), context.now());
        if (awaitsEvents) {
            control.keepAliveNow();
        }
    }

    /** {@code newest}: whether this answers the newest request. */
    private void succeeded(GroupConnection from, boolean newest) {
        failures = 0;
        cause.succeeded();
        pace.succeeded();
        if (router.routing().showsWhoServes(newest)) {
            router.finder.leads(from.node());
        }
        flow.succeeded();
    }

    private void failed(GroupConnection from, Answer.Failure failure, ErrorCode code) {
        failures++;
        if (failure.isFinal()) {
            end(new Outcome.Refused(code.name(), failure.text()));
        } else if (failure.isBusy()) {
            cause.refused(failure);
            pace.busy(failures, failure.retryAfterMillis());
        } else if (code == ErrorCode.GAP) {
            pace.gap(failures);
        } else {
            pace.leaderLost();
            router.finder.notLeader(from.node(), failure.leader(), context.now());
        }
    }

    /** Under PBFT. What the voter has got over an earlier connection counts as lost. */
    public void voterConnected(GroupConnection voter) {
        inFlight.voterConnected(voter);
        connectionLost(voter);
    }

    public void connectionLost(GroupConnection connection) {
        inFlight.connectionLost(connection);
        control.connectionLost(connection);
        identify();
        pump();
    }

    public boolean awaitsAnswer() {
        return !inFlight.isEmpty() || (pace.mayRetry() && (window.hasUnsent() || control.awaitsAnswer()));
    }

    public boolean awaitsEvent() {
        return waiting.waits();
    }

    /** The next {@link #pump} sends to {@code leader} what waits at other nodes. Those may still answer. */
    public void follow(int leader) {
        inFlight.follow(leader);
        control.follow(leader);
        if (lastNode != leader) {
            identify();
        }
    }

    /**
     * Nodes send events and late results over the connection that the session has used last in their epoch. One that
     * awaits neither waits for its next command, or all idle sessions would load the group together.
     */
    public void identify() {
        if (awaitsEvents) {
            control.keepAliveNow();
        } else if (!router.routing().onlyLeaderAnswers()) {
            control.keepAliveWithCommands();
        }
    }

    /** The next {@link #pump} sends again all that is in flight. It may have been executed in the old epoch. */
    public void epochBegan() {
        inFlight.epochBegan();
        control.nothingUnderWay();
        identify();
        useLimits();
    }

    public void useLimits() {
        Limits limits = context.setup.limits();
        control.limitLife(limits.sessionLifeNanos());
        window.use(limits);
    }

    private void tick() {
        long now = context.now();
        inFlight.expire(now);
        control.tick(now);
        if (window.earliestDeadline() <= now) {
            expire(now);
        }
        ErrorCode late = control.late(now);
        if (late == null) {
            pump();
        } else if (control.state().isClosing()) {
            end(new Outcome.Refused(ErrorCode.NO_QUORUM.name(), context.errors.explain("the session was closed")));
        } else if (use == Use.ON_DEMAND) {
            // All its commands have expired. One that is submitted just now continues in a new session.
            end(new Outcome.Refused(ErrorCode.SESSION_UNKNOWN.name(), "the session was not opened in time"));
        } else {
            end(cause.refusal(late, "no answer in time"));
        }
    }

    private void expire(long now) {
        submissions.drain(this::enqueue);
        if (inFlight.isEmpty()) {
            window.goBack();
        }
        Outcome.Refused refused = flow.isWaiting(turn)
                ? new Outcome.Refused(
                        ErrorCode.BUSY.name(),
                        "this client has too many bytes in flight; wait for earlier commands to complete")
                : cause.refusal(ErrorCode.NO_QUORUM, "no leader accepted the command in time");
        delivery.deliver(window.expire(now, refused, cause.unknown()));
    }

    /** Whether the group works, and requests wait for other work. */
    private boolean isOverloaded() {
        boolean answers = pace.isServed() && !inFlight.isEmpty() && !router.rollCall.isSilent();
        return answers || pace.awaitsTurn() || inFlight.awaitsTurn() || router.rollCall.findsBacklog();
    }

    private void rearm() {
        long next = Math.min(window.earliestDeadline(), control.nextMoment());
        next = Math.min(next, inFlight.nextMoment());
        if (!pace.mayRetry() && (window.hasUnsent() || inFlight.mustGoBack() || control.waiting())) {
            next = Math.min(next, pace.retryAt());
        }
        if (next != Long.MAX_VALUE) {
            wakeUp.by(next);
        }
    }

    /** Ends the session and decides all its commands. */
    public void end(Outcome.Refused why) {
        if (ended != null) {
            return;
        }
        ended = why;
        inFlight.abandon();
        wakeUp.cancel();
        flow.remove(turn);
        table.remove(this);
        submissions.drain(this::enqueue);
        delivery.deliver(window.abandon(why));
        if (control.end(why)) {
            events.lost(why.code());
        }
    }
}
