package io.concordat.engine.internal.group.prepare;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether an index is right for the new version as it is stored, which is the usual case. It compares a sum
 * over the entries that the rows give with one over the stored entries. Both are read in their order, whereas {@link
 * IndexCheck} looks each one up, which is far slower in a large store.
 */
record IndexComparison(IndexSide side, Balance balance) implements Check {
    /**
     * The first sum less the second, over the keys that the scans have passed. Each entry counts with 128 bits of a
     * salted hash, so a client that chooses the rows cannot make two different sets equal.
     */
    static final class Balance {
        private final Bytes salt;
        private long high;
        private long low;

        Balance(Bytes salt) {
            this.salt = salt;
        }

        private void add(Map.@Nullable Entry<Bytes, Bytes> entry, int sign) {
            if (entry != null) {
                Bytes length = new ByteWriter(4).u32(entry.getKey().length()).toBytes();
                Bytes hash =
                        Hash.of(salt, length, entry.getKey(), entry.getValue()).bytes();
                high += sign * hash.u64(0);
                low += sign * hash.u64(Long.BYTES);
            }
        }

        void clear() {
            high = 0;
            low = 0;
        }

        boolean isEven() {
            return high == 0 && low == 0;
        }
    }

    @Override
    public String work() {
        return "verifies " + side.index().name();
    }

    @Override
    public KeyedState entries() {
        return side.state();
    }

    private int sign() {
        return side.ofRows() ? 1 : -1;
    }

    @Override
    public void visit(Bytes key, Bytes value) {
        balance.add(side.entryOf(key, value), sign());
    }

    @Override
    public Map.@Nullable Entry<Bytes, Bytes> formerEntry(Bytes key) {
        return side.formerEntry(key);
    }

    @Override
    public void changed(Bytes key, Map.@Nullable Entry<Bytes, Bytes> former, boolean scanned) {
        if (scanned) {
            balance.add(former, -sign());
            Check.super.changed(key, former, true);
        }
    }
}
