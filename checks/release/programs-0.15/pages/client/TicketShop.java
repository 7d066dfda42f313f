import io.concordat.api.OutcomeException;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import java.nio.file.Path;

public final class TicketShop {
    public static void main(String[] args) {
        try (ConcordatClient client = ConcordatClient.connect(Path.of("c/client.toml"))) {
            CounterClient counters = client.counters();
            counters.set("tickets", 1).join().orThrow();
            for (int buyer = 1; buyer <= 2; buyer++) {
                CounterResult result = counters.addBounded("tickets", -1, 0, 1_000).join();
                if (result instanceof CounterResult.Value) {
                    System.out.println("buyer " + buyer + " has a ticket"); // prints buyer 1 has a ticket
                } else if (result instanceof CounterResult.Refused refused) {
                    System.out.println("buyer " + buyer + ": sold out, " + refused.code()); // prints buyer 2: sold out
                } else {
                    System.out.println("no answer in time: the ticket may have been sold");
                }
            }
        } catch (OutcomeException e) {
            System.out.println("the cluster did not answer: " + e.getMessage());
        }
    }
}
