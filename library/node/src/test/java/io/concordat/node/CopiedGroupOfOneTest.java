package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.api.StateOutbox;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.client.MemberAddress;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The only member of a group goes back to a copy of its stopped directory. */
@Tag("slow")
class CopiedGroupOfOneTest {
    @TempDir
    Path home;

    /** {@code count} may repeat, and shows which commands the state has. */
    private record Numbers(long count, long message, long ticket) {}

    private record Run(Numbers numbers, long fence) {}

    private static final class Shop implements StateMachine {
        private StateMap<Long> counts;
        private StateOutbox<String> outbox;

        @Override
        public void open(KeyedState state) {
            counts = new StateMap<>(state, "counts", KeyCodec.LONG);
            outbox = new StateOutbox<>(state, "shipping", Codec.UTF8);
        }

        @Override
        public Bytes apply(Command command) {
            return new ByteWriter(24)
                    .u64(next("count"))
                    .u64(outbox.add("", command))
                    .u64(next("ticket"))
                    .toBytes();
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        private long next(String name) {
            long next = counts.getOrDefault(name, 0L) + 1;
            counts.put(name, next);
            return next;
        }

        @Override
        public void restored(long floor) {
            counts.put("ticket", Math.max(counts.getOrDefault("ticket", 0L), floor));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noNumberRepeatsHoweverOftenItStartsFromTheSameCopy(boolean onDisk) throws Exception {
        Path shop = home.resolve("shop");
        run(shop, onDisk);
        copy(shop, home.resolve("copy"));
        Run last = run(shop, onDisk);
        assertThat(last.numbers).as("an ordinary restart raises nothing").isEqualTo(new Numbers(2, 2, 2));

        for (String name : List.of("first", "second")) {
            copy(home.resolve("copy"), home.resolve(name));
            Run back = run(home.resolve(name), onDisk);
            assertAbove(back, last);

            last = run(home.resolve(name), onDisk);
            assertThat(last.numbers).isEqualTo(new Numbers(3, back.numbers.message + 1, back.numbers.ticket + 1));
            assertThat(last.fence).isGreaterThan(back.fence);
        }
    }

    @Test
    void aVoterWithALearnerRaisesItsFloorAndSoDoesAGroupThatItCreatesAgain() throws Exception {
        Path data = home.resolve("c/node-1/data");
        try (PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 1, Map.of("groups", "shop"))) {
            cluster.program = node -> node.host("shop", Shop::new).hostType("branch", name -> new Shop());
            cluster.startAll();
            int port = PortAllocator.freeRun(2);
            cluster.admin.addLearner(
                    Ed25519Key.generate(new SecureRandom()).publicKey(),
                    new MemberAddress("127.0.0.1", port, port + 1));
            try (Node node = cluster.running.remove(1)) {
                ship(node);
            }
            copy(data, home.resolve("copy"));
            Run last = run(cluster);
            Files.move(data, home.resolve("lost"));
            Files.move(home.resolve("copy"), data);
            assertAbove(run(cluster), last);

            cluster.startAll();
            Configuration created = cluster.admin.createGroups("branch", List.of("north"));
            assertThat(created.floorOf(created.group("north").orElseThrow())).isGreaterThan(last.fence);
        }
    }

    @Test
    void theOnlyMemberOfAClusterWithPortsRaisesItsFloorToo() throws Exception {
        Path data = home.resolve("c/node-1/data");
        try (PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 1, Map.of("groups", "shop"))) {
            cluster.program = node -> node.host("shop", Shop::new);
            run(cluster);
            copy(data, home.resolve("copy"));
            Run last = run(cluster);
            Files.move(data, home.resolve("lost"));
            Files.move(home.resolve("copy"), data);
            assertAbove(run(cluster), last);
        }
    }

    private static void assertAbove(Run back, Run last) {
        assertThat(back.numbers.count).isEqualTo(2);
        assertThat(back.numbers.message).isGreaterThan(last.numbers.message);
        assertThat(back.numbers.ticket).isGreaterThan(last.numbers.ticket);
        assertThat(back.fence).isGreaterThan(last.fence);
    }

    private static Run run(PortCluster cluster) throws Exception {
        cluster.startAll();
        try (Node node = cluster.running.remove(1)) {
            return ship(node);
        }
    }

    private static Run run(Path directory, boolean onDisk) throws Exception {
        try (Node node = Concordat.node(directory)
                .raft("one=127.0.0.1:7400")
                .host("shop", onDisk ? Concordat.onDisk(Shop::new) : Shop::new)
                .start()) {
            return ship(node);
        }
    }

    private static Run ship(Node node) throws Exception {
        Bytes reply = node.group("shop")
                .within(Duration.ofMinutes(1))
                .submit(Bytes.utf8("ship"))
                .get()
                .orThrow();
        Numbers numbers = new Numbers(reply.u64(0), reply.u64(8), reply.u64(16));
        CompletableFuture<Long> fence = new CompletableFuture<>();
        try (AutoCloseable unused = node.whileLeading("shop", fence::complete)) {
            return new Run(numbers, fence.get(1, TimeUnit.MINUTES));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
