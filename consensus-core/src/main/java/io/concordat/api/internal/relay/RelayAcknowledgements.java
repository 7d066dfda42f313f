package io.concordat.api.internal.relay;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Decides when a relay acknowledges, and how far it runs ahead. Confined to the relay's thread. */
public final class RelayAcknowledgements implements AutoCloseable {
    // One command removes about this much at most, however large the receiver's batches are.
    private static final int MESSAGES = 1_024;
    private static final int BYTES = 128 << 10;

    private static final long INTERVAL_NANOS = 1_000_000_000;
    private static final long BUSY_MILLIS = 20;

    /** Bounds what the next leader repeats. */
    private static final int MOST_OPEN = 64;

    private final Submit submit;
    private final TreeMap<Long, Open> open = new TreeMap<>();
    private Bytes history = Bytes.EMPTY;
    private long delivered;
    private long executed;
    private int owedMessages;
    private int owedBytes;
    private long dueAt = System.nanoTime();

    interface Submit {
        /** {@code history} has numbered the message {@code through}. */
        Future<?> apply(Bytes history, long through);
    }

    private record Open(Bytes history, Future<?> result) {}

    public RelayAcknowledgements(Submit submit) {
        this.submit = submit;
    }

    /** The newest message that the receiver has taken in this run; 0 for none. */
    public long delivered() {
        return delivered;
    }

    /** The newest message whose acknowledgement was executed in this run; 0 for none. */
    long executed() {
        return executed;
    }

    void add(Bytes ofMessage, long number, int bytes) {
        history = ofMessage;
        delivered = number;
        owedMessages++;
        owedBytes += bytes;
        if (owedMessages >= MESSAGES || owedBytes >= BYTES) {
            flush();
        }
    }

    /** Submits what is due, waits if too much is open, and throws if an acknowledgement has failed. */
    void advance() throws InterruptedException, ExecutionException {
        if (nanosUntilDue() <= 0) {
            flush();
        }
        awaitAllBut(MOST_OPEN);
    }

    void awaitAll() throws InterruptedException, ExecutionException {
        flush();
        awaitAllBut(0);
    }

    /** How long the relay may wait before it calls {@link #advance} again. */
    long nanosUntilDue() {
        if (owedMessages > 0) {
            return dueAt - System.nanoTime();
        }
        return open.isEmpty() ? Long.MAX_VALUE : INTERVAL_NANOS;
    }

    private void awaitAllBut(int most) throws InterruptedException, ExecutionException {
        collect();
        while (open.size() > most) {
            if (!await(open.firstEntry().getValue().result())) {
                Thread.sleep(BUSY_MILLIS);
            }
            collect();
        }
    }

    private void collect() throws InterruptedException, ExecutionException {
        if (open.isEmpty() || !open.firstEntry().getValue().result().isDone()) {
            return;
        }
        for (Map.Entry<Long, Open> each : open.entrySet()) {
            if (!each.getValue().result().isDone()) {
                continue;
            }
            if (await(each.getValue().result())) {
                executed = each.getKey();
            } else {
                each.setValue(submit(each.getValue().history(), each.getKey()));
            }
        }
        open.headMap(executed, true).clear();
    }

    /** False for {@code BUSY}. A failure would pause the relay just when the outbox grows fastest. */
    private static boolean await(Future<?> acknowledgement) throws InterruptedException, ExecutionException {
        try {
            acknowledgement.get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof OutcomeException failure
                    && failure.outcome() instanceof Outcome.Refused refused
                    && refused.code().equals(ErrorCode.BUSY.name())) {
                return false;
            }
            throw e;
        }
    }

    private void flush() {
        if (owedMessages > 0) {
            owedMessages = 0;
            owedBytes = 0;
            dueAt = System.nanoTime() + INTERVAL_NANOS;
            open.put(delivered, submit(history, delivered));
        }
    }

    private Open submit(Bytes ofMessage, long through) {
        return new Open(ofMessage, submit.apply(ofMessage, through));
    }

    /**
     * Acknowledges the rest, or a receiver that fails regularly would get the same messages for ever. An interrupted
     * task must not wait for the result, and a lost acknowledgement causes only repeats.
     */
    @Override
    public void close() {
        flush();
    }
}
