package io.concordat.benchmark.load;

/** The load that one process can put on its system. */
interface Workload {
    ClosedLoop start(Operation operation, int connections, int outstanding);

    /** In how many groups this process embeds the member that leads. */
    default long groupsLed() {
        return 0;
    }
}
