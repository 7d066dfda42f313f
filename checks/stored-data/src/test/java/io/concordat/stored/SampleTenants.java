package io.concordat.stored;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The types in the sample clusters from release 0.5 on, and their groups. */
final class SampleTenants {
    /** A floor is a date in microseconds. */
    private static final long LOWEST_FLOOR = 1_000_000_000_000_000L;

    private SampleTenants() {}

    static NodeBuilder hostTypes(NodeBuilder builder, Path home) {
        Map<String, TextStore> stores = new ConcurrentHashMap<>();
        return builder.hostType("tenant", group -> new Diary(stores.computeIfAbsent(group, name -> store(home, name))))
                .hostType("memo", group -> new Notes());
    }

    private static TextStore store(Path home, String group) {
        try {
            return new TextStore(
                    home.resolveSibling(home.getFileName() + "-tenants").resolve(group));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** In a cluster, the first node has missed the removals, and starts with the data of the old groups. */
    static void assertEveryValue(Sample sample) {
        Node node = sample.firstNode();
        for (String group : List.of("kept", "reused")) {
            sample.awaitEqualStates(group);
            assertThat(StoredRevisionThreeTest.text(node, group)).isEqualTo(StoredRevisionThreeTest.NUMBERS);
        }
        assertThat(node.status("reused").appliedIndex()).isGreaterThan(LOWEST_FLOOR);
        assertThat(node.configuration().groups())
                .map(group -> group.name())
                .containsExactlyInAnyOrder("main", "orders", "diary", "kept", "reused");
        awaitEmptyStores(sample, "removed");
    }

    static void assertGroupsComeAndGo(Sample sample) {
        Node node = sample.firstNode();
        sample.run("group remove kept --yes").exits(0);
        sample.run("group create --type memo removed").exits(0);

        for (String group : List.of("removed", "reused")) {
            node.group(group).submit(Bytes.utf8("new")).join().orThrow();
            sample.awaitEqualStates(group);
        }

        assertThat(StoredRevisionThreeTest.text(node, "removed")).isEqualTo("new");
        assertThat(StoredRevisionThreeTest.text(node, "reused")).isEqualTo(StoredRevisionThreeTest.NUMBERS + "new");
        assertThat(node.status("removed").appliedIndex()).isGreaterThan(LOWEST_FLOOR);
        awaitEmptyStores(sample, "kept");
    }

    private static void awaitEmptyStores(Sample sample, String group) {
        for (Path home : sample.homes()) {
            eventually("an empty store of " + group + " at " + home, () -> {
                try {
                    return store(home, group).checkpoints().isEmpty();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
