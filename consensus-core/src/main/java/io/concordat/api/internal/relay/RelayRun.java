package io.concordat.api.internal.relay;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.api.StateOutbox;
import io.concordat.api.internal.CheckedCodec;
import io.concordat.api.internal.OutboxName;
import io.concordat.api.internal.OutboxPage;
import io.concordat.api.internal.OutboxPage.Rest;
import io.concordat.api.internal.OutboxRequest;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Reads a {@link StateOutbox} ahead of its acknowledgements during one run of the leader's task, until an exception
 * ends it. Confined to the task's thread.
 */
public final class RelayRun<M> {
    private static final RelayPages PAGES = new RelayPages(Runtime.getRuntime().maxMemory() / 32);

    /** A confirmation is no change of the group, so the relay asks again while messages wait. The pauses double. */
    private static final long FIRST_PAUSE_MILLIS = 1;

    private static final long LONGEST_PAUSE_MILLIS = 50;
    /** Under a steady load some messages always wait, although the voters keep up. */
    private static final long LONGEST_BUSY_PAUSE_MILLIS = 8;

    public final RelayAcknowledgements acknowledgements = new RelayAcknowledgements(this::acknowledge);

    private final Group group;
    private final OutboxName name;
    private final NewestChange newest;
    private final SentCommands<M> earlier;
    private boolean byEngine;

    public RelayRun(Group group, OutboxName name, NewestChange newest, SentCommands<M> earlier) {
        this.group = group;
        this.name = name;
        this.newest = newest;
        this.earlier = earlier;
    }

    private CompletableFuture<?> acknowledge(Bytes history, long through) {
        if (!byEngine) {
            return earlier.acknowledge(group, through);
        }
        return group.queryStale(new OutboxRequest.Seal(name, history, through).encode(), 0)
                .thenCompose(command -> group.submit(command.orThrow()))
                .thenApply(this::accepted);
    }

    private Bytes accepted(Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused && refused.code().equals(ErrorCode.WRONG_IDENTITY.name())) {
            throw new IllegalStateException(
                    "the delivered messages stay in " + name + ", because this member's client key needs some right in"
                            + " the group " + group.name() + ": grant it one with `concordat client grant`",
                    new OutcomeException(refused));
        }
        return outcome.orThrow();
    }

    public void readAhead(RelayBatches<M> batches, CheckedCodec<M> codec)
            throws InterruptedException, ExecutionException, MalformedException {
        int pageBytes = RelayPages.SMALLEST;
        long pause = FIRST_PAUSE_MILLIS;
        while (true) {
            long seen = newest.index();
            acknowledgements.advance();
            OutboxPage page;
            pageBytes = PAGES.begin(pageBytes);
            try {
                page = read(seen, pageBytes);
                batches.deliver(page, codec);
            } finally {
                PAGES.end();
            }
            if (page.rest() == Rest.MORE) {
                pageBytes *= 2;
            } else if (page.rest() == Rest.UNCONFIRMED) {
                pause = page.messages().isEmpty() ? pause : Math.min(pause, LONGEST_BUSY_PAUSE_MILLIS);
                Thread.sleep(pause);
                pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS);
            } else {
                pause = FIRST_PAUSE_MILLIS;
                newest.awaitAfter(seen, acknowledgements.nanosUntilDue());
            }
        }
    }

    private OutboxPage read(long seen, int bytes) throws InterruptedException, ExecutionException, MalformedException {
        var read = new OutboxRequest.ReadAhead(name, acknowledgements.delivered(), acknowledgements.executed(), bytes);
        // The position covers the change that woke the relay, and its executed acknowledgements.
        OutboxPage page = OutboxPage.decode(group.queryStale(read.encode(), Math.max(seen, group.position()))
                .get()
                .orThrow());
        if (!page.refusal().isEmpty()) {
            throw new IllegalStateException(page.refusal());
        } else if (!page.byEngine() && earlier.sent() == null) {
            throw new IllegalStateException(SentCommands.lacking(name));
        }
        byEngine = page.byEngine();
        return page;
    }
}
