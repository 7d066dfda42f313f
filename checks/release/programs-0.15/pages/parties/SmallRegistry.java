import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.OutboxRelay;
import io.concordat.api.PartyOutboxes;
import io.concordat.api.Query;
import io.concordat.api.StateRequests;
import io.concordat.api.Subscription;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

public class SmallRegistry extends RecordMachine<SmallRegistry.Request> {
    public sealed interface Request {}
    public record Issue(String id, String plant) implements Request, Command.Returning<String> {}
    public record Notices(String company) implements Request, Query.Returning<SortedMap<Long, String>> {}
    public record Seen(String company, long through) implements Request, Command.Returning<Boolean> {}

    static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);

    public SmallRegistry() {
        super(CODEC);
    }

    /** The keys member-a and a.shop belong to company a. A key such as auditor belongs to none. */
    static String companyOf(Command context) {
        String name = context.clientName().orElse("");
        return name.matches("member-\\w+|\\w+\\..+") ? name.replaceAll("^member-|\\..*", "") : null;
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        var ids = new StateRequests<>(state, "ids", this, Duration.ofDays(7)).forCommand(Issue.class);
        var outboxes = new PartyOutboxes<>(state, "notices", Codec.UTF8, SmallRegistry::companyOf);
        on.command(Issue.class, (issue, context) -> {
            String company = companyOf(context);
            if (company == null) {
                return "your key belongs to no company";
            }
            return ids.oncePer(company, issue.id(), context, "the id is in use", () -> {
                outboxes.add(company, "certified " + issue.plant(), context);
                return "issued to " + company;
            });
        });
        on.query(Notices.class, (notices, context) -> outboxes.unsent(notices.company()));
        on.command(Seen.class, (seen, context) -> outboxes.sent(seen.company(), seen.through(), context));
    }

    public static void main(String[] args) throws Exception {
        try (TestCluster cluster = TestCluster.pbft(4).host("registry", SmallRegistry::new).start()) {
            var a = cluster.group("registry", CODEC, "member-a").within(Duration.ofMinutes(1));
            var b = cluster.group("registry", CODEC, "b.shop").within(Duration.ofMinutes(1));
            System.out.println(a.call(new Issue("1", "dam")).get()); // prints issued to a
            System.out.println(b.call(new Issue("1", "dam")).get()); // prints issued to b

            var received = new CompletableFuture<SortedMap<Long, String>>();
            try (Subscription relay = OutboxRelay.of("notices", Codec.UTF8)
                    .untilRevision11(CODEC, new Notices("b"), through -> new Seen("b", through))
                    .startForParty(b, "b", (origin, batch) -> received.complete(batch))) {
                System.out.println(received.get()); // prints {1=certified dam}
            }
        }
    }
}
