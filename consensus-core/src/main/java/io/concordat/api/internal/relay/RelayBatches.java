package io.concordat.api.internal.relay;

import io.concordat.api.internal.CheckedCodec;
import io.concordat.api.internal.FailedAfterProgress;
import io.concordat.api.internal.OutboxName;
import io.concordat.api.internal.OutboxPage;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/** Hands messages to a relay's receiver in batches, and acknowledges those it took. Confined to the relay's thread. */
public final class RelayBatches<M> {
    private final String group;
    private final OutboxName name;
    private final int most;
    private final Target<M> receiver;
    private final RelayAcknowledgements acknowledgements;
    private final List<Message<M>> batch = new ArrayList<>();
    private Bytes history = Bytes.EMPTY;
    private String origin;
    private Duration waited = Duration.ZERO;

    /** The program's receiver. Naming its public type here would put all files of the relays into one cycle. */
    public interface Target<M> {
        void send(String origin, SortedMap<Long, M> messages) throws Exception;
    }

    private record Message<M>(long number, M value, int bytes) {}

    public RelayBatches(
            String group, OutboxName name, int most, Target<M> receiver, RelayAcknowledgements acknowledgements) {
        this.group = group;
        this.name = name;
        this.origin = name.origin(group, history);
        this.most = most;
        this.receiver = receiver;
        this.acknowledgements = acknowledgements;
    }

    void deliver(OutboxPage page, CheckedCodec<M> codec) throws InterruptedException, ExecutionException {
        if (!page.messages().isEmpty() && !page.history().equals(history)) {
            history = page.history();
            origin = name.origin(group, history);
        }
        try {
            for (ByteReader in = new ByteReader(page.messages()); in.remaining() > 0; ) {
                acknowledgements.advance();
                long number = in.u64();
                // A receiver that kept a slice would keep the whole page.
                Bytes stored = in.sized(in.remaining()).compact();
                add(number, decode(number, stored, codec), stored.length());
            }
        } catch (MalformedException e) {
            throw new ExecutionException("a page of " + name + " is damaged", e);
        }
        flush();
    }

    private M decode(long number, Bytes stored, CheckedCodec<M> codec) throws InterruptedException, ExecutionException {
        try {
            return Objects.requireNonNull(codec.decodeStored(stored), "it returned null");
        } catch (MalformedException | RuntimeException | AssertionError e) {
            flush();
            throw new ExecutionException(
                    "the relay's codec cannot read message " + number + " of " + name + ", so later messages wait. All"
                            + " earlier ones were delivered. Give the relay a codec that reads it, or run `concordat"
                            + " outbox discard` with --through " + number,
                    e);
        }
    }

    void add(long number, M message, int bytes) throws InterruptedException, ExecutionException {
        batch.add(new Message<>(number, message, bytes));
        if (batch.size() == most) {
            flush();
        }
    }

    /** How long the last call of the receiver has taken, however it ended. */
    public Duration waited() {
        return waited;
    }

    void flush() throws InterruptedException, ExecutionException {
        if (batch.isEmpty()) {
            return;
        }
        SortedMap<Long, M> messages = new TreeMap<>();
        batch.forEach(each -> messages.put(each.number, each.value));
        long began = System.nanoTime();
        try {
            receiver.send(origin, messages);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            String why =
                    "the outbox's receiver has failed at message " + batch.get(0).number + ", so later messages wait";
            throw acknowledgements.delivered() > 0 ? new FailedAfterProgress(why, e) : new ExecutionException(why, e);
        } finally {
            waited = Duration.ofNanos(System.nanoTime() - began);
        }
        // A receiver that was interrupted may have given up without an exception.
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        batch.forEach(each -> acknowledgements.add(history, each.number, each.bytes));
        batch.clear();
    }
}
