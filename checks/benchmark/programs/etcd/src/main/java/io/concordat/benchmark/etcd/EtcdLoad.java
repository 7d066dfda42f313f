package io.concordat.benchmark.etcd;

import io.concordat.benchmark.load.Connection;
import io.concordat.benchmark.load.LoadProcess;
import io.concordat.benchmark.load.Loopback;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The client process of etcd, with jetcd. etcd has no increment, so a command is a put, whose revision counts. Like
 * {@code benchmark --target-leader} of etcd, it connects to the leader. Argument: the first of three client ports.
 */
public final class EtcdLoad implements Connection {
    private static final ByteSequence VALUE = ByteSequence.from(new byte[PAYLOAD_BYTES]);
    private static final List<ByteSequence> KEYS = IntStream.range(0, NAMES)
            .mapToObj(i -> ByteSequence.from("key-" + i, StandardCharsets.US_ASCII))
            .toList();

    private static @Nullable String leader;

    private final KV store;

    private EtcdLoad(KV store) {
        this.store = store;
    }

    public static void main(String[] arguments) {
        // Otherwise each client starts threads of its own.
        Vertx threads = Vertx.vertx();
        LoadProcess.serve(() -> new EtcdLoad(Client.builder()
                .endpoints(leader(Integer.parseInt(arguments[0])))
                .vertx(threads)
                .build()
                .getKVClient()));
    }

    private static String leader(int basePort)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        for (int port = basePort; leader == null && port < basePort + 3; port++) {
            String url = "http://" + Loopback.at(port);
            try (Client client = Client.builder().endpoints(url).build()) {
                StatusResponse status =
                        client.getMaintenanceClient().statusMember(url).get(10, TimeUnit.SECONDS);
                leader = status.getLeader() == status.getHeader().getMemberId() ? url : null;
            }
        }
        if (leader == null) {
            throw new IOException("etcd has no leader");
        }
        return leader;
    }

    @Override
    public void send(int slot, Reply reply) {
        var unused = store.put(KEYS.get(slot % NAMES), VALUE).whenComplete((result, failure) -> {
            if (failure == null) {
                reply.succeeded();
            } else {
                reply.failed(failure);
            }
        });
    }
}
