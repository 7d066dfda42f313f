package io.concordat.client.internal.feed;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.NodeOperations;
import io.concordat.client.ClientException;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.Backoff;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.client.internal.link.RequestFailures;
import io.concordat.client.internal.reads.IdempotentRequests;
import io.concordat.error.ErrorCode;
import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.feed.internal.FeedPosition;
import io.concordat.feed.internal.FeedQuestion;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks one voter for pages of changes during one epoch, one question at a time, with pauses after failures. Confined to
 * the client's loop.
 */
final class FeedSource {
    private static final long FIRST_PAUSE_NANOS = 20_000_000;
    private static final long LONGEST_PAUSE_NANOS = 1_000_000_000;

    final int node;
    private final ClientCore client;
    private final ClientContext context;
    private final long epoch;
    private final long afterIndex;
    private final Runnable changed;
    private final Backoff backoff;

    private @Nullable CompletableFuture<Answer> open;
    private long askedAt;
    private long pausedUntil;
    private int failures;
    /** Until the node has answered, it is asked for its status. A lost question for changes is noticed far later. */
    private boolean reachable;
    /** Whether its last page has ended before the listener's first index. Then its status is asked for next. */
    private boolean executedTooLittle;

    private boolean lacksFirstIndex;
    private boolean serves;
    private @Nullable ClientException refusal;
    /** Small after a failure: the pages of many listeners may have overfilled the connection. */
    private int pageBytes = FeedPiece.BYTES;

    /** {@code afterIndex}: as the listener has passed it. {@code changed} runs after each answer and each failure. */
    FeedSource(int node, ClientCore client, long epoch, long afterIndex, Runnable changed) {
        this.node = node;
        this.client = client;
        this.context = client.context;
        this.epoch = epoch;
        this.afterIndex = afterIndex;
        this.changed = changed;
        this.backoff = new Backoff(FIRST_PAUSE_NANOS, context.random);
        this.pausedUntil = context.now();
        this.askedAt = pausedUntil - FeedQuestion.LONGEST_WAIT.toNanos();
    }

    /** When the next question may be asked; {@link Long#MAX_VALUE} while one is open. */
    long freeAt() {
        return open == null ? pausedUntil : Long.MAX_VALUE;
    }

    long askedAt() {
        return askedAt;
    }

    /** Whether its last question was answered with a page. */
    boolean serves() {
        return serves;
    }

    /** Whether the voter was ready, and its log still ended before the index after which the listener has begun. */
    boolean lacksFirstIndex() {
        return lacksFirstIndex;
    }

    /** Null unless its last question was refused for a reason that waiting does not remove. */
    @Nullable
    ClientException refusal() {
        return refusal;
    }

    void ask(FeedPosition from, Consumer<FeedPage> received) {
        int group = context.setup.group();
        if (!reachable || executedTooLittle) {
            // This index is never reached, so the node does not hash its state.
            send(id -> Messages.status(group, id, Long.MAX_VALUE, 0), 0, answer -> {
                StatusReply status = ((Answer.StatusAnswer) answer).status();
                reachable = true;
                checkLog(status);
            });
            return;
        }
        askedAt = context.now();
        FeedQuestion question = new FeedQuestion(from, pageBytes);
        send(
                id -> Messages.operation(group, id, NodeOperations.CHANGES, question.encode()),
                FeedQuestion.LONGEST_WAIT.toNanos(),
                answer -> answered((Answer.AdminAnswer) answer, from, received));
    }

    private void send(IdempotentRequests.FrameFactory question, long waitNanos, Consumer<Answer> then) {
        long deadline = context.now() + waitNanos + context.setup.timeouts().attempt();
        CompletableFuture<Answer> asked = client.ask(new IdempotentRequests.Request(node, deadline, question, true));
        open = asked;
        CompletableFuture<Answer> unused = asked.whenComplete((answer, failure) -> {
            if (asked.isCancelled()) {
                return;
            }
            open = null;
            if (failure == null) {
                then.accept(answer);
            } else {
                reachable = false;
                failed(RequestFailures.of(failure));
            }
            changed.run();
        });
    }

    /**
     * Only a status after an unsuccessful wait counts, because the first one may be older than the listener's index. A
     * member that is not ready may have lost its log, or may not have received it yet.
     */
    private void checkLog(StatusReply status) {
        lacksFirstIndex = executedTooLittle
                && status.getConditionsCount() == 0
                && Math.max(status.getLastIndex(), status.getCommitIndex()) < afterIndex;
        executedTooLittle = false;
    }

    private void answered(Answer.AdminAnswer answer, FeedPosition from, Consumer<FeedPage> received) {
        if (client.followsEpochs() && (answer.epoch() != epoch || client.epoch() != epoch)) {
            // In another epoch the voters, their keys, the protocol and this client's rights may all differ.
            failed(new ClientException(ErrorCode.NOT_READY, "it is in epoch " + answer.epoch()));
            return;
        }
        if (!answer.failure().none()) {
            failed(new ClientException(
                    answer.failure().error(), answer.failure().text()));
            return;
        }
        FeedPage page;
        try {
            page = ByteReader.all(answer.payload(), FeedPage::decode);
        } catch (MalformedException e) {
            failed(new ClientException(ErrorCode.MALFORMED, String.valueOf(e.getMessage())));
            return;
        }
        serves = true;
        refusal = null;
        failures = 0;
        executedTooLittle = page.executed() < afterIndex;
        lacksFirstIndex &= executedTooLittle;
        pageBytes = page.more() ? nextPageBytes() : pageBytes;
        if (isAboutEarlierChanges(page, from)) {
            // Only a liar sends this. It would be asked again at once, and could fill the client's link.
            pausedUntil = context.now() + LONGEST_PAUSE_NANOS;
        } else if (page.pieces().isEmpty() && page.dropped() == 0) {
            // A busy group has many batches without changes, and a liar could answer at once for ever.
            pausedUntil = askedAt + FIRST_PAUSE_NANOS / 4;
        }
        received.accept(page);
    }

    /** What the link carries in one attempt. A page that outlasts its question would be sent in vain. */
    private int nextPageBytes() {
        double growth = (double) context.setup.timeouts().attempt() / Math.max(1, context.now() - askedAt);
        return (int) Math.max(FeedPiece.BYTES, Math.min(FeedPage.MOST_BYTES, Math.min(4, growth) * pageBytes));
    }

    private static boolean isAboutEarlierChanges(FeedPage page, FeedPosition from) {
        return (page.dropped() != 0 && page.dropped() < from.index())
                || page.pieces().stream().anyMatch(piece -> piece.position().isBefore(from));
    }

    private void failed(ClientException why) {
        serves = false;
        refusal = RequestFailures.isFinal(why) ? why : null;
        pageBytes = FeedPiece.BYTES;
        pausedUntil = context.now() + backoff.delay(++failures, LONGEST_PAUSE_NANOS);
    }

    /** A late answer is ignored. */
    void stop() {
        if (open != null) {
            open.cancel(false);
        }
    }
}
