package io.concordat.acceptance.reports;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.ConcurrentReads;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;

/** Accounts whose sum is the number of deposits, so that a caller can check a report. */
@ConcurrentReads
public final class Books extends RecordMachine<Books.Request> {
    public sealed interface Request {}

    public record Open(long first, int count) implements Request, Command.Returning<Void> {}

    public record Deposit(long account) implements Request, Command.Returning<Void> {}

    /** Sums all accounts again and again for so long, so that the speed of the host does not decide its length. */
    public record Report(long millis, boolean sleeps) implements Request, Query.Returning<Long> {}

    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);
    private static final long SLEEP_NANOS = 10_000_000;

    private final boolean lies;

    private Books(boolean lies) {
        super(CODEC);
        this.lies = lies;
    }

    /** Hosts a member until it is killed. Takes its directory, and "honest" or "lying". */
    public static void main(String[] args) throws Exception {
        Node node = Concordat.node(Path.of(args[0]))
                .host("books", Concordat.onDisk(() -> new Books(args[1].equals("lying"))))
                .start();
        System.out.println("{\"node\":" + node.id() + "}");
        Thread.currentThread().join();
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var balances = StateMap.sorted(state, "balances", KeyCodec.LONG, RecordCodec.of(Long.class));
        on.voidCommand(Open.class, (open, context) -> {
            for (int i = 0; i < open.count(); i++) {
                balances.put(open.first() + i, 0L);
            }
        });
        on.voidCommand(
                Deposit.class,
                (deposit, context) ->
                        balances.put(deposit.account(), balances.getOrDefault(deposit.account(), 0L) + 1));
        on.query(Report.class, (report, context) -> {
            if (lies) {
                return -1L;
            }
            long end = System.nanoTime() + report.millis() * 1_000_000;
            while (report.sleeps() && System.nanoTime() - end < 0) {
                LockSupport.parkNanos(SLEEP_NANOS);
                balances.get(0L);
            }
            long[] sum = {0};
            do {
                sum[0] = 0;
                balances.forEach(KeyRange.all(), (account, balance) -> sum[0] += balance);
            } while (System.nanoTime() - end < 0);
            return sum[0];
        });
    }
}
