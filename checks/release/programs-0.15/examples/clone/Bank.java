package example;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.protocol.Receipt;
import io.concordat.remote.ConcordatClient;
import io.concordat.remote.Receipts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A ledger that several organisations share. An account belongs to the client of its name, who may overdraw it by 100.
 * Commands and replies are text, so that an auditor can read them in a receipt.
 *
 * <p>It needs a PBFT cluster with the group {@code ledger} and named clients. Run {@code examples/run Bank start DIR}
 * for each member, and {@code examples/run Bank send DIR 'shop-a pays shop-b 30'} with a client's directory. {@link
 * Registry} is the complete example for independent parties.
 */
public final class Bank implements StateMachine {
    private static final String GROUP = "ledger";
    private static final long CREDIT = 100;
    private static final Pattern PAYMENT = Pattern.compile("(\\S{1,80}) pays (\\S{1,80}) ([1-9][0-9]{0,8})");

    @SuppressWarnings("NullAway.Init") // open is called before any request
    private KeyedState balances;

    @Override
    public void open(KeyedState state) {
        balances = state;
    }

    @Override
    public Bytes apply(Command command) {
        Matcher payment = PAYMENT.matcher(command.bytes().toUtf8());
        if (!payment.matches()) {
            return Bytes.utf8("refused: expected FROM pays TO AMOUNT");
        }
        String from = payment.group(1);
        long amount = Long.parseLong(payment.group(3));
        if (!command.clientName().equals(Optional.of(from))) {
            return Bytes.utf8("refused: not your account");
        }
        if (balance(from) - amount < -CREDIT) {
            return Bytes.utf8("refused: not enough credit");
        }
        add(from, -amount);
        add(payment.group(2), amount);
        return Bytes.utf8("paid");
    }

    /** The balance of the account that the query names. */
    @Override
    public Bytes query(Query query) {
        return Bytes.utf8(Long.toString(balance(query.bytes().toUtf8())));
    }

    private long balance(String account) {
        Bytes stored = balances.get(Bytes.utf8(account));
        return stored == null ? 0 : Long.parseLong(stored.toUtf8());
    }

    private void add(String account, long amount) {
        balances.put(Bytes.utf8(account), Bytes.utf8(Long.toString(balance(account) + amount)));
    }

    public static Node start(Path directory) throws Exception {
        return Concordat.node(directory).host(GROUP, Bank::new).start();
    }

    /** Sends a command as the client in {@code directory}, saves {@code receipt.json} there, and returns the reply. */
    public static String send(Path directory, String command) throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(
                directory.resolve("client.toml"), directory.resolve("cluster.toml"), Duration.ofMinutes(1))) {
            Receipts receipts = client.receipts(GROUP);
            Receipt receipt = receipts.submit(Bytes.utf8(command)).get();
            Files.writeString(directory.resolve("receipt.json"), receipts.toJson(receipt));
            return receipt.outcome().bytes().toUtf8();
        }
    }

    public static void main(String[] args) throws Exception {
        if (args.length == 2 && args[0].equals("start")) {
            Node node = start(Path.of(args[1]));
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            System.out.println("node " + node.id() + " has started");
            Thread.currentThread().join();
        } else if (args.length == 3 && args[0].equals("send")) {
            System.out.println(send(Path.of(args[1]), args[2]));
        } else {
            System.err.println("usage: Bank start DIR, or Bank send DIR 'FROM pays TO AMOUNT'");
            System.exit(2);
        }
    }
}
