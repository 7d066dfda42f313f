package io.concordat.benchmark.postgres;

import io.concordat.benchmark.load.Bank;
import io.concordat.benchmark.load.LargeLoad;
import io.concordat.benchmark.load.LoadProcess;
import io.concordat.benchmark.load.Tally;
import io.concordat.benchmark.load.Transfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** The callers and the relay of one server with a large table. It takes the arguments of {@link PostgresPayments}. */
public final class PostgresLarge implements LargeLoad.Member {
    private final List<Session> callers = new ArrayList<>();
    private final Relay relay = new Relay();

    private PostgresLarge() {}

    public static void main(String[] arguments) {
        LargeLoad.serve(() -> {
            String password = Files.readString(Path.of(arguments[1])).strip();
            Callable<Session> connect = () -> new Session(Integer.parseInt(arguments[0]), password);
            Session admin = LoadProcess.patiently(connect, System.nanoTime());
            fill(admin);
            PostgresLarge bank = new PostgresLarge();
            for (int i = 0; i < Bank.CALLERS; i++) {
                bank.callers.add(connect.call());
            }
            PostgresPayments.repeat(admin, bank.relay::deliver);
            return bank;
        });
    }

    private static void fill(Session admin) throws IOException, SQLException {
        admin.execute("set allow_in_place_tablespaces = on");
        admin.execute("create tablespace cold location ''");
        admin.execute(PostgresPayments.script("/large.sql")
                .replace(":first", Integer.toString(LargeLoad.FIRST_ACCOUNT))
                .replace(":last", Integer.toString(LargeLoad.FIRST_ACCOUNT + LargeLoad.ACCOUNTS - 1))
                .replace(":details", "x".repeat(LargeLoad.DETAILS_LENGTH)));
        admin.execute("vacuum analyze accounts");
        admin.execute("checkpoint");
    }

    @Override
    public CompletableFuture<?> book(int caller, Transfer transfer, boolean expiring) throws SQLException {
        long number = callers.get(caller).book(transfer);
        relay.wake();
        return CompletableFuture.completedFuture(number);
    }

    @Override
    public CompletableFuture<?> balance(int caller, String account) throws SQLException {
        return CompletableFuture.completedFuture(
                callers.get(caller).number("select cents from accounts where account = ?", account));
    }

    @Override
    public Tally delivered() {
        return relay.delivered();
    }
}
