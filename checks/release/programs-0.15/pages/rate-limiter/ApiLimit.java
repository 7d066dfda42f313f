import io.concordat.remote.ConcordatClient;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.limiter.RateLimit;
import java.nio.file.Path;
import java.time.Duration;

public final class ApiLimit {
    public static void main(String[] args) {
        try (ConcordatClient client = ConcordatClient.connect(Path.of("c/client.toml"))) {
            LimiterClient limits = client.limits();
            limits.store("api/*", RateLimit.of(3, Duration.ofHours(1))).join(); // for all names that begin with api/
            System.out.println(limits.take("api/tenant-1", 1).join().remaining()); // prints 2

            LocalLimiter local = client.limiter("api/"); // decides in this process
            int admitted = 0;
            for (int request = 0; request < 10; request++) {
                admitted += local.tryTake("tenant-2") ? 1 : 0;
            }
            System.out.println("admitted: " + admitted); // prints admitted: 3
        }
    }
}
