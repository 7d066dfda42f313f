package io.concordat.simulation.internal.cpu;

import io.concordat.simulation.internal.time.ProcessCpu.Work;

/**
 * How many nanoseconds of one core work takes.
 *
 * @param slowness 1 for a server with a warm JVM
 * @param commandNanos the nanoseconds that the state machine takes for a command; a user has measured them, so
 *     {@code slowness} does not apply
 */
public record Costs(int slowness, long commandNanos) {
    private static final long TASK_NANOS = 20_000;
    private static final long CHECK_NANOS = 100_000;
    private static final long SIGNATURE_NANOS = 60_000;
    private static final long BYTE_NANOS = 3;

    long ofTask() {
        return slowness * TASK_NANOS;
    }

    long of(Work work) {
        return switch (work) {
            case CHECK -> slowness * CHECK_NANOS;
            case SIGNATURE -> slowness * SIGNATURE_NANOS;
            case BYTE -> slowness * BYTE_NANOS;
            case COMMAND -> commandNanos;
        };
    }
}
