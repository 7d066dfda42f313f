package io.concordat.engine.internal.execution.readers;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.ReaderView;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Asks before a reader gets anything from its view. */
record MeteredView(ReaderView frozen, Meter meter) implements View {
    interface Meter {
        /** One read. Throws {@link java.util.concurrent.CancellationException} to refuse it. */
        void read();

        void storeFailed();
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        try {
            Bytes value = frozen.entries().get(key);
            meter.read();
            return value;
        } catch (UncheckedIOException e) {
            meter.storeFailed();
            throw e;
        }
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        scan(KeyRange.prefix(prefix).from(from), visitor);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        meter.read();
        // The machine may throw the same exception as the store, as a parser of JSON does.
        boolean[] inVisitor = {false};
        try {
            frozen.entries().scan(range, (key, value) -> {
                meter.read();
                inVisitor[0] = true;
                boolean continues = visitor.visit(key, value);
                inVisitor[0] = false;
                return continues;
            });
        } catch (UncheckedIOException e) {
            if (!inVisitor[0]) {
                meter.storeFailed();
            }
            throw e;
        }
    }

    /** A store counts by reading. */
    @Override
    public long count(KeyRange range) {
        meter.read();
        return frozen.isOnDisk() ? View.super.count(range) : frozen.entries().count(range);
    }
}
