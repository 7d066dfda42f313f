package io.concordat.compatibility;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.error.StartRefused;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;

/** What an application server would deploy: a class loader of its own holds this class and all libraries. */
public final class WebApplication implements Function<Path, Long>, AutoCloseable {
    private Node node;

    /** Starts the member in {@code home}, and counts this start in its cluster. */
    @Override
    public Long apply(Path home) {
        Path identity = home.resolve("client.toml");
        try (ConcordatClient client =
                ConcordatClient.connect(identity, home.resolve("cluster.toml"), Duration.ofSeconds(40))) {
            node = Concordat.node(home).start();
            return client.counters().add("starts", 1).join().orThrow();
        } catch (StartRefused e) {
            throw new IllegalStateException(e.code() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        if (node != null) {
            node.close();
        }
    }
}
