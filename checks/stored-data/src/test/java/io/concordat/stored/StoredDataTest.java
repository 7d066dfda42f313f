package io.concordat.stored;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.cli.Ran;
import io.concordat.services.counter.CounterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories that releases have written open with every value. The README beside the samples lists their content. */
@Tag("slow")
class StoredDataTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.2/raft-killed", "0.1/pbft-killed"})
    void aClusterContinuesWithEveryValue(String name, @TempDir Path directory) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            if (name.contains("pbft")) {
                Ran.json("verify", directory + "/receipt.json", "--keys", directory + "/cluster.toml")
                        .exits(0);
            }
            sample.acceptCopies();
            sample.startCluster();
            assertEveryValue(sample);
        }
    }

    /** {@link StoredDataChangesTest} reads every value of the first two in each build. */
    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0.2/pbft-stopped",
                "0.1/raft-stopped",
                "0.2/raft-stopped",
                "0.2/pbft-killed",
                "0.1/raft-killed",
                "0.1/pbft-stopped"
            })
    void theOtherClustersContinueToo(String name, @TempDir Path directory) throws Exception {
        aClusterContinuesWithEveryValue(name, directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.2/alone-stopped", "0.2/alone-killed", "0.1/alone-stopped", "0.1/alone-killed"})
    void aGroupOfOneContinuesWithEveryValue(String name, @TempDir Path directory) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.startAlone().group("notes").submit(Bytes.utf8("new")).get().orThrow();
            sample.stop();
            Node node = sample.startAlone();
            assertCounters(node);
            assertThat(node.group("notes").query(Bytes.EMPTY).get().orThrow().toUtf8())
                    .isEqualTo(IntStream.range(0, Sample.VALUES)
                            .mapToObj(i -> i + ";")
                            .collect(joining("", "", "new")));
            if (!sample.isFormatOne()) {
                assertOrders(node);
            }
        }
    }

    static void assertEveryValue(Sample sample) throws Exception {
        assertCounters(sample.firstNode());
        assertLocks(sample);
        CounterClient counters = CounterClient.of(sample.firstNode().group("main"));
        assertThat(counters.add("hits", 1).get().orThrow()).isEqualTo(2);
        if (!sample.isFormatOne()) {
            assertThat(counters.list("lasting", Bytes.EMPTY).get().entries())
                    .singleElement()
                    .matches(counter -> counter.value() == 5 && counter.remainingNanos() > 0);
            assertThat(sample.run("limit take api").exits(0).object()).containsEntry("remaining", 57L);
            assertOrders(sample.firstNode());
            sample.awaitEqualStates("orders");
        }
        sample.awaitEqualStates("main");
    }

    static void assertCounters(Node node) {
        assertThat(CounterClient.of(node.group("main"))
                        .list("c", Bytes.EMPTY)
                        .join()
                        .entries())
                .map(counter -> counter.name().toUtf8() + "=" + counter.value())
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, Sample.VALUES)
                        .mapToObj(i -> "c" + i + "=" + (1_000 + i))
                        .toList());
    }

    private static void assertLocks(Sample sample) throws IOException {
        for (String lock : List.of("early", "late")) {
            Map<String, Object> grant = sample.grant(lock);
            assertThat(sample.run("lock renew " + lock + " --session " + grant.get("session"))
                            .exits(0)
                            .object())
                    .containsEntry("fence", grant.get("fence"));
        }
        assertThat(sample.run("lock acquire freed --wait 0s").exits(0).object()).containsEntry("fence", 4L);
    }

    static void assertOrders(Node node) throws MalformedException {
        Group orders = node.group("orders");
        var replies = IntStream.range(0, Sample.VALUES)
                .mapToObj(i -> orders.query(Orders.CODEC.requests().encode(new Orders.Find(Integer.toString(i)))))
                .toList();
        for (int i = 0; i < Sample.VALUES; i++) {
            Bytes reply = replies.get(i).join().orThrow();
            Orders.Stored stored = Orders.CODEC.replies().decode(reply.slice(1, reply.length() - 1));
            assertThat(stored.order()).isEqualTo(Orders.sample(i));
            assertThat(stored.status()).isEqualTo(i % 2 == 0 ? Orders.Status.OPEN : Orders.Status.OVERDUE);
        }
    }
}
