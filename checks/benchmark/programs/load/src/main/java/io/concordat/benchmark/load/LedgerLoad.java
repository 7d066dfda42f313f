package io.concordat.benchmark.load;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** The load of a program on the ledger that it embeds. */
public final class LedgerLoad implements Workload {
    /** The system property that is true if the leader will fail. A peer then keeps its own failure detection. */
    public static final String FAILOVER = "benchmark.failover";

    /** Up to this number, each outstanding call has a blocking thread. Above it, one thread makes all calls. */
    private static final int MOST_THREADS = 64;

    private static final List<String> ACCOUNTS =
            IntStream.range(0, 1_000).mapToObj(i -> "account-" + i).toList();

    private final EmbeddedLedger ledger;

    private LedgerLoad(EmbeddedLedger ledger) {
        this.ledger = ledger;
    }

    /** Starts the member, serves until the input ends, and then ends the process. */
    public static void serve(Callable<EmbeddedLedger> startMember) {
        LoadProcess.serve(Operation.WRITE, () -> new LedgerLoad(startMember.call()));
    }

    @Override
    public RunningLoad start(Operation operation, int connections, int outstanding) {
        Callable<CompletableFuture<?>> call =
                switch (operation) {
                    case WRITE, ARRIVING_WRITE -> this::write;
                    case READ, ARRIVING_READ -> () -> ledger.balance(anyAccount());
                    case LOCAL_READ -> () -> ledger.localBalance(anyAccount());
                    default -> throw new IllegalArgumentException("a ledger has no operation " + operation);
                };
        if (operation.arrives()) {
            return RandomArrivals.start(outstanding, call);
        }
        int threads = outstanding <= MOST_THREADS ? outstanding : 1;
        return ClosedLoop.ofThreads(threads, outstanding / threads, thread -> call.call());
    }

    @Override
    public CompletableFuture<Long> write() throws Exception {
        return ledger.add(anyAccount(), 1);
    }

    @Override
    public boolean leads() {
        return ledger.leads();
    }

    private static String anyAccount() {
        return ACCOUNTS.get(ThreadLocalRandom.current().nextInt(ACCOUNTS.size()));
    }
}
