package io.concordat.client.internal.reads;

import io.concordat.change.internal.RemovedGroup;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.link.Backoff;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.LateAnswers;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.NodeConnection;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.client.internal.link.TransferTime;
import io.concordat.client.internal.reads.ReadWindow.Place;
import io.concordat.client.internal.routing.RollCall;
import io.concordat.client.internal.routing.Router;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.Frame;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Requests that may be repeated: queries, status, and administrators' requests, which are idempotent. Confined to the
 * client's loop.
 */
public final class IdempotentRequests {
    /**
     * So many reads may be on their way into a PBFT log. Thousands that are all sent again after each timeout would
     * keep slow members from answering any, until they replace their primary.
     */
    public static final int ORDERED_AT_ONCE = 128;

    private static final String HELD_TOO_LONG =
            "the read has waited too long behind other reads of this client; read less at once, or raise the timeout";

    private final ClientContext context;
    private final Router router;
    private final NodeConnections connections;
    private final Backoff backoff;
    /** The oldest first. */
    private final Map<Long, Call> calls = new LinkedHashMap<>();

    private long lastId;
    private int copies;
    /** How long the last read has taken since it was sent. */
    private long answerNanos;

    private final LateAnswers late;

    public final ReadHandover handover;

    final ExpectedAnswers expected;
    /** By {@link Call#node}, so that a silent node holds up no other. May be too full until the next {@link #pump}. */
    private final Map<Integer, ReadWindow> windows = new TreeMap<>();

    private final Function<Integer, ReadWindow> newWindow;
    private final WakeUp wakeUp;

    private static final class Call {
        final long id;
        final Request request;
        final CompletableFuture<Answer> future;
        final int node;
        final long beganAt;

        /** Until that has failed, {@link #frame} is its frame. An ordered read costs a signature. */
        @Nullable
        FirstAttempt first;

        Frame frame;

        @Nullable
        GroupConnection asked;

        /** What it has taken in the present window. */
        @Nullable
        Place place;

        boolean inFirstAttempt;
        boolean heldBack;
        long sentAt;
        long giveUpAt;
        long pausedUntil = Long.MIN_VALUE;
        int refusals;

        /** The last answer, if it has asked for a later retry. */
        Answer.@Nullable Failure busy;

        Call(long id, Request request, @Nullable FirstAttempt first, CompletableFuture<Answer> future, long now) {
            this.id = id;
            this.request = request;
            this.future = future;
            this.node = request.node;
            this.beganAt = now;
            this.first = first;
            this.frame = (first == null ? request.question : first.question).frame(id);
        }

        boolean isUnderWay() {
            return asked != null || inFirstAttempt;
        }

        long timeout() {
            return request.deadline - beganAt;
        }

        Place neededPlace() {
            return new Place(frame.length(), frame.kind() == Frame.Kind.BUNDLE);
        }
    }

    /**
     * A cheaper way to read, which is tried when the read has its turn. It ends with {@link #firstAttemptEnded}.
     *
     * @param begin takes the id of the read, and returns false if this way is closed now
     */
    record FirstAttempt(FrameFactory question, LongPredicate begin) {}

    /**
     * @param node 0 for the leader
     * @param own whether the client asks for itself. Such a request takes the first answer of a given node, completes
     *     on the loop, and is not limited, so that callbacks and reads of users cannot hold up a change of epoch
     */
    public record Request(int node, long deadline, FrameFactory question, boolean own) {}

    /** Creates the frame of a request with this id, again in each epoch. */
    public interface FrameFactory {
        Frame frame(long id);
    }

    public IdempotentRequests(ClientContext context, Router router, NodeConnections connections) {
        this.context = context;
        this.router = router;
        this.connections = connections;
        this.backoff = new Backoff(context.setup.timeouts().firstBackoff(), context.random);
        this.expected = new ExpectedAnswers(context);
        this.newWindow = node -> new ReadWindow(expected, ORDERED_AT_ONCE, connectionBytes(node));
        this.handover = new ReadHandover(context, connections);
        this.late = new LateAnswers(context);
        this.wakeUp = new WakeUp(context.loop, context.clock, this::tick);
    }

