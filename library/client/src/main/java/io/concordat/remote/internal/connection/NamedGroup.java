package io.concordat.remote.internal.connection;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.client.internal.DialerByName;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.transport.Transport.ClientDialer;
import java.util.concurrent.atomic.AtomicLong;

/** Decides which group a name stands for, and dials for it. Thread-safe. */
final class NamedGroup implements DialerByName {
    static final long NO_CONTACT = Long.MAX_VALUE;

    private final String name;
    private final KnownEpochs epochs;
    private final SharedConnections connections;
    private final AtomicLong firstContact;
    private volatile ClientDialer dialer;

    // Guarded by this.
    private int number;
    private boolean removed;

    /** {@code firstContact}: the epoch of the first answer to any group of this client, or {@link #NO_CONTACT}. */
    NamedGroup(String name, int number, KnownEpochs epochs, SharedConnections connections, AtomicLong firstContact) {
        this.name = name;
        this.number = number;
        this.epochs = epochs;
        this.connections = connections;
        this.firstContact = firstContact;
        this.dialer = connections.dialer(number);
    }

    @Override
    public synchronized int group() {
        followEpochs();
        return number;
    }

    /** Once true, it stays true. */
    synchronized boolean isRemoved() {
        followEpochs();
        return removed;
    }

    private void followEpochs() {
        Configuration newest = epochs.newestConfiguration();
        if (!removed && newest != null && newest.hasRemoved(number)) {
            number = newest.group(name)
                    .filter(namesake -> namesake.since() <= firstContact.get())
                    .map(GroupDefinition::id)
                    .orElse(number);
            removed = newest.hasRemoved(number);
        }
    }

    @Override
    public void answeredIn(long epoch) {
        if (epoch < firstContact.get()) {
            firstContact.accumulateAndGet(epoch, Math::min);
        }
    }

    @Override
    public void dialFor(int group) {
        ClientDialer earlier = dialer;
        dialer = connections.dialer(group);
        earlier.close();
    }

    @Override
    public void dial(int node, Listener listener) {
        dialer.dial(node, listener);
    }

    @Override
    public void close() {
        synchronized (this) {
            // An answer of the earlier group may have overtaken a move, and its client then closes as removed.
            removed = true;
        }
        dialer.close();
    }
}
