package io.concordat.benchmark.load;

import java.util.concurrent.CompletableFuture;

/** The load that one process can put on its system. */
interface Workload {
    /** For an operation that {@link Operation#arrives}, {@code outstanding} is the number per second. */
    RunningLoad start(Operation operation, int connections, int outstanding);

    /** Begins one write, for {@link SteadyWrites}. */
    default CompletableFuture<Long> write() throws Exception {
        throw new UnsupportedOperationException("this load has no single writes");
    }

    /** Creates the state that the turns need. One process of a system does so, before the first turn. */
    default void fill() throws Exception {}

    /** Carries out an order other than a turn, and returns the line that answers it. */
    default String answer(String[] order) throws Exception {
        return switch (order[0]) {
            case "leads" -> "leads " + leads();
            case "fill" -> {
                fill();
                yield "filled";
            }
            default -> throw new IllegalArgumentException("unknown order " + order[0]);
        };
    }

    /** How many messages of its outbox the whole system has delivered so far. */
    default long delivered() throws Exception {
        return 0;
    }

    /** Whether this process embeds the member that leads. */
    default boolean leads() {
        return false;
    }
}
