import io.concordat.remote.ConcordatClient;
import io.concordat.services.lock.Election;
import io.concordat.services.lock.FencedResource;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

public final class Orders {
    public static void main(String[] args) throws Exception {
        // What the lock protects: it refuses smaller fences than it has seen.
        FencedResource<List<String>> orders = new FencedResource<>(new ArrayList<>());
        try (ConcordatClient client = ConcordatClient.connect(Path.of("c/client.toml"))) {
            LockClient locks = client.locks();
            try (HeldLock held = locks.acquire("orders/42", Duration.ofSeconds(5))) {
                orders.use(held.fence(), list -> list.add("paid"));
                System.out.println("held: " + held.isHeld()); // prints held: true
            }

            CountDownLatch elected = new CountDownLatch(1);
            try (Election election = Election.join(locks, "scheduler", leadership -> {
                System.out.println("this process leads"); // prints this process leads
                elected.countDown();
                while (leadership.isHeld()) {
                    Thread.sleep(100); // the work of the leader; the thread is interrupted when the leadership is lost
                }
            })) {
                elected.await();
            }
        }
    }
}
