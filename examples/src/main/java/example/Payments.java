package example;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A payments ledger with double entry: each transfer takes from one account what it gives to another, so that all
 * balances together are always 0. Money enters and leaves through the account {@code world}, the only one that may be
 * negative.
 *
 * <p>A transfer has an id of the caller's choice. Sent again, for example after a crash of the caller, it is not booked
 * again. Every booking stays in the audit trail.
 */
public final class Payments extends TypedStateMachine<Payments.Request, Payments.Reply> {
    public static final Codec.Pair<Request, Reply> CODEC = RecordCodec.pair(Request.class, Reply.class);
    public static final String WORLD = "world";

    /** What can be asked. */
    public sealed interface Request {
        record Transfer(String id, String from, String to, long cents, String purpose) implements Request {}

        record Balance(String account) implements Request {}

        /** The audit trail behind booking {@code after}, at most 100 bookings. */
        record Trail(long after) implements Request {}

        /** The sum of all balances. */
        record Total() implements Request {}
    }

    /** What is answered. */
    public sealed interface Reply {
        record Booked(long number) implements Reply {}

        record Refused(String reason) implements Reply {}

        record Amount(long cents) implements Reply {}

        record Bookings(List<Booking> bookings) implements Reply {}
    }

    /** One line of the audit trail. {@code clusterNanos}: nanoseconds since the group began. */
    public record Booking(long number, long clusterNanos, Request.Transfer transfer) {}

    private StateMap<Long> balances;
    private StateMap<Booking> trail;
    private StateMap<Long> numbers;

    public Payments() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        balances = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
        trail = new StateMap<>(state, "trail", RecordCodec.of(Booking.class).asOf(version()));
        numbers = new StateMap<>(state, "numbers", RecordCodec.of(Long.class));
    }

    @Override
    protected Reply execute(Request request, Command command) {
        if (!(request instanceof Request.Transfer transfer)) {
            return new Reply.Refused("send questions as queries");
        }
        if (transfer.id() == null || transfer.from() == null || transfer.to() == null) {
            return new Reply.Refused("a transfer needs an id and two accounts");
        }
        Long known = numbers.get("id/" + transfer.id());
        if (known != null) {
            return trail.get(key(known)).transfer().equals(transfer)
                    ? new Reply.Booked(known)
                    : new Reply.Refused("the id " + transfer.id() + " belongs to another transfer");
        }
        if (transfer.cents() <= 0 || transfer.from().equals(transfer.to())) {
            return new Reply.Refused("a transfer moves a positive amount between two accounts");
        }
        long from = balances.getOrDefault(transfer.from(), 0L);
        if (from < transfer.cents() && !transfer.from().equals(WORLD)) {
            return new Reply.Refused(transfer.from() + " has " + from + " cents");
        }
        // An overflow throws: the command is undone, and its caller gets FAILED.
        balances.put(transfer.from(), Math.subtractExact(from, transfer.cents()));
        balances.put(transfer.to(), Math.addExact(balances.getOrDefault(transfer.to(), 0L), transfer.cents()));
        long number = numbers.getOrDefault("last", 0L) + 1;
        numbers.put("last", number);
        numbers.put("id/" + transfer.id(), number);
        trail.put(key(number), new Booking(number, command.clusterNanos(), transfer));
        return new Reply.Booked(number);
    }

    @Override
    protected Reply answer(Request request, Query query) {
        if (request instanceof Request.Balance balance) {
            return new Reply.Amount(balances.getOrDefault(balance.account(), 0L));
        }
        if (request instanceof Request.Total) {
            long[] total = new long[1];
            balances.forEach("", (account, cents) -> total[0] += cents);
            return new Reply.Amount(total[0]);
        }
        if (request instanceof Request.Trail after) {
            List<Booking> found = new ArrayList<>();
            long newest = numbers.getOrDefault("last", 0L);
            long seen = Math.max(0, Math.min(after.after(), newest));
            for (long number = seen + 1; number <= Math.min(newest, seen + 100); number++) {
                found.add(trail.get(key(number)));
            }
            return new Reply.Bookings(found);
        }
        return new Reply.Refused("send transfers as commands");
    }

    /** Keys are in the order of their text. The default locale may have other digits on another member. */
    private static String key(long number) {
        return String.format(Locale.ROOT, "%019d", number);
    }

    /**
     * Three members in this process; the one that leads is stopped between two transfers. {@code pbft} as an argument:
     * four.
     */
    public static void main(String[] args) throws Exception {
        TestCluster.Builder members = List.of(args).contains("pbft") ? TestCluster.pbft(4) : TestCluster.raft(3);
        try (TestCluster cluster = members.host("payments", Payments::new).start()) {
            TypedGroup<Request, Reply> payments = cluster.group("payments", CODEC);
            System.out.println(payments.submit(new Request.Transfer("t1", WORLD, "alice", 10_000, "salary"))
                    .get());
            int leader = cluster.leader("payments");
            cluster.stop(leader);
            System.out.println("member " + leader + " has led and is stopped now");
            Request.Transfer rent = new Request.Transfer("t2", "alice", "bob", 7_500, "rent");
            System.out.println(payments.submit(rent).get());
            System.out.println("the same again: " + payments.submit(rent).get());
            System.out.println(payments.submit(new Request.Transfer("t3", "alice", "bob", 7_500, "rent"))
                    .get());
            Reply trail = payments.query(new Request.Trail(0)).get();
            ((Reply.Bookings) trail).bookings().forEach(System.out::println);
            System.out.println("all balances together: "
                    + payments.query(new Request.Total()).get());
        }
    }
}
