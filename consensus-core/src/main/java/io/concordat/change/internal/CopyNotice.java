package io.concordat.change.internal;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.OptionalLong;

/**
 * The entry with which a group's only member records that it has started from a copy of its directory. The original
 * may have handed out further numbers, so the group raises its floor before it executes anything else.
 *
 * <p>The batch has no date and one change bundle, whose payload is the kind u8 and the wall clock in microseconds u64.
 * Its key is zero. No member admits a request under that key, so only the member itself can have written it.
 */
public final class CopyNotice {
    /** Follows the kinds of {@link Change}. */
    private static final int KIND = 3;

    private static final Bytes NO_KEY = Bytes.wrap(new byte[32]);

    private CopyNotice() {}

    public static Batch batch(GroupContext context, long index, long clusterNanos, long wallMillis) {
        long micros = 1_000 * Math.max(1, Math.min(wallMillis, RestoreFloor.MOST / 2_000));
        Bundle notice = Bundle.change(
                new Bundle.Identity(context.cluster(), context.group(), NO_KEY.slice(0, 16), NO_KEY),
                new ByteWriter(9).u8(KIND).u64(micros).toBytes(),
                header -> Bytes.EMPTY);
        return Batch.of(index, clusterNanos, 0, List.of(notice));
    }

    /** The wall clock in microseconds, if {@code bundle} is such a notice. */
    public static OptionalLong in(Bundle bundle) {
        boolean notice = bundle.isChange()
                && bundle.clientKey().equals(NO_KEY)
                && bundle.payload().length() == 1 + Long.BYTES
                && bundle.payload().get(0) == KIND;
        return notice ? OptionalLong.of(bundle.payload().u64(1)) : OptionalLong.empty();
    }
}
