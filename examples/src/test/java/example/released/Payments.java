package example.released;

import io.concordat.api.Access;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.OutboxRelay;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMap;
import io.concordat.api.StateOutbox;
import io.concordat.api.StateRequests;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A payments ledger with double entry: each transfer takes from one account what it gives to another, so that all
 * balances together are always 0. Money enters and leaves through the account {@code world}, the only one that may be
 * negative.
 *
 * <p>A transfer has an id of the caller's choice. If it is sent again within a day, for example after a crash of the
 * caller, it gets its first reply. Every booking stays in the audit trail, and an outbox reports it to another system.
 * See docs/use/ids-and-outbox.md.
 */
public final class Payments extends TypedStateMachine<Payments.Request, Payments.Reply> {
    public static final Codec.Pair<Request, Reply> CODEC = RecordCodec.pair(Request.class, Reply.class);
    public static final String WORLD = "world";

    /** Every member starts it. It delivers each booked transfer, with the number of its booking. */
    public static final OutboxRelay<Request.Transfer> RELAY =
            OutboxRelay.of("notices", RecordCodec.of(Request.Transfer.class));

    /** What can be asked. */
    public sealed interface Request {
        record Transfer(String id, String from, String to, long cents, String purpose) implements Request {}

        record Balance(String account) implements Request {}

        /** The audit trail behind booking {@code after}, at most 100 bookings. */
        record Trail(long after) implements Request {}

        /** The sum of all balances. */
        record Total() implements Request {}

        /** The relay's query. */
        record Unsent() implements Request {}

        /** The relay's acknowledgement. */
        record Sent(long through) implements Request {}
    }

    /** What is answered. */
    public sealed interface Reply {
        record Booked(long number) implements Reply {}

        record Declined(String reason) implements Reply {}

        record Amount(long cents) implements Reply {}

        record Bookings(List<Booking> bookings) implements Reply {}

        record Notices(Map<Long, Request.Transfer> transfers) implements Reply {}

        record Done() implements Reply {}
    }

    /** One line of the audit trail. {@code clusterNanos}: nanoseconds since the group began. */
    public record Booking(long number, long clusterNanos, Request.Transfer transfer) {}

    private StateMap<Long> balances;
    private SortedStateMap<Long, Booking> trail;
    private StateRequests<Request, Reply> requests;
    private StateOutbox<Request.Transfer> outbox;

    public Payments() {
        super(CODEC);
    }

    @Override
    public void open(KeyedState state) {
        balances = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
        trail = StateMap.sorted(
                state, "trail", KeyCodec.LONG, RecordCodec.of(Booking.class).asOf(version()));
        requests = new StateRequests<>(state, "ids", this, Duration.ofHours(24));
        outbox = new StateOutbox<>(
                        state, "notices", RecordCodec.of(Request.Transfer.class).asOf(version()))
                .trustingMembers();
    }

    @Override
    protected Reply execute(Request request, Command command) {
        if (request instanceof Request.Sent sent) {
            outbox.sent(sent.through(), command);
            return new Reply.Done();
        }
        if (!(request instanceof Request.Transfer transfer)) {
            throw new IllegalArgumentException("not a command: " + request);
        }
        if (transfer.id() == null || transfer.id().isEmpty()) {
            return new Reply.Declined("a transfer needs an id");
        }
        Reply ifReused = new Reply.Declined("the id belongs to another transfer");
        return requests.once(transfer.id(), command, ifReused, () -> book(transfer, command));
    }

    private Reply book(Request.Transfer transfer, Command command) {
        if (transfer.from() == null || transfer.to() == null || transfer.from().equals(transfer.to())) {
            return new Reply.Declined("a transfer needs two accounts");
        }
        if (transfer.cents() <= 0) {
            return new Reply.Declined("a transfer moves a positive amount");
        }
        long from = balances.getOrDefault(transfer.from(), 0L);
        if (from < transfer.cents() && !transfer.from().equals(WORLD)) {
            return new Reply.Declined(transfer.from() + " has " + from + " cents");
        }
        // An overflow throws: the command is undone, and its caller gets FAILED.
        balances.put(transfer.from(), Math.subtractExact(from, transfer.cents()));
        balances.put(transfer.to(), Math.addExact(balances.getOrDefault(transfer.to(), 0L), transfer.cents()));
        long number = outbox.add(transfer, command);
        trail.put(number, new Booking(number, command.clusterNanos(), transfer));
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
        if (request instanceof Request.Trail page) {
            KeyRange range = KeyRange.all().after(trail.key(page.after())).limit(100);
            return new Reply.Bookings(
                    trail.entries(range).stream().map(Map.Entry::getValue).toList());
        }
        if (request instanceof Request.Unsent) {
            return new Reply.Notices(outbox.unsent());
        }
        throw new IllegalArgumentException("not a query: " + request);
    }

    /** A key that may write only {@code accounts/} can transfer money, but cannot discard notices. */
    @Override
    protected Access commandAccess(Request request) {
        return request instanceof Request.Transfer transfer
                ? Access.write("accounts/" + transfer.from())
                : Access.WRITE_ALL;
    }

    @Override
    protected Access queryAccess(Request request) {
        return request instanceof Request.Balance balance
                ? Access.read("accounts/" + balance.account())
                : Access.READ_ALL;
    }

    /** Stands for the other system. A real one stores its highest number in the transaction that handles the notice. */
    private static final class Inbox {
        final BlockingQueue<String> notices = new LinkedBlockingQueue<>();
        private long highest;

        synchronized void receive(String origin, long number, Request.Transfer transfer) {
            if (number > highest) {
                highest = number;
                notices.add("notice " + number + ": " + transfer.purpose());
            }
        }
    }

    /**
     * Three members in this process; the one that leads is stopped between two transfers. {@code pbft} as an argument:
     * four.
     */
    public static void main(String[] args) throws Exception {
        TestCluster.Builder members = List.of(args).contains("pbft") ? TestCluster.pbft(4) : TestCluster.raft(3);
        try (TestCluster cluster = members.host("payments", Payments::new).start()) {
            Inbox inbox = new Inbox();
            for (int member : cluster.members()) {
                RELAY.start(cluster.node(member), "payments", inbox::receive);
            }
            // One patient call, and no loop: it retries by itself while the group has no leader.
            TypedGroup<Request, Reply> payments =
                    cluster.group("payments", CODEC).within(Duration.ofMinutes(1));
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
            System.out.println(inbox.notices.take());
            System.out.println(inbox.notices.take());
        }
    }
}
