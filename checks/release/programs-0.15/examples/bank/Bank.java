import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import io.concordat.remote.ConcordatClient;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.Supplier;

/** The accounts on which docs/operate/inspect.md shows how to find a bad command. */
public final class Bank extends RecordMachine<Bank.Payment> {
    public record Payment(UUID id, String account, BigDecimal amount) implements Command.Returning<BigDecimal> {}

    public record Account(BigDecimal balance, UUID lastPayment) {}

    private static final Codec.Pair<Payment, Object> CODEC = RecordCodec.calls(Payment.class);

    public Bank() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var accounts = new StateMap<>(state, "accounts", RecordCodec.of(Account.class));
        on.command(Payment.class, (payment, context) -> {
            Account before = accounts.getOrDefault(payment.account(), new Account(BigDecimal.ZERO, payment.id()));
            BigDecimal balance = before.balance().add(payment.amount());
            accounts.put(payment.account(), new Account(balance, payment.id()));
            return balance;
        });
    }

    /** Returns the new balance. {@code caller}: a directory with a client.toml and a cluster.toml. */
    public static BigDecimal pay(Path caller, String... words) throws Exception {
        UUID id = words.length > 2 ? UUID.fromString(words[2]) : UUID.randomUUID();
        try (ConcordatClient client = ConcordatClient.connect(
                caller.resolve("client.toml"), caller.resolve("cluster.toml"), Duration.ofSeconds(60))) {
            Payment payment = new Payment(id, words[0], new BigDecimal(words[1]));
            return client.group("bank", CODEC).call(payment).get();
        }
    }

    /** With {@code -Dbank.disk=true}, the accounts are on disk. */
    public static Node serve(Path member) throws Exception {
        Supplier<StateMachine> banks = Boolean.getBoolean("bank.disk") ? Concordat.onDisk(Bank::new) : Bank::new;
        return Concordat.node(member).host("bank", banks).start();
    }

    public static void main(String[] args) throws Exception {
        if (args.length >= 4 && args[0].equals("pay")) {
            System.out.println(pay(Path.of(args[1]), Arrays.copyOfRange(args, 2, args.length)));
        } else if (args.length >= 2 && args[0].equals("serve")) {
            for (int i = 1; i < args.length; i++) {
                Runtime.getRuntime().addShutdownHook(new Thread(serve(Path.of(args[i]))::close));
            }
            Thread.currentThread().join();
        } else {
            System.err.println("usage: Bank serve MEMBER-DIR... | Bank pay CLIENT-DIR ACCOUNT AMOUNT [ID]");
            System.exit(2);
        }
    }
}
