package io.concordat.engine.internal.execution;

import io.concordat.bytes.Bytes;

/**
 * How much of one limit is in use.
 *
 * @param key the client key that uses it; empty for the limit of a whole group or store
 */
public record StateUse(long bytes, StateLimit limit, Bytes key) {
    public StateUse(long bytes, StateLimit limit) {
        this(bytes, limit, Bytes.EMPTY);
    }

    public long percent() {
        return 100 * bytes / Math.max(1, limit.bytes());
    }

    public String warning(String group) {
        return "Room is running out: " + limit.subject(group) + " uses " + percent() + "% of " + limit.describe()
                + ". At the limit, commands that add data fail. " + limit.cure();
    }
}
