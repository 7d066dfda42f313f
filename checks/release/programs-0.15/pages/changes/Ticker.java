import io.concordat.api.Subscription;
import io.concordat.api.TypedChanges;
import io.concordat.node.TestCluster;
import java.util.concurrent.CountDownLatch;

public final class Ticker {
    public static void main(String[] args) throws Exception {
        CountDownLatch seen = new CountDownLatch(1);
        var ticker = new TypedChanges.Listener<Ledger.Request, Object>() {
            @Override
            public void applied(TypedChanges<Ledger.Request, Object> batch) {
                batch.changes().forEach(change -> System.out.println("live: " + change.command()));
                seen.countDown();
            }

            @Override
            public void gap(long index) {
                System.out.println("changes up to batch " + index + " are missing");
            }
        };
        try (TestCluster cluster = TestCluster.raft(3).host("ledger", Ledger::new).start()) {
            var ledger = cluster.group("ledger", Ledger.CODEC);
            try (Subscription subscription = ledger.listen(0, ticker)) {
                ledger.call(new Ledger.Add("ann", 5)).get(); // prints live: Add[account=ann, amount=5]
                seen.await();
            }
        }
    }
}
