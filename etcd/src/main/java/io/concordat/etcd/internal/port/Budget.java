package io.concordat.etcd.internal.port;

/**
 * The memory that all clients of the port hold together, in the heap and outside it. Whatever a client makes the node
 * hold is taken from here first. Thread-safe.
 */
public final class Budget {
    private static final int PARTS = 16;

    /**
     * What the bytes are for. No use can take all, so watchers and a bulk load leave room for small calls, and small
     * calls leave room for a probe's connection.
     */
    enum Use {
        CONNECTIONS(11, 16),
        SMALL_CALLS(15, 15),
        /** Open streams and their watchers. */
        STREAMS(9, 14),
        LARGE_CALLS(11, 14),
        /** Headers that are incomplete. They must not cost other connections their half-received frames. */
        HEADERS(2, 14),
        /** Makes sending faster. Each call can also send without it. */
        SEND_BUFFERS(2, 14);

        /** The sixteenths of the budget that this use may take. */
        private final int share;
        /** It gets nothing while all uses together have taken so many sixteenths. */
        private final int ceiling;

        Use(int share, int ceiling) {
            this.share = share;
            this.ceiling = ceiling;
        }
    }

    private final long[] used = new long[Use.values().length];
    private long size;
    private long total;
    private long refusals;

    public Budget(long size) {
        this.size = size;
    }

    /** What was taken stays taken. */
    synchronized void resize(long bytes) {
        size = bytes;
    }

    synchronized long size() {
        return size;
    }

    synchronized long used() {
        return total;
    }

    synchronized long refusals() {
        return refusals;
    }

    /** What one connection or call holds. Closing it gives all back, so no path of an error can lose bytes. */
    @SuppressWarnings("EnumOrdinal") // indexes of arrays in this file
    final class Account {
        private final long[] held = new long[used.length];
        private boolean closed;

        /** Returns false if there is no room, or the account is closed. */
        boolean take(Use use, long bytes) {
            synchronized (Budget.this) {
                if (closed) {
                    return false;
                } else if (used[use.ordinal()] + bytes > size / PARTS * use.share
                        || total + bytes > size / PARTS * use.ceiling) {
                    refusals++;
                    return false;
                }
                add(use, bytes);
                return true;
            }
        }

        void give(Use use, long bytes) {
            synchronized (Budget.this) {
                add(use, -Math.min(bytes, held[use.ordinal()]));
            }
        }

        long held(Use use) {
            synchronized (Budget.this) {
                return held[use.ordinal()];
            }
        }

        private void add(Use use, long bytes) {
            held[use.ordinal()] += bytes;
            used[use.ordinal()] += bytes;
            total += bytes;
        }

        void close() {
            synchronized (Budget.this) {
                closed = true;
                for (Use use : Use.values()) {
                    add(use, -held[use.ordinal()]);
                }
            }
        }
    }
}
