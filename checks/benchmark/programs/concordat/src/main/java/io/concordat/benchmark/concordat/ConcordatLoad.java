package io.concordat.benchmark.concordat;

import io.concordat.benchmark.load.Connection;
import io.concordat.benchmark.load.LoadProcess;
import io.concordat.bytes.Bytes;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import io.concordat.services.counter.CounterMessages.CounterCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** The client process of Concordat. Argument: a {@code client.toml}. */
public final class ConcordatLoad implements Connection {
    private static final Bytes PAYLOAD = Bytes.wrap(new byte[PAYLOAD_BYTES]);
    private static final List<Bytes> COUNTERS =
            IntStream.range(0, NAMES).mapToObj(i -> Bytes.utf8("key-" + i)).toList();

    private final CounterClient counters;

    private ConcordatLoad(CounterClient counters) {
        this.counters = counters;
    }

    public static void main(String[] arguments) {
        LoadProcess.serve(() -> {
            ConcordatClient client = ConcordatClient.connect(Path.of(arguments[0]));
            try {
                client.counters().add("connected", 1).join().orThrow();
                return new ConcordatLoad(client.counters());
            } catch (RuntimeException e) {
                client.close();
                throw e;
            }
        });
    }

    @Override
    public void send(int slot, Reply reply) {
        var unused = counters.submit(new CounterCommand.Add(COUNTERS.get(slot % NAMES), 1), PAYLOAD)
                .whenComplete((result, failure) -> {
                    if (result instanceof CounterResult.Value) {
                        reply.succeeded();
                    } else {
                        reply.failed(failure == null ? result : failure);
                    }
                });
    }
}
