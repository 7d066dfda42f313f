package io.concordat.api.internal;

import io.concordat.bytes.Bytes;
import java.util.function.Supplier;

/** A command that listeners will get. Their codec may be newer than the machine's, and read what the machine skips. */
public interface ListenedCommand {
    /** The machine has skipped a part of the command. {@code executed} encodes the rest, and may throw. */
    void executedAs(Supplier<Bytes> executed);
}
