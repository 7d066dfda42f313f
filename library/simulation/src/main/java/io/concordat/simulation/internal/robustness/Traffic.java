package io.concordat.simulation.internal.robustness;

import java.time.Duration;

/**
 * What the correct clients send. None pauses between commands, because pauses would hide a longer latency.
 *
 * @param groups the number of groups of the cluster; the clients use the first four at most
 * @param outstanding commands of each client
 * @param commandNanos that the state machine needs
 */
public record Traffic(int groups, int outstanding, int commandBytes, long commandNanos) {
    /** Each has a key of its own. */
    static final int CLIENTS = 4;

    /** Its rate follows from the latency. */
    static final Traffic LIGHT = new Traffic(1, 1, 0, 0);

    /** Its batches are too large to be verified by the thread that reads them. */
    static final Traffic LARGE = new Traffic(2, 1, 40_000, 0);

    /** It makes the logs of several groups long. */
    static final Traffic MEDIUM = new Traffic(4, 1, 2_000, 0);

    /** It keeps a slow state machine busy, so its rate shows the clients' share of that machine. */
    static final Traffic SATURATING = new Traffic(1, 128, 0, 2_000_000);

    static final Traffic AMONG_TENANTS = new Traffic(32, 1, 0, 0);

    /**
     * How long the warm-up lasts, and then the measurement without a fault. Both fit into a first turn of 5 s, so that
     * the cost of rotation counts as a loss. A slow machine needs longer, because it replies in large batches.
     */
    Duration baseline() {
        return Duration.ofSeconds(commandNanos == 0 ? 2 : 10);
    }
}
