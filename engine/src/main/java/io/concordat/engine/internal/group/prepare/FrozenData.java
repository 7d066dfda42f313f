package io.concordat.engine.internal.group.prepare;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.apply.MachineGauges;
import io.concordat.engine.internal.execution.FrozenGroup;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data of a group after one batch.
 *
 * @param stored the entries of its store; null if it uses none
 * @param written the keys of that store that were written since the data before; null if they are unknown
 */
record FrozenData(FrozenGroup group, @Nullable View stored, @Nullable List<Bytes> written, MachineGauges.Held held)
        implements AutoCloseable {
    @Override
    public void close() {
        if (stored != null) {
            stored.close();
        }
    }
}
