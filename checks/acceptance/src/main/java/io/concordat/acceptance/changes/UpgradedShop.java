package io.concordat.acceptance.changes;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Index;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.OutboxRelay;
import io.concordat.api.PartyOutboxes;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.StateOutbox;
import io.concordat.api.StateRequests;
import io.concordat.api.Timers;
import io.concordat.api.TypedGroup;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordKeyCodec;
import io.concordat.records.RecordMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;

/**
 * A member of a shop with an index, timers, request ids and both kinds of outbox, which also places orders. Arguments:
 * its directory, and one for the receivers' files. It reads the file {@code over} there to end its load.
 *
 * <p>The script undoes the upgrade step of the relays in this file, to get the program of release 0.15.
 */
public final class UpgradedShop extends RecordMachine<UpgradedShop.Request> {
    private static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);
    private static final String PARTY = "office";

    public sealed interface Request {}

    public record Order(String id) implements Request, Command.Returning<Boolean> {}

    /** The orders that the index lists as shipped. */
    public record Shipped() implements Request, Query.Returning<Long> {}

    public record Sent(long through) implements Request, Command.Returning<Void> {}

    public record Notices() implements Request, Query.Returning<SortedMap<Long, String>> {}

    public record Seen(long through) implements Request, Command.Returning<Boolean> {}

    private UpgradedShop() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        StateMap<String> orders = new StateMap<>(state, "orders", Codec.UTF8);
        Index<String, String> byStage = orders.index("byStage", RecordKeyCodec.of(String.class), stage -> stage);
        var ids = new StateRequests<>(state, "ids", this, Duration.ofDays(1)).forCommand(Order.class);
        var outbox = new StateOutbox<>(state, "out", Codec.UTF8);
        outbox.trustingMembers();
        var notices = new PartyOutboxes<>(state, "notices", Codec.UTF8, caller -> PARTY);
        Timers<String> shipping = on.timers("shipping", Codec.UTF8, (id, at) -> {
            orders.put(id, "shipped");
            outbox.add("shipped " + id, at);
        });
        on.command(
                Order.class,
                (order, context) -> ids.once(order.id(), context, false, () -> {
                    orders.put(order.id(), "ordered");
                    outbox.add("ordered " + order.id(), context);
                    notices.add(PARTY, "ordered " + order.id(), context);
                    if (order.id().endsWith("0")) {
                        shipping.at(order.id(), context.date().plusSeconds(3), context);
                    } else {
                        shipping.after(order.id(), Duration.ofSeconds(3), context);
                    }
                    return true;
                }));
        on.query(Shipped.class, (query, context) -> byStage.at("shipped").count());
        on.voidCommand(Sent.class, (sent, context) -> outbox.sent(sent.through(), context));
        on.query(Notices.class, (query, context) -> notices.unsent(PARTY));
        on.command(Seen.class, (seen, context) -> notices.sent(PARTY, seen.through(), context));
    }

    public static void main(String[] args) throws Exception {
        Node node =
                Concordat.node(Path.of(args[0])).host("shop", UpgradedShop::new).start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        Path shared = Path.of(args[1]);
        var shop = node.group("shop", CODEC).within(Duration.ofMinutes(3));
        relayAsLeader(node, new FileReceiver(shared.resolve("out")));
        relayAsParty(shop, new FileReceiver(shared.resolve("notices")));
        while (true) {
            if (Files.exists(shared.resolve("over"))) {
                System.out.println("shipped " + shop.call(new Shipped()).get());
                Thread.sleep(500);
            } else {
                order(shop, ProcessHandle.current().pid() + "-" + System.nanoTime() / 1_000);
                Thread.sleep(50);
            }
        }
    }

    private static void order(TypedGroup<Request, Object> shop, String id) throws InterruptedException {
        try {
            System.out.println("ordered " + id + " " + shop.call(new Order(id)).get());
        } catch (ExecutionException e) {
            System.out.println("failed " + id + " " + e.getCause());
        }
    }

    private static void relayAsLeader(Node node, FileReceiver receiver) {
        var relay = OutboxRelay.of("out", Codec.UTF8).untilRevision11(CODEC, Sent::new);
        var unused = relay.start(node, "shop", 100, receiver::receive);
    }

    private static void relayAsParty(TypedGroup<Request, Object> shop, FileReceiver receiver) {
        var relay = OutboxRelay.of("notices", Codec.UTF8).untilRevision11(CODEC, new Notices(), Seen::new);
        var unused = relay.startForParty(shop, PARTY, receiver::receive);
    }
}
