package io.concordat.acceptance.operator;

import io.concordat.api.Changes;
import io.concordat.api.TypedChanges;
import io.concordat.api.TypedGroup;
import org.jspecify.annotations.Nullable;

/** Listens in a client or a member, and continues from its index after a restart. Only a gap may skip a booking. */
final class BookingListener implements TypedChanges.Listener<Bank.Request, Object>, Changes.Listener {
    private final String name;
    private final Journal journal;
    private final Findings findings;
    private long index;
    private long serial;
    private boolean afterGap;

    BookingListener(String name, Journal journal, Findings findings) {
        this.name = name;
        this.journal = journal;
        this.findings = findings;
    }

    @Override
    public synchronized void applied(TypedChanges<Bank.Request, Object> batch) {
        batch.changes().forEach(change -> hear(change.command(), change.reply()));
        index = batch.index();
    }

    @Override
    public synchronized void applied(Changes batch) {
        try {
            for (var change : batch.changes()) {
                hear(Bank.CODEC.requests().decode(change.command()), TypedGroup.reply(change, Bank.CODEC));
            }
        } catch (Exception e) {
            findings.fault("listener", e);
        }
        index = batch.index();
    }

    private void hear(Bank.Request command, @Nullable Object reply) {
        if (command instanceof Bank.Payment payment && reply instanceof Long number) {
            if (!afterGap && number != serial + 1) {
                findings.fault("listener", name + " of " + journal.group + " gets " + number + " after " + serial);
            }
            journal.saw(name, number, payment.id());
            serial = number;
            afterGap = false;
        }
    }

    /** Steps of a move to disk cause these, but change no booking. */
    @Override
    public void changedWithoutCommand(long at) {}

    @Override
    public synchronized void gap(long at) {
        findings.count("gaps");
        findings.log("-- " + name + " of " + journal.group + " has a gap from " + index + " to " + at);
        afterGap = true;
        index = at;
    }

    synchronized long index() {
        return index;
    }

    synchronized boolean hasReached(Bank.Books books) {
        return afterGap ? index >= books.lastIndex() : serial >= books.serial();
    }
}
