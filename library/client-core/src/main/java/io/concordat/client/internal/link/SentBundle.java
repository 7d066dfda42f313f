package io.concordat.client.internal.link;

import io.concordat.batch.Bundle;

/**
 * A bundle that was sent over one connection. From {@code giveUpAt} on, its answer is not awaited any longer.
 *
 * @param queued the bytes that the client had in flight then, with this bundle
 * @param aloneUntil under PBFT, when it goes to the backups too
 * @param begun whether some of its results have arrived
 */
public record SentBundle(
        GroupConnection connection,
        Bundle bundle,
        long sentAt,
        long queued,
        long aloneUntil,
        long giveUpAt,
        boolean begun) {
    /** How long the rest of an answer may take before the commands are sent again. */
    private static final long REST_NANOS = 20_000_000;

    public long first() {
        return bundle.firstNumber();
    }

    public int count() {
        return bundle.count();
    }

    /** Its part of the bytes in flight. */
    int bytes() {
        return bundle.encoded().length();
    }

    /** Whether it takes no time worth measuring, even on a thin link. */
    public boolean isSmall() {
        return bytes() < TransferTime.LEAST_MEASURED_BYTES;
    }

    public boolean covers(long number) {
        return first() <= number && number <= bundle.lastNumber();
    }

    /**
     * Part of the bundle was answered. The rest follows in the next frame. Or it was not executed, because the
     * session's stored replies have reached their bound; then sending it again acknowledges them.
     */
    public SentBundle restSoon(long now) {
        return new SentBundle(
                connection, bundle, sentAt, queued, aloneUntil, Math.min(giveUpAt, now + REST_NANOS), true);
    }

    /** The backups get it at {@code now}, sooner than planned, and have {@code nanos} at most to answer. */
    public SentBundle copied(long now, long nanos) {
        return new SentBundle(connection, bundle, sentAt, queued, now, Math.min(giveUpAt, now + nanos), begun);
    }

    public SentBundle awaitedAtMost(long nanos) {
        return awaitedUntil(Math.min(giveUpAt, sentAt + nanos));
    }

    public SentBundle awaitedUntil(long time) {
        return new SentBundle(connection, bundle, sentAt, queued, aloneUntil, time, begun);
    }
}
