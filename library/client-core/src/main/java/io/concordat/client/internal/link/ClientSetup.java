package io.concordat.client.internal.link;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.crypto.Signer;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.runtime.HostRuntime;
import io.concordat.transport.Transport.ClientDialer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a client.
 *
 * @param cluster the cluster's id, 16 bytes
 * @param group the group's number on the wire
 * @param nodes the numbers of the nodes, as used by the dialer
 * @param clientKey this client's Ed25519 public key, 32 bytes; in an insecure cluster any 32 bytes
 * @param signer signs bundles; null only for an insecure cluster
 * @param callbacks completes futures and calls listeners. Needs spare threads if callbacks block
 * @param replies how many equal replies make a result; depends on the cluster's protocol
 */
public record ClientSetup(
        Bytes cluster,
        int group,
        List<Integer> nodes,
        Bytes clientKey,
        @Nullable Signer signer,
        ClientDialer dialer,
        HostRuntime runtime,
        Executor callbacks,
        Limits limits,
        Timeouts timeouts,
        ReplyRule replies) {
    public ClientSetup {
        nodes = nodes.stream().sorted().distinct().toList();
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("a client needs at least one node to ask");
        }
        if (clientKey.length() != 32) {
            throw new IllegalArgumentException("a client key has 32 bytes, not " + clientKey.length());
        }
    }

    /**
     * The client's own timeouts, in nanoseconds; each call has its deadline besides.
     *
     * @param attempt how long to wait for a connection, and for an answer before the request is sent again. It may
     *     exceed a usual failover, because a broken connection and a silent leader are detected without it
     * @param firstBackoff the first pause between attempts; doubled per failure, with jitter
     * @param longestBackoff the longest pause while looking for the leader
     * @param busyBackoff the longest pause after BUSY, and every pause once the retry budget is spent
     * @param alone under PBFT, how long only the primary has a command before it is sent to all members
     * @param suspicion for how long a node whose connection has failed is not tried as the leader
     */
    public record Timeouts(
            long attempt, long alone, long firstBackoff, long longestBackoff, long busyBackoff, long suspicion) {
        public static final Timeouts DEFAULTS =
                new Timeouts(millis(2_000), millis(200), millis(5), millis(100), millis(1_000), millis(300));

        public Timeouts {
            long least = Math.min(Math.min(attempt, firstBackoff), Math.min(longestBackoff, busyBackoff));
            if (Math.min(least, alone) <= 0 || suspicion < 0) {
                throw new IllegalArgumentException("the timeouts of a client must be positive");
            }
        }

        private static long millis(long millis) {
            return Duration.ofMillis(millis).toNanos();
        }
    }
}
