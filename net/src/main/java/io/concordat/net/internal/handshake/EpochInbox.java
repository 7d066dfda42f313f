package io.concordat.net.internal.handshake;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.crypto.Verifier;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.text.internal.Logs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Verifies certificates from senders whose key is not known yet. The work is bounded: one thread, a short queue, a
 * limit on the signatures of an update, and no second check of a valid signature. Thread-safe.
 */
public final class EpochInbox {
    private static final Logger LOG = Logs.of(EpochInbox.class);
    private static final int MOST_WAITING = 8;

    private final Endpoint endpoint;
    private final Executor worker;
    private final Consumer<EpochHistory> extended;
    private final Semaphore waiting = new Semaphore(MOST_WAITING);
    private final Verifier verifier = new Verifier.CachingVerifier(new Verifier.Ed25519Verifier());
    private volatile Consumer<EpochUpdate> listener = update -> {};
    /** A long history arrives in parts, and only the last one has a configuration. */
    private volatile @Nullable EpochHistory verified;

    /** {@code extended} receives each longer history on the worker, before the listener. */
    public EpochInbox(Endpoint endpoint, Executor worker, Consumer<EpochHistory> extended) {
        this.endpoint = endpoint;
        this.worker = worker;
        this.extended = extended;
    }

    public void listen(Consumer<EpochUpdate> updates) {
        listener = updates;
    }

    /** The longest history, followed or not; null for a side that does not follow epochs. */
    @Nullable
    EpochHistory newest() {
        EpochHistory followed = endpoint.enrolment().history();
        EpochHistory received = verified;
        if (received == null || followed == null) {
            return followed;
        }
        boolean completes = received.epoch() == followed.epoch() && followed.configuration() == null;
        return received.epoch() > followed.epoch() || completes ? received : followed;
    }

    /** Completes with whether the update has brought a certificate or a configuration. Never fails. */
    CompletableFuture<Boolean> offer(Bytes update) {
        if (!waiting.tryAcquire()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> news = new CompletableFuture<>();
        boolean queued = execute(() -> {
            try {
                news.complete(take(update));
            } finally {
                waiting.release();
                news.complete(false);
            }
        });
        return queued ? news : CompletableFuture.completedFuture(false);
    }

    /** Repeats what the listener has not followed: it may have been busy, or not started. */
    public void repeat() {
        EpochHistory newest = newest();
        if (newest != null && newest.epoch() > endpoint.enrolment().epoch() && waiting.tryAcquire()) {
            execute(() -> {
                waiting.release();
                report(newest, endpoint.enrolment().epoch());
            });
        }
    }

    private boolean execute(Runnable task) {
        try {
            worker.execute(task);
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    private boolean take(Bytes encoded) {
        EpochHistory known = newest();
        if (known == null) {
            return false;
        }
        EpochHistory longer;
        try {
            longer = known.extend(bounded(encoded), verifier);
        } catch (MalformedException e) {
            endpoint.counters().malformed.increment();
            if (endpoint.counters().mayLog()) {
                LOG.warn("ignored certificates of a later epoch: {}", e.getMessage());
            }
            return false;
        }
        if (longer.epoch() == known.epoch() && (known.configuration() != null || longer.configuration() == null)) {
            return false;
        }
        long followed = endpoint.enrolment().epoch();
        verified = longer;
        extended.accept(longer);
        report(longer, followed);
        return true;
    }

    private static EpochUpdate bounded(Bytes encoded) throws MalformedException {
        EpochUpdate update = EpochUpdate.decode(new ByteReader(encoded));
        int signatures = update.certificates().stream()
                .mapToInt(certificate -> certificate.signatures().size())
                .sum();
        if (signatures > EpochHistory.UPDATE_SIGNATURES) {
            throw new MalformedException(
                    "an update has at most " + EpochHistory.UPDATE_SIGNATURES + " signatures, not " + signatures);
        }
        return update;
    }

    private void report(EpochHistory history, long followed) {
        long reported = followed;
        do {
            EpochUpdate part = history.after(reported);
            listener.accept(part);
            reported += part.certificates().size();
        } while (reported < history.epoch());
    }
}
