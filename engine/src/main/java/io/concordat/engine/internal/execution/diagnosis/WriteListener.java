package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison.Call;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison.Write;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Learns what a {@link DiagnosedMachine} writes in each call. */
public abstract class WriteListener {
    WriteListener() {}

    /** Only the first {@code open} of a member is sure to find the same, empty state as that of the others. */
    abstract boolean opensFirst(int member);

    abstract void wrote(
            int member, Call call, @Nullable Bytes command, SortedMap<Bytes, Write> writes, @Nullable Bytes reply);

    /** From now on, even a correct machine may repeat a call with other writes. */
    abstract void stop();
}
