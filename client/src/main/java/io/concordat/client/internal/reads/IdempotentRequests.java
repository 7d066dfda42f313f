package io.concordat.client.internal.reads;

import io.concordat.change.internal.CommandLimits;
import io.concordat.change.internal.RemovedGroup;
import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.link.Backoff;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.client.internal.routing.Router;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.Frame;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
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

    private final ClientContext context;
    private final Router router;
    private final NodeConnections connections;
    private final Backoff backoff;
    private final SortedMap<Long, Call> calls = new TreeMap<>();
    private long lastId;
    private int reserved;
    private int copies;
    /** By {@link Call#node}, so that a silent node holds up no other. May be too full until the next {@link #pump}. */
    private final Map<Integer, ReadWindow> windows = new TreeMap<>();

    private final WakeUp wakeUp;

    private static final class Call {
        final Request request;
        final CompletableFuture<Answer> future;
        final int node;
        Frame frame;

        @Nullable
        GroupConnection asked;

        long giveUpAt;
        long pausedUntil = Long.MIN_VALUE;
        int refusals;

        /** The last answer, if it has asked for a later retry. */
        Answer.@Nullable Failure busy;

        Call(Request request, Frame frame, CompletableFuture<Answer> future) {
            this.request = request;
            this.future = future;
            this.node = request.node;
            this.frame = frame;
        }
    }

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
        this.wakeUp = new WakeUp(context.loop, context.clock, this::tick);
    }

    /** {@code result} fails only with {@link ClientException}. */
    public void ask(Request request, CompletableFuture<Answer> result) {
        ask(request, result, !request.own);
    }

    /** For a read that has passed {@code limits.pending-reads} with an earlier attempt. */
    void askAgain(Request request, CompletableFuture<Answer> result) {
        ask(request, result, false);
    }

    private void ask(Request request, CompletableFuture<Answer> result, boolean limited) {
        long id = nextId();
        Call call = new Call(request, request.question.frame(id), result);
        if (context.isRemoved()) {
            fail(call, RemovedGroup.CODE, RemovedGroup.message(context.groupName));
        } else if (context.isClosed()) {
            fail(call, ErrorCode.NO_QUORUM, "the client is closed");
        } else if (isTooLong(call)) {
            failTooLong(call);
        } else if (limited && isFull()) {
            fail(call, ErrorCode.BUSY, unanswered() + " requests are unanswered; see limits.pending-reads");
        } else {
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
        return calls.size() + reserved - copies;
    }

    /** A read that is asked of two nodes counts once. */
    void countCopies(int change) {
        copies += change;
    }

    /** Counts a read that is tried in another way first. It keeps its place, because it may still come here. */
    void reserve() {
        reserved++;
    }

    void release() {
        reserved--;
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
        for (Map.Entry<Long, Call> each : List.copyOf(new TreeMap<>(calls).entrySet())) {
            Call call = each.getValue();
            if (call.node == 0) {
                call.frame = call.request.question.frame(each.getKey());
                call.asked = null;
                call.pausedUntil = Long.MIN_VALUE;
                if (isTooLong(call)) {
                    calls.remove(each.getKey());
                    failTooLong(call);
                }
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
            if (call.asked != null && isRead(call)) {
                window(call).sent(call.frame);
            }
        }
        for (Call call : List.copyOf(calls.values())) {
            if (call.asked == null && call.pausedUntil <= context.now()) {
                send(call);
            }
        }
    }

    private static boolean isRead(Call call) {
        return call.frame.kind() == Frame.Kind.QUERY || (call.frame.kind() == Frame.Kind.BUNDLE && !call.request.own);
    }

    private ReadWindow window(Call call) {
        return windows.computeIfAbsent(call.node, node -> new ReadWindow(ORDERED_AT_ONCE, context.setup.limits()));
    }

    private void remove(long id) {
        Call call = calls.remove(id);
        if (call != null && call.asked != null && isRead(call) && window(call).ended(call.frame)) {
            router.pumpLater();
        }
    }

    private void send(Call call) {
        if (context.now() < call.pausedUntil) {
            wakeUp.by(call.pausedUntil);
            return;
        }
        if (isRead(call) && !window(call).admits()) {
            return;
        }
        GroupConnection to = call.node == 0 ? router.toGroup() : connections.to(call.node);
        if (to != null) {
            if (isRead(call)) {
                window(call).sent(call.frame);
            }
            call.asked = to;
            call.giveUpAt = context.now()
                    + context.setup.timeouts().attempt() * CommandLimits.timeoutFactor(call.frame.length());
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
        if (failure != null && !(call.request.own && call.node != 0)) {
            if (!failure.none() && retry(call, from, failure)) {
                return;
            }
            if (call.node == 0 && call.asked == from) {
                router.finder.leads(from.node());
                router.rollCall.answered();
            }
        }
        remove(id);
        if (call.request.own && isRead(call)) {
            call.future.complete(answer); // a further task would wake the loop's thread for each read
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

    public void lost(int node, GroupConnection connection, ErrorCode code, String message) {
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
                call.asked = null;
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
        } else if (noEffect && call.node == 0 && context.errors.busy()) {
            code = ErrorCode.BUSY;
            why = "the connection was refused";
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