    /** {@code result} fails only with {@link ClientException}. */
    public void ask(Request request, CompletableFuture<Answer> result) {
        ask(request, null, result, !request.own);
    }

    void ask(Request request, FirstAttempt first, CompletableFuture<Answer> result) {
        ask(request, first, result, true);
    }

    /** For a read that has passed {@code limits.pending-reads} with an earlier attempt. */
    void askAgain(Request request, CompletableFuture<Answer> result) {
        ask(request, null, result, false);
    }

    private void ask(Request request, @Nullable FirstAttempt first, CompletableFuture<Answer> result, boolean limited) {
        long id = nextId();
        Call call = new Call(id, request, first, result, context.now());
        if (context.isRemoved()) {
            fail(call, RemovedGroup.CODE, RemovedGroup.message(context.groupName));
        } else if (context.isClosed()) {
            fail(call, ErrorCode.NO_QUORUM, "the client is closed");
        } else if (isTooLong(call)) {
            failTooLong(call);
        } else if (limited && isFull()) {
            fail(call, ErrorCode.BUSY, unanswered() + " requests are unanswered; see limits.pending-reads");
        } else {
            if (isRead(call) && !hasReads()) {
                expected.idle();
            }
            calls.put(id, call);
            Futures.whenDone(result, () -> {
                if (result.isCancelled()) {
                    context.loop.execute(() -> remove(id));
                }
            });
            send(call);
            wakeUp.by(request.deadline);
        }
    }

    long nextId() {
        return ++lastId;
    }

    boolean isFull() {
        return unanswered() >= context.setup.limits().pendingReads();
    }

    private int unanswered() {
        return calls.size() - copies;
    }

    /** A read that is asked of two nodes counts once. */
    void countCopies(int change) {
        copies += change;
    }

    /** {@code agreed}: the result, or null if the read needs another attempt. */
    void firstAttemptEnded(long id, @Nullable Answer agreed) {
        Call call = calls.get(id);
        if (call == null || context.isClosed()) {
            return;
        }
        call.inFirstAttempt = false;
        if (agreed != null) {
            complete(call, agreed);
        } else if (!queueIfOverfull(call)) {
            release(call);
            skipFirstAttempt(call);
        }
    }

    private void skipFirstAttempt(Call call) {
        call.first = null;
        if (renewFrame(call)) {
            send(call);
        }
    }

    /** Returns false if the call has failed. */
    private boolean renewFrame(Call call) {
        call.frame = call.request.question.frame(call.id);
        if (isTooLong(call)) {
            remove(call.id);
            failTooLong(call);
            return false;
        }
        return true;
    }

    /** The node would close the connection, which other calls use too. */
    private boolean isTooLong(Call call) {
        return call.frame.length() > context.setup.limits().clientFrameBytes();
    }

    private void failTooLong(Call call) {
        fail(
                call,
                ErrorCode.MALFORMED,
                "a request of " + call.frame.length() + " bytes is too long; a node takes "
                        + context.setup.limits().clientFrameBytes());
    }

    /** The next {@link #pump} sends again what the group has to answer, in the form that its protocol needs. */
    public void epochBegan() {
        for (Call call : List.copyOf(calls.values())) {
            if (call.node == 0 && call.first == null) {
                call.asked = null;
                call.pausedUntil = Long.MIN_VALUE;
                renewFrame(call);
            }
        }
    }

    public boolean awaitsAnswer() {
        long now = context.now();
        return calls.values().stream().anyMatch(call -> call.node == 0 && call.pausedUntil <= now);
    }

    /**
     * The next {@link #pump} sends to {@code leader} what waits at other nodes. An administrator's request waits for
     * its attempt to end, because it may be the very transfer that has made this leader.
     */
    public void follow(int leader) {
        for (Call call : calls.values()) {
            boolean elsewhere = call.node == 0 && call.asked != null && call.asked.node() != leader;
            if (elsewhere && call.frame.kind() != Frame.Kind.ADMIN) {
                call.asked = null;
            }
        }
    }

