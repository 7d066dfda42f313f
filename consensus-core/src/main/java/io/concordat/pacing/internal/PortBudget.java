package io.concordat.pacing.internal;

import io.concordat.config.Limits;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The memory that the clients of all ports of a node hold together, in the heap and outside it. Whatever a client makes
 * the node hold is taken from here first. Thread-safe.
 *
 * <p>The etcd port and the HTTP port take bytes through an {@link Account}. The native port divides its bytes among
 * client keys without a lock, so it counts them itself and stays within {@link #leftForNativePort}.
 */
public final class PortBudget {
    private static final int PARTS = 16;
    /** Room for the largest request. */
    private static final long LEAST_BYTES = 16 << 20;

    /**
     * What the bytes are for. No use can take all: watchers and a bulk load leave room for small calls, and small calls
     * leave room for a probe's connection. The last part is for the native port, which also carries etcd's writes.
     */
    public enum Use {
        CONNECTIONS(11, 15),
        SMALL_CALLS(14, 14),
        /** Open streams and their watchers. */
        STREAMS(9, 13),
        LARGE_CALLS(11, 13),
        /** Headers that are incomplete. They must not cost other connections their half-received frames. */
        HEADERS(2, 13),
        /** Makes sending faster. Each call can also send without it. */
        SEND_BUFFERS(2, 13),
        /** Answers of the HTTP port that their clients have not read yet. */
        PAGES(2, 14);

        /** The sixteenths of the budget that this use may take. */
        private final int share;
        /** It gets nothing while all ports together have taken so many sixteenths. */
        private final int ceiling;

        Use(int share, int ceiling) {
            this.share = share;
            this.ceiling = ceiling;
        }
    }

    /** Implemented by the {@link io.concordat.api.ServiceFront.Context} of a node that has other ports too. */
    public interface Owner {
        PortBudget portBudget();
    }

    private final Supplier<Limits> limits;
    private final long[] used = new long[Use.values().length];
    private volatile LongSupplier ofNativePort = () -> 0;
    /** Written under this object's lock. */
    private volatile long inAccounts;

    private long refusals;

    /** {@code limits}: the present ones. When they shrink, what was taken stays taken. */
    public PortBudget(Supplier<Limits> limits) {
        this.limits = limits;
    }

    /** The heap of a node is planned with this much for the requests and responses of clients. */
    public long size() {
        Limits now = limits.get();
        return Math.max(LEAST_BYTES, (long) now.receivingBytes() + now.outboundBytes());
    }

    /** {@code held}: the bytes that the native port holds at the moment of the call. It must not block. */
    public void countNativePort(LongSupplier held) {
        ofNativePort = held;
    }

    /** What the other ports do not hold. */
    public long leftForNativePort() {
        return size() - inAccounts;
    }

    /** What all ports hold. */
    public long used() {
        return inAccounts + ofNativePort.getAsLong();
    }

    /** How often an account has found no room. */
    public synchronized long refusals() {
        return refusals;
    }

    public Account open() {
        return new Account();
    }

    /** What one connection or call holds. Closing it gives all back, so no path of an error can lose bytes. */
    @SuppressWarnings("EnumOrdinal") // indexes of arrays in this file
    public final class Account {
        private final long[] held = new long[used.length];
        private boolean closed;

        private Account() {}

        /** Returns false if there is no room, or the account is closed. */
        public boolean take(Use use, long bytes) {
            long part = size() / PARTS;
            synchronized (PortBudget.this) {
                if (closed) {
                    return false;
                } else if (used[use.ordinal()] + bytes > part * use.share || used() + bytes > part * use.ceiling) {
                    refusals++;
                    return false;
                }
                add(use, bytes);
                return true;
            }
        }

        /** As {@link #take}, but without a limit while nobody holds anything for this use. */
        public boolean takeIfFirstOrFitting(Use use, long bytes) {
            synchronized (PortBudget.this) {
                if (closed || used[use.ordinal()] > 0) {
                    return take(use, bytes);
                }
                add(use, bytes);
                return true;
            }
        }

        public void give(Use use, long bytes) {
            synchronized (PortBudget.this) {
                add(use, -Math.min(bytes, held[use.ordinal()]));
            }
        }

        public long held(Use use) {
            synchronized (PortBudget.this) {
                return held[use.ordinal()];
            }
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock
        private void add(Use use, long bytes) {
            held[use.ordinal()] += bytes;
            used[use.ordinal()] += bytes;
            inAccounts += bytes;
        }

        public void close() {
            synchronized (PortBudget.this) {
                closed = true;
                for (Use use : Use.values()) {
                    add(use, -held[use.ordinal()]);
                }
            }
        }
    }
}
