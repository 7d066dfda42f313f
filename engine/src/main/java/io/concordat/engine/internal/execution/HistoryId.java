package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.internal.RunNotice;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Identifies the history in which a group numbers its messages. Two histories can begin from one state in three ways,
 * and each changes the id before a message is added: a restore has another cluster id, a group that is created again
 * has another number and floor, and a start on older disks brings a {@link RunNotice}.
 *
 * <p>The state holds the hash of the log entry with the last notice, under the bytes 0 and 'o'. Confined to the thread
 * that executes.
 */
final class HistoryId {
    private static final Bytes KEY = Bytes.wrap(new byte[] {0, 'o'});
    private static final Bytes DOMAIN = Bytes.utf8("concordat/history/1\n");
    private static final int LENGTH = 16;

    private final GroupContext context;
    private final KeyedState state;
    private Bytes id = Bytes.EMPTY;
    private long ofFloor = -1;

    HistoryId(GroupContext context, KeyedState state) {
        this.context = context;
        this.state = state;
    }

    /** Before {@code entry} is executed. Only a member's notice at the start of a batch counts. */
    void follow(LogEntry entry, Predicate<Bytes> isMemberKey) {
        List<Bundle> bundles = entry.batch().bundles();
        Bundle first = bundles.isEmpty() ? null : bundles.get(0);
        if (first != null && RunNotice.is(first) && isMemberKey.test(first.clientKey())) {
            state.put(KEY, entry.hash().bytes());
            ofFloor = -1;
        }
    }

    Bytes above(long floor) {
        if (floor != ofFloor) {
            ByteWriter parts = new ByteWriter(64)
                    .raw(context.cluster())
                    .u32(context.group())
                    .u64(floor);
            parts.raw(Objects.requireNonNullElse(state.get(KEY), Bytes.EMPTY));
            id = Hash.of(DOMAIN, parts.toBytes()).bytes().slice(0, LENGTH).compact();
            ofFloor = floor;
        }
        return id;
    }
}
