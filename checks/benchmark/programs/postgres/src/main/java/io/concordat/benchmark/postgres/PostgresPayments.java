package io.concordat.benchmark.postgres;

import io.concordat.benchmark.load.Bank;
import io.concordat.benchmark.load.LoadProcess;
import io.concordat.benchmark.load.PaymentsLoad;
import io.concordat.benchmark.load.Tally;
import io.concordat.benchmark.load.Transfer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** The callers and the relay of PostgreSQL. Arguments: the port of the primary, and the file with the password. */
public final class PostgresPayments implements Bank {
    /** The more transfers are in open transactions, the more often one waits for the lock of an account. */
    private static final int BATCHING_SESSIONS = 8;

    private static final int TRANSFERS_PER_TRANSACTION = 32;

    private record Waiting(Transfer transfer, CompletableFuture<Long> reply) {}

    interface Step {
        void run(Session session) throws SQLException, InterruptedException;
    }

    private final Session admin;
    private final List<Session> callers = new ArrayList<>();
    private final BlockingQueue<Waiting> waiting = new LinkedBlockingQueue<>();
    private final Relay relay = new Relay();

    private PostgresPayments(Session admin) {
        this.admin = admin;
    }

    public static void main(String[] arguments) {
        PaymentsLoad.serve(() -> {
            String password = Files.readString(Path.of(arguments[1])).strip();
            Callable<Session> connect = () -> new Session(Integer.parseInt(arguments[0]), password);
            PostgresPayments bank = new PostgresPayments(LoadProcess.patiently(connect, System.nanoTime()));
            bank.createTables();
            for (int i = 0; i < CALLERS; i++) {
                bank.callers.add(connect.call());
            }
            for (int i = 0; i < BATCHING_SESSIONS; i++) {
                repeat(connect.call(), bank::bookWaiting);
            }
            repeat(connect.call(), bank.relay::deliver);
            return bank;
        });
    }

    /** Nothing here should fail, so a failure ends the process, and PostgreSQL drops out. */
    static void repeat(Session session, Step step) {
        Runnable loop = () -> {
            try {
                while (true) {
                    step.run(session);
                }
            } catch (SQLException | InterruptedException | RuntimeException e) {
                e.printStackTrace(System.err);
                Runtime.getRuntime().halt(1);
            }
        };
        new Thread(loop).start();
    }

    static String script(String resource) throws IOException {
        try (InputStream sql = Objects.requireNonNull(PostgresPayments.class.getResourceAsStream(resource))) {
            return new String(sql.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void createTables() throws IOException, SQLException {
        admin.execute(script("/payments.sql"));
        // The first transfer comes before the order to fill, and needs its accounts.
        openAccounts();
    }

    @Override
    public void openAccounts() throws SQLException {
        admin.execute("insert into balances select 'account-' || n, 0 from generate_series(0, "
                + (Transfer.ACCOUNTS - 1) + ") n on conflict do nothing");
        admin.execute("vacuum analyze balances");
    }

    @Override
    public long book(int caller, Transfer transfer) throws SQLException {
        long number = callers.get(caller).book(transfer);
        relay.wake();
        return number;
    }

    @Override
    public CompletableFuture<Long> submit(Transfer transfer) {
        CompletableFuture<Long> reply = new CompletableFuture<>();
        waiting.add(new Waiting(transfer, reply));
        return reply;
    }

    private void bookWaiting(Session session) throws SQLException, InterruptedException {
        List<Waiting> batch = new ArrayList<>(List.of(waiting.take()));
        waiting.drainTo(batch, TRANSFERS_PER_TRANSACTION - 1);
        List<Transfer> transfers = batch.stream().map(Waiting::transfer).toList();
        List<Long> numbers = session.numbers(
                "select transfer_all(?::uuid[], ?, ?, ?, ?)",
                transfers.stream().map(transfer -> transfer.id().toString()).toArray(String[]::new),
                transfers.stream().map(Transfer::from).toArray(String[]::new),
                transfers.stream().map(Transfer::to).toArray(String[]::new),
                transfers.stream().mapToLong(Transfer::cents).toArray(),
                transfers.stream().map(Transfer::purpose).toArray(String[]::new));
        relay.wake();
        for (int i = 0; i < batch.size(); i++) {
            batch.get(i).reply().complete(numbers.get(i));
        }
    }

    @Override
    public boolean hasCaughtUp() throws SQLException {
        return admin.number("select count(*) from outbox") == 0
                && !relay.isDelivering()
                && admin.number("select count(*) from pg_stat_replication"
                                + " where sync_state = 'quorum' and replay_lsn >= pg_current_wal_flush_lsn()")
                        == 2;
    }

    @Override
    public Tally delivered() {
        return relay.delivered();
    }

    @Override
    public Tally trail() throws SQLException {
        return admin.tally("select * from trail");
    }

    @Override
    public long weightedBalances() throws SQLException {
        return admin.number("select sum(cents * (1 + split_part(account, '-', 2)::int))::bigint from balances");
    }

    @Override
    public boolean leads() {
        return true;
    }
}
