package io.concordat.api;

import io.concordat.api.internal.FailedAfterProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/** Hands messages to a relay's receiver in batches, and acknowledges those it took. Confined to the relay's thread. */
final class RelayBatches<M> {
    private final int most;
    private final Target<M> receiver;
    private final RelayAcknowledgements acknowledgements;
    private final List<Message<M>> batch = new ArrayList<>();
    private Duration waited = Duration.ZERO;

    /** The program's receiver. Naming its public type here would put all files of the relays into one cycle. */
    interface Target<M> {
        void send(SortedMap<Long, M> messages) throws Exception;
    }

    private record Message<M>(long number, M value, int bytes) {}

    RelayBatches(int most, Target<M> receiver, RelayAcknowledgements acknowledgements) {
        this.most = most;
        this.receiver = receiver;
        this.acknowledgements = acknowledgements;
    }

    void add(long number, M message, int bytes) throws InterruptedException, ExecutionException {
        batch.add(new Message<>(number, message, bytes));
        if (batch.size() == most) {
            flush();
        }
    }

    /** How long the last call of the receiver has taken, however it ended. */
    Duration waited() {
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
            receiver.send(messages);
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
        batch.forEach(each -> acknowledgements.add(each.number, each.bytes));
        batch.clear();
    }
}