    public void pump() {
        windows.clear();
        for (Call call : calls.values()) {
            call.place = null;
            if (call.isUnderWay()) {
                takePlace(call);
            }
        }
        if (!calls.isEmpty()) {
            connections.together(this::sendWaiting);
        }
    }

    private void sendWaiting() {
        for (Call call : List.copyOf(calls.values())) {
            if (!call.isUnderWay()) {
                send(call);
            }
        }
    }

    private boolean hasReads() {
        for (Call call : calls.values()) {
            if (isRead(call)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isRead(Call call) {
        return call.frame.kind() == Frame.Kind.QUERY || (call.frame.kind() == Frame.Kind.BUNDLE && !call.request.own);
    }

    /** The link to one named node says nothing about the others. */
    private static boolean isPaceable(Call call) {
        return call.node == 0 && isRead(call);
    }

    private ReadWindow window(int node) {
        return windows.computeIfAbsent(node, newWindow);
    }

    /** The renewal of a lock waits behind the answers in flight, so a slow connection counts as a smaller one. */
    private long connectionBytes(int node) {
        boolean slow = answerNanos > RollCall.SILENCE_NANOS;
        long most = context.setup.limits().connectionOutboundBytes() / (slow ? 4 : 1);
        return node == 0 ? Math.min(most, (long) (2 * late.mostBytes())) : most;
    }

    /** How much longer than usual an answer may take, behind those that are expected before it. */
    long transferNanos(int node) {
        return context.transfers.beforeCopy(window(node).answerBytes() + expected.bytes());
    }

    private void takePlace(Call call) {
        if (isRead(call)) {
            call.place = call.neededPlace();
            window(call.node).take(call.place);
        }
    }

    private void release(Call call) {
        if (call.place != null && window(call.node).release(call.place)) {
            router.pumpLater();
        }
        call.place = null;
    }

    /** A read that has failed only because it was sent too early waits for its turn again, without a pause. */
    private boolean queueIfOverfull(Call call) {
        if (call.place == null || !window(call.node).isOverfull()) {
            return false;
        }
        call.asked = null;
        call.heldBack = !window(call.node).admits(call.neededPlace());
        release(call);
        return true;
    }

    private void remove(long id) {
        Call call = calls.remove(id);
        if (call != null) {
            release(call);
        }
    }

    private void send(Call call) {
        long now = context.now();
        if (isPaceable(call) && now < late.turnAt()) {
            call.heldBack = true;
            wakeUp.by(late.turnAt());
            return;
        }
        if (isRead(call) && !window(call.node).admits(call.neededPlace())) {
            call.heldBack = true;
            return;
        }
        if (call.heldBack
                && call.request.deadline - now < Math.min(2 * answerNanos, now - call.beganAt)
                && isOverloadedFor(call)) {
            // Under a lasting overload, every read would leave just before its deadline, and be answered for nobody.
            remove(call.id);
            timedOut(call);
            return;
        }
        call.heldBack = false;
        call.sentAt = now;
        if (now < call.pausedUntil) {
            takePlace(call); // a later read would be refused as well
            wakeUp.by(call.pausedUntil);
        } else if (call.first == null) {
            transmit(call);
        } else if (call.first.begin.test(call.id)) {
            call.inFirstAttempt = true;
            takePlace(call);
        } else {
            skipFirstAttempt(call);
        }
    }

    private void transmit(Call call) {
        GroupConnection to = call.node == 0 ? router.toGroup() : connections.to(call.node);
        if (to != null) {
            call.asked = to;
            call.giveUpAt = call.sentAt
                    + context.setup.timeouts().attempt() * CommandLimits.timeoutFactor(call.frame.length())
                    + transferNanos(call.node);
            takePlace(call);
            to.send(call.frame);
            if (call.node == 0) {
                wakeUp.by(call.giveUpAt);
            }
        }
    }

    /** A learner can end only the requests that were meant for it. */
    public void answeredByLearner(GroupConnection from, Answer.QueryAnswer answer) {
        Call call = calls.get(answer.id());
        if (call != null && call.node == from.node()) {
            answered(from, answer.id(), answer);
        }
    }

    public void answered(GroupConnection from, long id, Answer answer) {
        Call call = calls.get(id);
        if (call == null || (call.node != 0 && call.node != from.node()) || !fits(answer, call.frame.kind())) {
            return;
        }
        Answer.Failure failure = failureOf(answer);
        if (failure != null && failure.isBusy() && call.asked == from && queueIfOverfull(call)) {
            return;
        }
        if (failure != null && !(call.request.own && call.node != 0)) {
            if (!failure.none() && retry(call, from, failure)) {
                return;
            }
            if (call.node == 0 && call.asked == from) {
                router.finder.leads(from.node());
                router.rollCall.answered();
            }
        }
        if (answer instanceof Answer.QueryAnswer read && read.failure().none()) {
            expected.add(read.bytes().length());
        }
        complete(call, answer);
    }

    private void complete(Call call, Answer answer) {
        if (call.place != null && answer.refusal() == null) {
            answerNanos = context.now() - call.sentAt;
            context.flow.succeeded();
            if (isPaceable(call) && answer instanceof Answer.QueryAnswer read) {
                late.arrived(read.bytes().length(), call.sentAt, call.timeout());
            }
        }
        remove(call.id);
        if (call.request.own && isRead(call)) {
            call.future.complete(answer); // a further task would wake the loop's thread for each read
        } else if (isRead(call)) {
            handover.deliver(
                    call.future,
                    () -> call.future.complete(answer),
                    !window(call.node).isEmpty());
        } else {
            finish(call, () -> call.future.complete(answer));
        }
    }

    /** Some kinds of answers need no confirmation. One Byzantine member must not end other requests with them. */
    private static boolean fits(Answer answer, Frame.Kind request) {
        return switch (request) {
            case STATUS -> answer instanceof Answer.StatusAnswer;
            case ADMIN -> answer instanceof Answer.AdminAnswer;
            case PROOF -> answer instanceof Answer.ProofAnswer;
            default -> answer instanceof Answer.QueryAnswer;
        };
    }

    /** Null for answers that do not depend on the leader. */
    private static Answer.@Nullable Failure failureOf(Answer answer) {
        if (answer instanceof Answer.QueryAnswer query) {
            return query.failure();
        }
        return answer instanceof Answer.AdminAnswer admin ? admin.failure() : null;
    }

    /** Whether another node or a later attempt may succeed. If so, the retry is scheduled. */
    private boolean retry(Call call, GroupConnection from, Answer.Failure failure) {
        ErrorCode code = failure.error();
        if (!code.retryable() && code != ErrorCode.STORAGE_FAILED) {
            return false;
        }
        call.busy = failure.isBusy() ? failure : null;
        if (call.asked == from && failure.isBusy()) {
            // The node leads but is busy. Another node would redirect the client back to it.
            call.asked = null;
            release(call);
            int counted = context.flow.busy(call.refusals + 1);
            if (counted != Integer.MAX_VALUE) {
                call.refusals = counted;
            }
            long pause = backoff.busy(
                    counted,
                    failure.retryAfterMillis(),
                    context.setup.timeouts().busyBackoff());
            call.pausedUntil = context.now() + pause;
            wakeUp.by(call.pausedUntil);
        } else if (call.asked == from) {
            call.asked = null;
            if (call.node == 0) {
                router.finder.notLeader(from.node(), failure.leader(), context.now());
                router.pumpLater();
            } else {
                call.pausedUntil = context.now()
                        + backoff.delay(
                                ++call.refusals, context.setup.timeouts().longestBackoff());
                wakeUp.by(call.pausedUntil);
            }
        }
        return true;
    }

    public void lost(int node, NodeConnection connection, ErrorCode code, String message) {
        for (Iterator<Call> all = calls.values().iterator(); all.hasNext(); ) {
            Call call = all.next();
            if (call.node == node) {
                all.remove();
                fail(call, code, message);
            } else if (call.asked == connection) {
                call.asked = null;
            }
        }
    }

    private void tick() {
        long now = context.now();
        for (Iterator<Call> all = calls.values().iterator(); all.hasNext(); ) {
            Call call = all.next();
            GroupConnection asked = call.asked;
            if (call.request.deadline <= now) {
                all.remove();
                timedOut(call);
            } else if (call.node == 0 && asked != null && call.giveUpAt <= now) {
                if (asked.inTransit() && router.sendsTo(asked)) {
                    call.giveUpAt = now + context.setup.timeouts().attempt();
                } else {
                    call.asked = null;
                }
            }
        }
        pump();
        for (Call call : calls.values()) {
            boolean paused = call.asked == null && call.pausedUntil > now;
            boolean attempted = call.node == 0 && call.asked != null && call.giveUpAt > now;
            long attempt = paused ? call.pausedUntil : attempted ? call.giveUpAt : Long.MAX_VALUE;
            wakeUp.by(Math.min(call.request.deadline, attempt));
        }
    }

    private void timedOut(Call call) {
        if (call.heldBack) {
            expected.keep();
        }
        GroupConnection asked = call.asked;
        Answer.Failure busy = call.busy;
        ErrorCode code = ErrorCode.NO_QUORUM;
        String why = call.node == 0
                ? "no leader accepted the request in time"
                : "node " + call.node + " did not accept the request in time";
        // An administrator's request that is in flight may still have its effect.
        boolean noEffect = asked == null || call.frame.kind() == Frame.Kind.QUERY;
        if (noEffect && busy != null) {
            code = ErrorCode.BUSY;
            why = busy.text();
        } else if (call.heldBack && isOverloadedFor(call)) {
            code = ErrorCode.BUSY;
            why = HELD_TOO_LONG;
        } else if (noEffect && call.node == 0 && context.errors.busy()) {
            code = ErrorCode.BUSY;
            why = "the connection was refused";
        } else if (call.inFirstAttempt || (asked != null && asked.inTransit())) {
            missed(call);
            code = ErrorCode.TIMEOUT;
            why = "the answer has not arrived in time; on a slow link, read less at once, or raise the timeout";
        } else if (asked != null) {
            code = ErrorCode.TIMEOUT;
            why = asked.node() == GroupConnection.ALL_MEMBERS
                    ? "too few members answered in time"
                    : "node " + asked.node() + " did not answer in time";
        }
        if (call.request.own && call.node != 0) {
            // The caller lists the nodes itself.
            fail(call, ErrorCode.TIMEOUT, "no answer in time");
        } else {
            fail(call, code, context.errors.explain(why));
        }
    }

    private boolean isOverloadedFor(Call call) {
        return !router.rollCall.isSilent() || router.rollCall.findsBacklog() || late.explainsWaitSince(call.beganAt);
    }

    /**
     * The answer is still on the link, and the next reads are probably of the same kind. But large commands also count
     * as in transit, even during an outage.
     */
    private void missed(Call call) {
        if (isPaceable(call) && context.flow.inFlight() < TransferTime.LEAST_MEASURED_BYTES) {
            late.missed(call.sentAt, call.timeout());
            late.startAgain(call.timeout());
            if (expected.bytes() < TransferTime.LEAST_MEASURED_BYTES) {
                expected.assume(LateAnswers.FIRST_BYTES);
            }
            expected.keep();
            answerNanos = context.now() - call.sentAt;
        }
    }

    /** Fails all requests. */
    public void close(ErrorCode code, String why) {
        List<Call> left = List.copyOf(calls.values());
        calls.clear();
        left.forEach(call -> fail(call, code, why));
        wakeUp.cancel();
    }

    private void fail(Call call, ErrorCode code, String message) {
        finish(call, () -> call.future.completeExceptionally(new ClientException(code, message)));
    }

    private void finish(Call call, Runnable completion) {
        if (call.request.own) {
            context.loop.execute(completion);
        } else {
            context.deliver(call.future, completion);
        }
    }
}
