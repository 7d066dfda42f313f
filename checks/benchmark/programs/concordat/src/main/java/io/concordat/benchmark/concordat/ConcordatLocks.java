package io.concordat.benchmark.concordat;

import io.concordat.benchmark.load.LockLoad;
import io.concordat.remote.ConcordatClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** The client process for Concordat's locks. Argument: a {@code client.toml}. */
public final class ConcordatLocks {
    private ConcordatLocks() {}

    public static void main(String[] arguments) {
        LockLoad.serve(() -> {
            var locks = ConcordatClient.connect(Path.of(arguments[0])).locks();
            return name -> {
                if (!locks.acquire(name, Duration.ofSeconds(30)).release()) {
                    throw new IOException("the release of " + name + " was not confirmed");
                }
            };
        });
    }
}
