package io.concordat.benchmark.load;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The load of a process on a bank. It takes two more orders. {@code catch-up} waits until no work is left, and answers
 * {@code caught-up TALLY} with all transfers of this process. {@code audit TALLY} compares the bank with the transfers
 * of all processes, and answers {@code audited}, followed by the figures if they differ.
 */
public final class PaymentsLoad implements Workload {
    private final Bank bank;
    private final Set<Transfer> unanswered = ConcurrentHashMap.newKeySet();
    private final AtomicReference<Tally> sent = new AtomicReference<>(Tally.NONE);

    private PaymentsLoad(Bank bank) {
        this.bank = bank;
    }

    /** Opens the bank, serves until the input ends, and then ends the process. */
    public static void serve(Callable<Bank> open) {
        LoadProcess.serve(Operation.TRANSFER, () -> new PaymentsLoad(open.call()));
    }

    @Override
    public void fill() throws Exception {
        bank.openAccounts();
        Transfer repeated = next();
        long first = bookPatiently(repeated);
        if (bookPatiently(repeated) != first || bank.submit(repeated).get() != first) {
            throw new IOException("a repeated transfer has not got its first reply");
        }
    }

    @Override
    public RunningLoad start(Operation operation, int connections, int outstanding) {
        return outstanding <= Bank.CALLERS
                ? ClosedLoop.ofThreads(
                        outstanding, 1, caller -> CompletableFuture.completedFuture(book(caller, next())))
                : ClosedLoop.ofThreads(1, outstanding, thread -> submit(next()));
    }

    private Transfer next() {
        Transfer transfer = Transfer.random(0, Transfer.ACCOUNTS);
        sent.accumulateAndGet(Tally.of(transfer), Tally::plus);
        unanswered.add(transfer);
        return transfer;
    }

    private long book(int caller, Transfer transfer) throws Exception {
        long number = bank.book(caller, transfer);
        unanswered.remove(transfer);
        return number;
    }

    private long bookPatiently(Transfer transfer) throws Exception {
        return LoadProcess.patiently(() -> book(0, transfer), System.nanoTime());
    }

    private Future<?> submit(Transfer transfer) {
        return bank.submit(transfer).thenRun(() -> unanswered.remove(transfer));
    }

    @Override
    public String answer(String[] order) throws Exception {
        return switch (order[0]) {
            case "catch-up" -> "caught-up " + catchUp().words();
            case "audit" -> "audited" + differencesFrom(Tally.parse(order[1], order[2]));
            default -> Workload.super.answer(order);
        };
    }

    private Tally catchUp() throws Exception {
        // A failed call may or may not have been executed. After its repeat, the audit can be exact.
        for (Transfer transfer : unanswered) {
            var unused = bookPatiently(transfer);
        }
        return LoadProcess.patiently(
                () -> {
                    if (!bank.hasCaughtUp()) {
                        throw new IOException("the relay or a replica does not catch up");
                    }
                    return sent.get();
                },
                System.nanoTime());
    }

    private String differencesFrom(Tally answered) throws Exception {
        Tally trail = bank.trail();
        Tally delivered = bank.delivered();
        long balances = bank.weightedBalances();
        return trail.equals(answered) && delivered.equals(answered) && balances == answered.checksum()
                ? ""
                : " answered " + answered + ", trail " + trail + ", delivered " + delivered + ", balances " + balances;
    }

    @Override
    public long delivered() throws Exception {
        return bank.delivered().transfers();
    }

    @Override
    public boolean leads() {
        return bank.leads();
    }
}
