package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The bytes that count against the limits of one group.
 *
 * @param ofKeys the use of the fullest client keys that the share binds. The empty key stands for an unknown one
 * @param ofEtcd 0 without an etcd store
 */
public record GroupUse(long state, Map<Bytes, Long> ofKeys, long ofEtcd) {
    public static final GroupUse NONE = new GroupUse(0, Map.of(), 0);

    /** The most keys that a member reports. With the default share, only two can be nearly full at once. */
    public static final int KEYS = 4;

    /** From this part of a limit on, operators are warned. {@code alerts.yml} has the same threshold. */
    public static final int WARNING_PERCENT = 80;

    public GroupUse {
        ofKeys = Collections.unmodifiableMap(new TreeMap<>(ofKeys));
    }

    public long ofFullestKey() {
        return ofKeys.isEmpty() ? 0 : Collections.max(ofKeys.values());
    }
}
