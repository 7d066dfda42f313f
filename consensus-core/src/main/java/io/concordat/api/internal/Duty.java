package io.concordat.api.internal;

import io.concordat.api.Expiry;
import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Work that the engine does for a part of a machine, before the commands of a batch: running timers, or filling an
 * index. Each piece of it is one call of the machine, so a piece that throws is undone alone. All answers follow from
 * the state.
 */
public interface Duty {
    /** The cluster time from which {@link #due} must be called; {@link Long#MAX_VALUE} for never. */
    long nextDeadline();

    /** Whether it has found that nothing will be due while this machine runs. It reads no state. */
    default boolean isFinished() {
        return false;
    }

    /** The keys of at most {@code most} pieces that are due. It may write, but runs no code of the program. */
    List<Bytes> due(Expiry now, int most);

    /** Does one of those pieces, unless an earlier one has made it needless. */
    void run(Bytes key, Expiry now);

    /** {@link #run} has thrown, and its writes are undone. It runs no code of the program. */
    default void failed(Bytes key, Expiry now) {}

    /** {@link #run} needs the date, which this batch lacks, and its writes are undone. */
    default void awaitDate(Bytes key, Expiry now) {}

    /** Whether it runs callbacks of the program, which need a date, and which the engine must be able to undo. */
    boolean hasCallbacks();

    /** Adds its gauges by name, and what an operator must know by the code of a condition. */
    void report(BiConsumer<String, Long> gauges, BiConsumer<String, String> warnings);
}
