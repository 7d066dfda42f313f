package io.concordat.client.internal.change;

import io.concordat.change.internal.Dismissal;
import io.concordat.client.ClientException;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.reads.IdempotentRequests;
import io.concordat.config.internal.FaultModel;
import io.concordat.error.ErrorCode;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a PBFT primary without its help. It asks the voters to complain about one view after another, until the
 * wanted member is the primary. Only what a quorum reports counts, and each voter is asked by itself, so one that lies
 * or stays silent neither misleads nor delays it. Confined to the client's loop.
 */
public final class PrimaryChange {
    private static final long POLL_NANOS = 25_000_000;

    private final ClientCore client;
    private final ClientContext context;
    private final int wanted;
    private final long deadline;
    private final CompletableFuture<View> result = new CompletableFuture<>();

    private final Set<Integer> asking = new TreeSet<>();
    private final Map<Integer, View> reported = new TreeMap<>();
    private final Set<Integer> ready = new TreeSet<>();
    private final Map<Integer, Answer.Failure> refusals = new TreeMap<>();

    /** The view that is to end, and the voters that have agreed to complain about it. */
    private @Nullable View dismissed;

    private final Set<Integer> complaining = new TreeSet<>();
    private int viewsDismissed;
    private String obstacle = "no quorum of the voters reports the same primary";
    private boolean over;

    /** {@code primary} is 0 while the view has not begun. */
    public record View(long epoch, long number, int primary) {}

    private PrimaryChange(ClientCore client, int wanted, long deadline) {
        this.client = client;
        this.context = client.context;
        this.wanted = wanted;
        this.deadline = deadline;
    }

    /** {@code wanted}: the next primary, or 0 for any other than the present one. Any thread. */
    public static CompletableFuture<View> run(ClientCore client, int wanted, long deadline) {
        PrimaryChange change = new PrimaryChange(client, wanted, deadline);
        client.services.add(change::close, change.result);
        client.context.loop.execute(change::poll);
        return change.result;
    }

    private CompletableFuture<Void> close() {
        return CompletableFuture.runAsync(
                () -> fail(dismissed == null ? ErrorCode.NO_QUORUM : ErrorCode.TIMEOUT, "the client was closed"),
                context.loop);
    }

    private List<Integer> voters() {
        return context.setup.nodes();
    }

    private void poll() {
        if (over || result.isCancelled()) {
            return;
        }
        if (!context.setup.replies().everyMember()) {
            fail(ErrorCode.USAGE, "the cluster no longer runs PBFT");
        } else if (context.now() >= deadline) {
            giveUp();
        } else {
            voters().stream().filter(node -> !asking.contains(node)).forEach(this::ask);
            context.loop.schedule(POLL_NANOS, this::poll);
        }
    }

    private void giveUp() {
        if (dismissed != null) {
            fail(ErrorCode.TIMEOUT, context.errors.explain(obstacle));
        } else if (agreed() == null) {
            fail(ErrorCode.NO_QUORUM, context.errors.explain(obstacle));
        } else {
            fail(ErrorCode.TRANSFER_FAILED, obstacle);
        }
    }

    private void ask(int node) {
        int group = context.setup.group();
        View target = dismissed;
        if (target != null && target.equals(reported.get(node)) && complaining.add(node)) {
            Dismissal dismissal = new Dismissal(target.epoch(), target.number());
            send(node, id -> Messages.operation(group, id, Dismissal.OPERATION, dismissal.encode()), answer -> {
                Answer.Failure failure = ((Answer.AdminAnswer) answer).failure();
                if (!failure.none() && failure.error() != ErrorCode.NOT_READY) {
                    refused(node, failure);
                }
            });
        } else {
            // This index is never reached, so the node does not hash its state.
            send(
                    node,
                    id -> Messages.status(group, id, Long.MAX_VALUE, 0),
                    answer -> report(node, ((Answer.StatusAnswer) answer).status()));
        }
    }

    private void send(int node, IdempotentRequests.FrameFactory question, Consumer<Answer> then) {
        asking.add(node);
        long by = Math.min(deadline, context.now() + context.setup.timeouts().attempt());
        CompletableFuture<?> unused = client.ask(new IdempotentRequests.Request(node, by, question, true))
                .whenComplete((answer, failure) -> context.loop.execute(() -> {
                    asking.remove(node);
                    if (failure == null) {
                        then.accept(answer);
                    } else {
                        lost(node, failure);
                    }
                }));
    }

    /** The request may not have arrived, or the voter has restarted and forgotten it. */
    private void lost(int node, Throwable failure) {
        complaining.remove(node);
        ready.remove(node);
        if (failure instanceof ClientException e && e.code() == ErrorCode.WRONG_IDENTITY) {
            String why = String.valueOf(e.getMessage()).replace(e.code() + ": ", "");
            refused(node, new Answer.Failure(e.code().name(), why, 0, true));
        }
    }

    /** Gives up when the f+1 voters that end a view can no longer be found. */
    private void refused(int node, Answer.Failure failure) {
        refusals.put(node, failure);
        int needed = FaultModel.BYZANTINE.oneCorrect(voters().size());
        List<ErrorCode> codes =
                refusals.values().stream().map(Answer.Failure::error).toList();
        if (Collections.frequency(codes, ErrorCode.WRONG_IDENTITY) >= needed) {
            fail(ErrorCode.WRONG_IDENTITY, failure.message());
        } else if (voters().size() - refusals.size() < needed) {
            fail(
                    ErrorCode.TRANSFER_FAILED,
                    "nodes " + refusals.keySet() + " refuse to replace the primary; " + failure.message());
        }
    }

    private void report(int node, StatusReply status) {
        reported.put(node, new View(status.getEpoch(), status.getTerm(), status.getLeader()));
        if (status.getConditionsCount() == 0) {
            ready.add(node);
        } else {
            ready.remove(node);
        }
        View now = agreed();
        if (!over && now != null && !now.equals(dismissed)) {
            begun(now);
        }
    }

    private @Nullable View agreed() {
        List<View> views = voters().stream()
                .filter(reported::containsKey)
                .map(reported::get)
                .toList();
        int quorum = FaultModel.BYZANTINE.quorum(voters().size());
        return views.stream()
                .filter(view -> view.primary() != 0 && Collections.frequency(views, view) >= quorum)
                .findFirst()
                .orElse(null);
    }

    private void begun(View now) {
        View before = dismissed;
        if (wanted == 0 ? before != null && now.primary() != before.primary() : now.primary() == wanted) {
            over = true;
            context.deliver(result, () -> result.complete(now));
        } else if (wanted != 0 && !voters().contains(wanted)) {
            // The client has learnt the epoch of these reports only if the numbers are equal.
            if (now.epoch() <= client.epoch() || !client.followsEpochs()) {
                fail(ErrorCode.NO_SUCH_NODE, "node " + wanted + " is not among the voters " + voters());
            }
        } else if (viewsDismissed >= voters().size()) {
            fail(ErrorCode.TRANSFER_FAILED, "after a turn of every voter, node " + now.primary() + " is the primary");
        } else if (wanted != 0 && before == null && !ready.contains(wanted)) {
            obstacle = "node " + wanted + " does not answer or is not ready";
        } else {
            dismissed = now;
            viewsDismissed++;
            complaining.clear();
            obstacle = "no view has begun after view " + now.number() + " of node " + now.primary() + " in time";
        }
    }

    private void fail(ErrorCode code, String why) {
        if (!over) {
            over = true;
            context.deliver(result, () -> result.completeExceptionally(new ClientException(code, why)));
        }
    }
}
