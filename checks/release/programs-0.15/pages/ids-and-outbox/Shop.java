import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.OutboxRelay;
import io.concordat.api.StateOutbox;
import io.concordat.api.StateRequests;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

public class Shop extends RecordMachine<Shop.Request> {
    public sealed interface Request {}
    public record Order(String id, String item) implements Request, Command.Returning<Reply> {}
    public record Sent(long through) implements Request, Command.Returning<Void> {}

    public sealed interface Reply {}
    public record Accepted(long number) implements Reply {}
    public record IdReused() implements Reply {}

    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    public Shop() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var orders = new StateRequests<>(state, "ids", this, Duration.ofHours(24)).forCommand(Order.class);
        var outbox = new StateOutbox<>(state, "shipping", Codec.UTF8);
        on.command(Order.class, (order, context) -> orders.once(order.id(), context, new IdReused(),
                () -> new Accepted(outbox.add("ship " + order.item(), context))));
        on.voidCommand(Sent.class, (sent, context) -> outbox.sent(sent.through(), context));
    }

    public static void main(String[] args) throws Exception {
        try (TestCluster cluster = TestCluster.raft(3).host("shop", Shop::new).start()) {
            var received = new CompletableFuture<String>();
            var relay = OutboxRelay.of("shipping", Codec.UTF8).untilRevision11(CODEC, Sent::new);
            for (int member : cluster.members()) {
                relay.start(cluster.node(member), "shop", (origin, number, message) -> received.complete(message));
            }
            var shop = cluster.group("shop", CODEC).within(Duration.ofMinutes(1));
            shop.call(new Order("7f3a", "tea")).get();
            System.out.println(shop.call(new Order("7f3a", "tea")).get()); // prints Accepted[number=1]
            System.out.println(received.get()); // prints ship tea
        }
    }
}
