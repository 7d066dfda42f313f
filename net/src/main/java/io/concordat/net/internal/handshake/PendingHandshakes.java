package io.concordat.net.internal.handshake;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.trust.WireCounters;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connections of one port that have not finished their handshake, bounded. When there are too many, the oldest
 * connection of the address with the most is closed: a correct client finishes in milliseconds. Thread-safe.
 */
public final class PendingHandshakes {
    private final IntSupplier most;
    private final WireCounters counters;
    private final Map<Bytes, Set<Channel>> waiting = new LinkedHashMap<>();
    private int size;

    public PendingHandshakes(IntSupplier most, WireCounters counters) {
        this.most = most;
        this.counters = counters;
    }

    public void enter(Channel channel) {
        Channel closed = null;
        synchronized (this) {
            if (size >= most.getAsInt()) {
                closed = oldestOfTheMost();
            }
            if (waiting.computeIfAbsent(source(channel), s -> new LinkedHashSet<>())
                    .add(channel)) {
                size++;
            }
        }
        if (closed != null) {
            counters.evicted.increment();
            Future<?> unused = closed.close();
        }
    }

    private @Nullable Channel oldestOfTheMost() {
        if (waiting.isEmpty()) {
            return null;
        }
        Channel oldest = largest(waiting.values()).iterator().next();
        leave(oldest);
        return oldest;
    }

    public synchronized void leave(Channel channel) {
        Bytes source = source(channel);
        Set<Channel> same = waiting.get(source);
        if (same != null && same.remove(channel)) {
            size--;
            if (same.isEmpty()) {
                waiting.remove(source);
            }
        }
    }

    /** The address that identifies a host. A host has a whole /64 network of IPv6 addresses. */
    static Bytes source(Channel channel) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress from) || from.getAddress() == null) {
            return Bytes.EMPTY;
        }
        Bytes address = Bytes.wrap(from.getAddress().getAddress());
        return address.length() == 16 ? address.slice(0, 8) : address;
    }

    static <C extends Collection<?>> C largest(Collection<C> groups) {
        return groups.stream().max(Comparator.comparingInt(Collection::size)).orElseThrow();
    }
}
