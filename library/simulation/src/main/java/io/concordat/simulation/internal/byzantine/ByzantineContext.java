package io.concordat.simulation.internal.byzantine;

import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.ByzantineBehaviour.ColludingClient;
import io.concordat.simulation.ByzantineBehaviour.Scope;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What Byzantine replicas of one node can use.
 *
 * @param messagesPerSecond what a flooding replica sends to each of the others
 * @param client null when no client colludes
 * @param attacks on fields of messages, over all starts of the node
 * @param begun until it is true, the node passes its events and messages on unchanged
 */
public record ByzantineContext(
        int messagesPerSecond, @Nullable ColludingClient client, FieldAttacks attacks, BooleanSupplier begun) {
    public ByzantineContext {
        if (messagesPerSecond < 1) {
            throw new IllegalArgumentException("a flood of " + messagesPerSecond + " messages per second");
        }
    }

    /** For one start of a real node. */
    public ByzantineContext(int messagesPerSecond, @Nullable ColludingClient client) {
        this(
                messagesPerSecond,
                client,
                new FieldAttacks(Scope.of(SeededRandom.fromEntropy().nextLong())),
                () -> true);
    }
}
