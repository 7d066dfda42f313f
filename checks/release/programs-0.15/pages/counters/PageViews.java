import static io.concordat.bytes.Bytes.EMPTY;

import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient;
import java.nio.file.Path;
import java.time.Duration;

public final class PageViews {
    public static void main(String[] args) {
        try (ConcordatClient client = ConcordatClient.connect(Path.of("c/client.toml"))) {
            CounterClient counters = client.counters();
            counters.add("views/home", 2).join().orThrow();
            counters.addAndExpire("views/shop", 1, Duration.ofDays(30)).join().orThrow();
            counters.compareAndSet("views/home", 2, 10).join().orThrow();
            counters.list("views/", EMPTY).join().entries().forEach(entry ->
                    System.out.println(entry.name().toUtf8() + " = " + entry.value())); // prints views/home = 10
        }
    }
}
