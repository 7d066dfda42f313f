package io.concordat.benchmark.load;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;

/**
 * The load of a process on a large table of accounts. It takes one more order: {@code catch-up} waits until the relay
 * has delivered a message for each answered transfer, and answers {@code caught-up CALLS 0}.
 */
public final class LargeLoad implements Workload {
    public static final int ACCOUNTS = Integer.getInteger("benchmark.accounts", 0);

    /** All numbers have nine digits, so the accounts are created in the order of their names. */
    public static final int FIRST_ACCOUNT = 100_000_000;

    /** The text that each account has in addition to its balance. */
    public static final int DETAILS_LENGTH = 280;

    /** A system whose accounts exist. Each concurrent caller has its own number, counted from 0. Thread-safe. */
    public interface Member {
        /** With {@code expiring}, the transfer also removes expired request ids. */
        CompletableFuture<?> book(int caller, Transfer transfer, boolean expiring) throws Exception;

        /** Fails if there is no such account. */
        CompletableFuture<?> balance(int caller, String account) throws Exception;

        /** A linearizable query that scans accounts for one second. */
        default CompletableFuture<?> scan() {
            throw new UnsupportedOperationException("this system is not measured beside a long query");
        }

        Tally delivered() throws Exception;
    }

    private final Member member;
    private final LongAdder transfers = new LongAdder();
    private final LongAdder reads = new LongAdder();

    private LargeLoad(Member member) {
        this.member = member;
    }

    /** Opens the member, serves until the input ends, and then ends the process. */
    public static void serve(Callable<Member> open) {
        LoadProcess.serve(Operation.TRANSFER, () -> new LargeLoad(open.call()));
    }

    @Override
    public RunningLoad start(Operation operation, int connections, int outstanding) {
        return switch (operation) {
            case READ -> ClosedLoop.ofThreads(outstanding, 1, this::read);
            case TRANSFER_BESIDE_QUERY ->
                new BesideQueries(
                        RandomArrivals.start(outstanding, () -> book(0, false)),
                        ClosedLoop.ofThreads(1, 1, thread -> member.scan()));
            default ->
                ClosedLoop.ofThreads(outstanding, 1, caller -> book(caller, operation == Operation.EXPIRING_TRANSFER));
        };
    }

    private CompletableFuture<?> book(int caller, boolean expiring) throws Exception {
        return member.book(caller, Transfer.random(FIRST_ACCOUNT, ACCOUNTS), expiring)
                .thenRun(transfers::increment);
    }

    private CompletableFuture<?> read(int caller) throws Exception {
        reads.increment();
        int number = FIRST_ACCOUNT + ThreadLocalRandom.current().nextInt(ACCOUNTS);
        return member.balance(caller, Transfer.account(number));
    }

    @Override
    public String answer(String[] order) throws Exception {
        return order[0].equals("catch-up")
                ? LoadProcess.patiently(this::caughtUp, System.nanoTime())
                : Workload.super.answer(order);
    }

    private String caughtUp() throws Exception {
        if (delivered() < transfers.sum()) {
            throw new IOException("the relay has delivered only " + delivered() + " of " + transfers + " transfers");
        }
        return "caught-up " + (transfers.sum() + reads.sum()) + " 0";
    }

    @Override
    public long delivered() throws Exception {
        return member.delivered().transfers();
    }

    @Override
    public boolean leads() {
        return true;
    }

    private record BesideQueries(RunningLoad writes, RunningLoad queries) implements RunningLoad {
        @Override
        public Histogram latencies() {
            return writes.latencies();
        }

        @Override
        public int stop() throws IOException, InterruptedException {
            return queries.stop() + writes.stop();
        }
    }
}
