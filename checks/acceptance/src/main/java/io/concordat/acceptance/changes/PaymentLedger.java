package io.concordat.acceptance.changes;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;
import io.concordat.records.Since;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The ledger as each release of its program has it. A query returns the amount of the payment with its id, or 0. */
@NullMarked
final class PaymentLedger extends TypedStateMachine<PaymentLedger.Payment, Long> {
    static final Codec.Pair<Payment, Long> CODEC = RecordCodec.pair(Payment.class, Long.class);
    private static final int LONGEST_NOTE = 140;

    private final Release release;
    private final long conversionMillis;
    private @Nullable StateMap<Booking> bookings;

    /** In their order. The bug fix keeps the version, as a hurried one would. */
    enum Release {
        FIRST("1"),
        BUG_FIX("1"),
        CHANGED_RECORD("2"),
        SLOW_CONVERSION("3");

        final String version;

        Release(String version) {
            this.version = version;
        }
    }

    record Payment(String id, long cents, @Nullable String note) {}

    record Booking(long cents, @Since("2") long index) {}

    PaymentLedger(Release release, long conversionMillis) {
        super(CODEC);
        this.release = release;
        this.conversionMillis = conversionMillis;
    }

    @Override
    public String version() {
        return release.version;
    }

    @Override
    public void open(KeyedState state) {
        Codec<Booking> codec = RecordCodec.of(Booking.class).asOf(version());
        StateMap<Booking> old = new StateMap<>(state, "bookings", codec);
        bookings = release == Release.SLOW_CONVERSION ? move(old, new StateMap<>(state, "journal", codec)) : old;
    }

    /** The pause stands for a large state. */
    private StateMap<Booking> move(StateMap<Booking> from, StateMap<Booking> to) {
        if (from.count(KeyRange.all()) > 0) {
            try {
                Thread.sleep(conversionMillis);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            from.forEach(KeyRange.all(), (id, booking) -> {
                to.put(id, booking);
                from.remove(id);
            });
        }
        return to;
    }

    @Override
    protected Long execute(Payment payment, Command context) {
        String note = release == Release.FIRST
                ? Objects.requireNonNull(payment.note())
                : Objects.requireNonNullElse(payment.note(), "");
        if (note.length() > LONGEST_NOTE) {
            return 0L;
        }
        // Added, so that a second execution would show.
        long cents = booked(payment.id()) + payment.cents();
        Objects.requireNonNull(bookings)
                .put(payment.id(), new Booking(cents, version().equals("1") ? 0 : context.index()));
        return cents;
    }

    @Override
    protected Long answer(Payment payment, Query context) {
        return booked(payment.id());
    }

    private long booked(String id) {
        return Objects.requireNonNull(bookings)
                .getOrDefault(id, new Booking(0, 0))
                .cents();
    }
}
