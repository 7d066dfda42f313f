package io.concordat.engine.internal.execution.readers;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** What one rehearsed command may read. Its batch shares the entries, because many commands use the same ones. */
final class RehearsalView implements View {
    private static final int MOST_READS = 1_024;
    private static final int MOST_BYTES = 4 << 20;
    private static final int MOST_SHARED = 4_096;
    private static final int LARGEST_SHARED = 512;

    private final View stored;
    private final Map<Bytes, Optional<Bytes>> shared;
    private int reads;
    private long bytes;

    RehearsalView(View stored, Map<Bytes, Optional<Bytes>> shared) {
        this.stored = stored;
        this.shared = shared;
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        charge(1, 0);
        Optional<Bytes> known = shared.get(key);
        if (known != null) {
            return known.orElse(null);
        }
        Bytes value = stored.get(key);
        loaded(key, value);
        return value;
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        scan(KeyRange.prefix(prefix).from(from), visitor);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        charge(1, 0);
        stored.scan(range, (key, value) -> {
            charge(1, 0);
            loaded(key, value);
            return visitor.visit(key, value);
        });
    }

    private void loaded(Bytes key, @Nullable Bytes value) {
        long size = key.length() + (value == null ? 0L : value.length());
        charge(0, size);
        if (size <= LARGEST_SHARED && shared.size() < MOST_SHARED) {
            shared.put(key, Optional.ofNullable(value));
        }
    }

    private synchronized void charge(int moreReads, long moreBytes) {
        if (reads + moreReads > MOST_READS || bytes > MOST_BYTES) {
            throw new CancellationException("this command reads too much for a rehearsal");
        }
        reads += moreReads;
        bytes += moreBytes;
    }
}
