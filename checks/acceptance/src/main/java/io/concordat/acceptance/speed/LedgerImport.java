package io.concordat.acceptance.speed;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.records.RecordCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A program of ledger-import.sh. It hosts a member, does its task, prints one JSON line, and continues to serve.
 *
 * <pre>
 * DIRECTORY PEERS NAME serve
 * DIRECTORY PEERS NAME import ACCOUNTS
 * DIRECTORY PEERS NAME check ACCOUNTS POSITION
 * </pre>
 */
public final class LedgerImport extends TypedStateMachine<LedgerImport.Add, Long> {
    public record Add(String account, long amount) {}

    static final Codec.Pair<Add, Long> CODEC = RecordCodec.pair(Add.class, Long.class);

    private @Nullable StateMap<Long> balances;

    LedgerImport() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        balances = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
    }

    @Override
    protected Long execute(Add add, Command context) {
        long balance = Objects.requireNonNull(balances).getOrDefault(add.account(), 0L) + add.amount();
        balances.put(add.account(), balance);
        return balance;
    }

    @Override
    protected Long answer(Add add, Query context) {
        return Objects.requireNonNull(balances).getOrDefault(add.account(), 0L);
    }

    public static void main(String[] args) throws Exception {
        try (Node node = Concordat.node(Path.of(args[0], args[2]))
                .peers(args[1])
                .self(args[2])
                .secret(Path.of(args[0], "secret"))
                .set("limits.state-bytes", "1GiB")
                .host("ledger", LedgerImport::new)
                .start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            TypedGroup<Add, Long> ledger = node.group("ledger", CODEC);
            while (!node.ready()) {
                Thread.sleep(20);
            }
            System.out.println(
                    switch (args[3]) {
                        case "import" -> importAll(ledger, Integer.parseInt(args[4]));
                        case "check" -> check(ledger, Integer.parseInt(args[4]), Long.parseLong(args[5]));
                        default -> "{}";
                    });
            new CountDownLatch(1).await();
        }
    }

    static Add opening(int account) {
        return new Add("account-" + account, 1 + account % 20);
    }

    private static void require(Add opening, long balance) {
        if (balance != opening.amount()) {
            throw new IllegalStateException("the balance after " + opening + " is " + balance);
        }
    }

    /** One sequence, with the rate of each tenth of it. */
    static String importAll(TypedGroup<Add, Long> ledger, int accounts) {
        int tenth = accounts / 10;
        long[] nanos = new long[11];
        int[] done = {0};
        nanos[0] = System.nanoTime();
        Iterable<Add> all = () ->
                IntStream.range(0, accounts).mapToObj(LedgerImport::opening).iterator();
        long imported = ledger.submitAll(all, (add, balance) -> {
            require(add, balance);
            if (++done[0] % tenth == 0) {
                nanos[done[0] / tenth] = System.nanoTime();
                System.err.println(done[0] + " accounts");
            }
        });
        return String.format(
                Locale.ROOT,
                "{\"imported\":%d,\"position\":%d,\"rates\":%s}",
                imported,
                ledger.position(),
                IntStream.range(0, 10)
                        .mapToObj(i -> tenth * 1_000_000_000L / (nanos[i + 1] - nanos[i]))
                        .toList());
    }

    /** Reads a sample, with the last account, from this member's own state. */
    private static String check(TypedGroup<Add, Long> ledger, int accounts, long position) {
        TypedGroup<Add, Long> patient = ledger.within(Duration.ofMinutes(10));
        for (int account = accounts - 1; account >= 0; account -= accounts / 100) {
            require(
                    opening(account),
                    patient.queryStale(opening(account), position).join());
        }
        return "{}";
    }
}
