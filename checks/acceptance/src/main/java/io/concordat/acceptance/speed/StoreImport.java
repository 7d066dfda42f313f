package io.concordat.acceptance.speed;

import io.concordat.Concordat;
import io.concordat.acceptance.speed.LedgerImport.Add;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedGroup;
import io.concordat.bytes.Bytes;
import io.concordat.node.RocksDbStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

/**
 * A program of store-import.sh. It hosts a member, does its task, prints one JSON line, and continues to serve.
 *
 * <pre>
 * DIRECTORY PEERS store|heap ACCOUNTS NAME serve
 * DIRECTORY PEERS store|heap ACCOUNTS NAME load UPDATES
 * DIRECTORY PEERS store|heap ACCOUNTS NAME check UPDATES POSITION
 * </pre>
 */
public final class StoreImport {
    private final TypedGroup<Add, Long> ledger;
    private final int accounts;

    /** The same ledger, with another place for its state. */
    private record InStore(StateMachine ledger, KeyedStore store) implements StateMachine {
        @Override
        public DurableStore durableStore() {
            return store;
        }

        @Override
        public void open(KeyedState heap) {
            ledger.open(store.state());
        }

        @Override
        public Bytes apply(Command command) {
            return ledger.apply(command);
        }

        @Override
        public Bytes query(Query query) {
            return ledger.query(query);
        }
    }

    private StoreImport(Node node, int accounts) {
        this.ledger = node.group("ledger", LedgerImport.CODEC);
        this.accounts = accounts;
    }

    public static void main(String[] args) throws Exception {
        String name = args[4];
        var member =
                Concordat.node(Path.of(args[0], name)).peers(args[1]).self(name).secret(Path.of(args[0], "secret"));
        try (RocksDbStore store = args[2].equals("store") ? new RocksDbStore(Path.of(args[0], name + "-store")) : null;
                Node node = store == null
                        ? member.set("limits.state-bytes", "1GiB")
                                .host("ledger", LedgerImport::new)
                                .start()
                        : member.set("jvm.heap", "256MiB")
                                .host("ledger", () -> new InStore(new LedgerImport(), store))
                                .start()) {
            StoreImport program = new StoreImport(node, Integer.parseInt(args[3]));
            while (!node.ready()) {
                Thread.sleep(20);
            }
            System.out.println(
                    switch (args[5]) {
                        case "load" -> program.load(Integer.parseInt(args[6]));
                        case "check" -> program.check(Integer.parseInt(args[6]), Long.parseLong(args[7]));
                        default -> "{}";
                    });
            new CountDownLatch(1).await();
        }
    }

    /** The accounts to which the updates add 1; the same in every program. */
    private IntStream updated(int updates) {
        return new SplittableRandom(1).ints(updates, 0, accounts);
    }

    private String load(int updates) {
        String imported = LedgerImport.importAll(ledger, accounts);
        Iterable<Add> all = () -> updated(updates)
                .mapToObj(account -> new Add(LedgerImport.opening(account).account(), 1))
                .iterator();
        long began = System.nanoTime();
        long done = ledger.submitAll(all, (add, balance) -> {
            if (balance < 2) {
                throw new IllegalStateException(add.account() + " has lost its opening balance");
            }
        });
        return String.format(
                Locale.ROOT,
                "{\"import\":%s,\"updateRate\":%d,\"position\":%d}",
                imported,
                done * 1_000_000_000L / (System.nanoTime() - began),
                ledger.position());
    }

    /** Reads the accounts of the first and the last updates from this member's own state. */
    private String check(int updates, long position) {
        Map<Integer, Long> expected = new HashMap<>();
        IntStream.concat(updated(100), updated(updates).skip(updates - 100L))
                .forEach(account ->
                        expected.put(account, LedgerImport.opening(account).amount()));
        updated(updates).forEach(account -> expected.computeIfPresent(account, (same, balance) -> balance + 1));
        TypedGroup<Add, Long> patient = ledger.within(Duration.ofMinutes(10));
        expected.forEach((account, balance) -> {
            long found =
                    patient.queryStale(LedgerImport.opening(account), position).join();
            if (found != balance) {
                throw new IllegalStateException("account " + account + " has " + found + ", not " + balance);
            }
        });
        return "{}";
    }
}
