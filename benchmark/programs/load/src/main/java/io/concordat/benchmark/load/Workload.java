package io.concordat.benchmark.load;

/** The load that one process can put on its system. */
interface Workload {
    /** For an operation that {@link Operation#arrives}, {@code outstanding} is the number per second. */
    RunningLoad start(Operation operation, int connections, int outstanding);

    /** Creates the state that the turns need. One process of a system does so, before the first turn. */
    default void fill() throws Exception {}

    /** In how many groups this process embeds the member that leads. */
    default long groupsLed() {
        return 0;
    }
}
