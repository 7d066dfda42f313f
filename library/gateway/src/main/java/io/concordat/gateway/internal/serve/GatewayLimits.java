package io.concordat.gateway.internal.serve;

import java.time.Duration;

/**
 * What callers may make the gateway hold. docs/use/gateway.md states these numbers.
 *
 * @param connections the number of connections that have shown a token
 * @param memoryBytes for all bodies, replies and events that are not small
 * @param head how long a connection may take to show a token
 * @param transfer how long a body may take to arrive, and a response to be read
 * @param idle how long a connection with a token may stay without a request
 */
public record GatewayLimits(
        int connections,
        int streams,
        int bodyBytes,
        long memoryBytes,
        Duration head,
        Duration transfer,
        Duration idle) {
    public static final GatewayLimits USUAL = new GatewayLimits(
            10_000, 1_000, 4 << 20, 128 << 20, Duration.ofSeconds(10), Duration.ofSeconds(30), Duration.ofMinutes(2));

    static final int HEAD_BYTES = 16 << 10;
    /** For heads that are longer than usual. Anybody can send those, so they must not take the room of bodies. */
    static final long LONG_HEADS_BYTES = 32 << 20;
    /** The number of connections bounds bodies and responses up to this size. */
    static final int SMALL_BYTES = 4 << 10;
    /** Room for health checks, and for telling a caller that there are too many connections. */
    static final int SPARE_CONNECTIONS = 256;

    static final Duration LONGEST_WAIT = Duration.ofMinutes(5);
}
