package io.concordat.api.internal.relay;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.api.internal.CheckedCodec;
import io.concordat.api.internal.MessageQueue;
import io.concordat.api.internal.OutboxName;
import io.concordat.api.internal.OutboxPage;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Reads and acknowledges one party's messages as an ordinary client. A client gets only the oldest messages, so each
 * page is removed before the next one is read. Confined to the relay's thread.
 *
 * <p>An {@link ExecutionException} is worth another try. An {@link IllegalStateException} means that the relay is set
 * up wrongly.
 */
public final class PartyRun<M> {
    final OutboxName name;

    private final Group group;
    private final CheckedCodec<M> codec;
    private final SentCommands<M> earlier;
    /** Whether the cluster is known to have reached engine revision 11. */
    private boolean byEngine;

    private long sentThrough;

    public PartyRun(Group group, OutboxName name, CheckedCodec<M> codec, SentCommands<M> earlier) {
        this.group = group;
        this.name = name;
        this.codec = codec;
        this.earlier = earlier;
    }

    /**
     * Acknowledges nothing, to find out whether this key may acknowledge. Otherwise the receiver would get another
     * party's messages again and again. Each retry begins here, so this also detects a right that was lost.
     */
    void checkKey() throws InterruptedException, ExecutionException {
        try {
            if (!byEngine && pageOfEngine() == null && earlier.unsent() == null) {
                throw new ExecutionException(SentCommands.lacking(name), null);
            }
            acknowledge(Bytes.EMPTY, 0).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IllegalStateException declined) {
                throw declined;
            } else if (e.getCause() instanceof OutcomeException cause
                    && cause.outcome() instanceof Outcome.Refused refused
                    && refused.code().equals(ErrorCode.WRONG_IDENTITY.name())) {
                throw new IllegalStateException(
                        "the relay of " + name + " needs a key of that party, which may read the whole group and write"
                                + " something in it, but got " + cause.getMessage(),
                        cause);
            }
            throw e;
        }
    }

    private CompletableFuture<?> acknowledge(Bytes history, long through) {
        return byEngine
                ? group.submit(new OutboxRequest.Acknowledge(name, history, through, Bytes.EMPTY).encode())
                        .thenApply(Outcome::orThrow)
                : earlier.acknowledge(group, through);
    }

    /** Delivers the oldest messages and removes them. Returns false if there were none. */
    boolean relayPage(RelayBatches.Target<M> receiver) throws InterruptedException, ExecutionException {
        try (var acknowledgements = new RelayAcknowledgements(this::acknowledge)) {
            var batches =
                    new RelayBatches<>(group.name(), name, MessageQueue.PAGE_MESSAGES, receiver, acknowledgements);
            if (byEngine) {
                OutboxPage page = pageOfEngine();
                if (page != null) {
                    batches.deliver(page, codec);
                }
            } else if (!deliverEarlier(batches)) {
                return byEngine;
            }
            acknowledgements.awaitAll();
            sentThrough = acknowledgements.delivered();
            return sentThrough > 0;
        }
    }

    /** Null if the cluster has not reached revision 11. A member of release 0.15 gives the query to its machine. */
    private @Nullable OutboxPage pageOfEngine() throws InterruptedException, ExecutionException {
        Outcome answer = group.query(new OutboxRequest.Read(name).encode()).get();
        if (!byEngine
                && answer instanceof Outcome.Refused refused
                && refused.code().equals(ErrorCode.INTERNAL.name())) {
            return null;
        }
        try {
            Bytes bytes = answer.orThrow();
            OutboxPage page = OutboxRequest.isMarked(bytes) ? OutboxPage.decode(bytes) : null;
            if (page != null && !page.refusal().isEmpty()) {
                // The version that creates the outboxes may be about to be activated.
                throw new ExecutionException(page.refusal(), null);
            }
            byEngine |= page != null && page.byEngine();
            return byEngine ? page : null;
        } catch (MalformedException | OutcomeException e) {
            throw new ExecutionException(e);
        }
    }

    /** The machine's answer names no origin. So it counts only if the cluster was still on revision 10 afterwards. */
    private boolean deliverEarlier(RelayBatches<M> batches) throws InterruptedException, ExecutionException {
        var unsent = earlier.unsent();
        SortedMap<Long, M> page = unsent == null ? null : unsent.apply(group).get();
        if (page == null || page.isEmpty() || pageOfEngine() != null) {
            return false;
        } else if (page.firstKey() <= sentThrough) {
            throw new IllegalStateException("message " + page.firstKey() + " is still in " + name + " after its"
                    + " acknowledgement: give untilRevision11 the requests of that party");
        }
        for (Map.Entry<Long, M> each : page.entrySet()) {
            batches.add(each.getKey(), each.getValue(), 0);
        }
        batches.flush();
        return true;
    }
}
