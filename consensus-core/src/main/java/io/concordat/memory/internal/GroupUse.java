package io.concordat.memory.internal;

import io.concordat.bytes.Bytes;

/**
 * The bytes that count against the limits of one group.
 *
 * @param ofKey what {@code fullestKey} uses
 * @param fullestKey among the client keys that the share binds; empty if there is none, or if it is unknown
 * @param ofEtcd 0 without an etcd store
 */
public record GroupUse(long state, long ofKey, Bytes fullestKey, long ofEtcd) {
    public static final GroupUse NONE = new GroupUse(0, 0, Bytes.EMPTY, 0);

    /** From this part of a limit on, operators are warned. {@code alerts.yml} has the same threshold. */
    public static final int WARNING_PERCENT = 80;
}
