package io.concordat.client.internal.change;

/**
 * When a change gives up. While members open their state machines, the timeout begins anew, within an allowance for
 * that work. The allowance bounds the wait for a machine that hangs, and for a member that lies.
 */
public final class ChangeDeadline {
    private final long began;
    private final long first;
    private final long allowanceNanos;
    private long extension;

    public ChangeDeadline(long now, long deadline, long allowanceNanos) {
        this.began = now;
        this.first = deadline;
        this.allowanceNanos = allowanceNanos;
    }

    long at() {
        return first + extension;
    }

    void machineOpens(long now) {
        extension = Math.min(allowanceNanos, now - began);
    }
}
