package io.concordat.engine.internal.execution;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.usage.TimedCall;
import org.jspecify.annotations.Nullable;

/** What a reader has made of a query at {@code index}: either {@code bytes} or a {@code failure}. */
public record ReaderAnswer(long index, @Nullable Bytes bytes, @Nullable MachineFailure failure, TimedCall call) {}
