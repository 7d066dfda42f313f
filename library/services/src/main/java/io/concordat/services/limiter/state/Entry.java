package io.concordat.services.limiter.state;

import io.concordat.api.View;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.ArrayList;
import java.util.List;

/** An entry of the limiter's state. Its key is one byte for the kind, then a name. */
record Entry(Bytes key, Bytes value) {
    Bytes name() {
        return key.slice(1, key.length() - 1);
    }

    /** The first entries whose keys begin with {@code prefix} and are not below {@code from}. */
    static List<Entry> from(View state, Bytes prefix, Bytes from, int most) {
        List<Entry> found = new ArrayList<>();
        if (most > 0) {
            state.scan(prefix, from, (key, value) -> {
                found.add(new Entry(key, value));
                return found.size() < most;
            });
        }
        return found;
    }

    /** The first entries of a kind whose names begin with {@code prefix} and are above {@code after}. */
    static List<Entry> after(View state, Bytes kind, Bytes prefix, Bytes after, int most) {
        Bytes last = Bytes.concat(kind, after);
        List<Entry> found = from(state, Bytes.concat(kind, prefix), last, most + 1);
        found.removeIf(each -> each.key.equals(last));
        return found.subList(0, Math.min(most, found.size()));
    }

    static <T> T decode(Bytes value, ByteReader.Decoder<T> decoder) {
        try {
            return ByteReader.all(value, decoder);
        } catch (MalformedException e) {
            throw new IllegalStateException("the state holds a damaged limit or bucket", e);
        }
    }
}
