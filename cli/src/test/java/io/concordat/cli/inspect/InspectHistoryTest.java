package io.concordat.cli.inspect;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Codec;
import io.concordat.api.Node;
import io.concordat.cli.Ran;
import io.concordat.cli.inspect.BadCommandTest.Add;
import io.concordat.cli.inspect.BadCommandTest.Ledger;
import io.concordat.node.NodeMetrics;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.records.RecordCodec;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listings and replays of a history that has gaps, or that spans upgrades, removals and restores. */
@Tag("slow")
class InspectHistoryTest {
    private static final String CODE = " --machine ledger=" + Ledger.class.getName();
    private static final Codec.Pair<Add, Long> CODEC = RecordCodec.pair(Add.class, Long.class);

    @TempDir
    Path directory;

    @Test
    void gapsAreNamedAndNeverReplayed() throws Exception {
        init();
        try (Node node = start("c/node-1", "1GiB")) {
            add(node, "ledger", 1);
            live("backup ./early");
            add(node, "ledger", 20);
        }
        try (Node node = start("c/node-1", "0")) {
            add(node, "ledger", 300);
            live("client add --name other --all --out ./other");
            add(node, "ledger", 0);
            live("backup ./within");
        }
        String state = "inspect state ./c/node-1 --key alice -o json" + CODE + " --at ";
        long before;
        long after;
        try (Node node = start("c/node-1", "1GiB")) {
            live("backup ./late");
            add(node, "ledger", 4_000);
            before = indexOf("c/node-1", 20);
            after = indexOf("c/node-1", 4_000);
            MeterRegistry meters = new SimpleMeterRegistry();
            new NodeMetrics(node).bindTo(meters);
            assertThat(meters.get("concordat.history.gaps")
                            .tag("group", "ledger")
                            .gauge()
                            .value())
                    .isEqualTo(1);
            assertThat(meters.get("concordat.history.reach.seconds")
                            .tag("group", "ledger")
                            .gauge()
                            .value())
                    .isPositive();
            live("counter add visits 3");
            live("client revoke other");
            live("counter add visits 4");
            String counter = "inspect log ./c/node-1 --group main --base ./late --replies --grep visits";
            eventually(
                    "both additions are kept",
                    () -> run(counter).exits(0).out().lines().count() == 2);
            assertThat(run(counter).out()).containsPattern("reply=.*7");
            assertThat(run("inspect log ./c/node-1").exits(1).err()).contains("--history");
            assertReplaysOnlyBesideTheGap(state, before, after);
        }
        assertReplaysOnlyBesideTheGap(state, before, after);

        Path oldest;
        try (Stream<Path> files = Files.list(directory.resolve("c/node-1/data/history"))) {
            oldest = files.filter(file -> file.getFileName().toString().startsWith("1-"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(oldest);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("alice")] ^= 1;
        Files.write(oldest, bytes);
        String damage = "lacks the entries " + before + " to " + before;
        String log = "inspect log ./c/node-1 --history --group ledger -o json";
        assertThat(run(log).exits(0).err()).contains(damage);
        assertThat(run(state + before + " --base ./early").exits(1).err()).contains(damage);
        Object time = run(log + " --from " + after).object().get("time");
        Ran recent = run(log + " --since " + time);
        assertThat(recent.object()).containsEntry("index", after);
        assertThat(recent.err())
                .as("the damaged file is skipped")
                .contains("has a gap")
                .doesNotContain(damage);
    }

    private void assertReplaysOnlyBesideTheGap(String state, long before, long after) {
        Ran all = run("inspect log ./c/node-1 --history --group ledger").exits(0);
        assertThat(all.out()).containsSubsequence(":1}", ":20}", ":4000}").doesNotContain(":300}");
        assertThat(all.err()).containsOnlyOnce("has a gap");
        assertThat(run(state + before + " --history").exits(0).object()).containsEntry("value", 21L);
        assertThat(run(state + before + " --base ./early").exits(0).object()).containsEntry("value", 21L);
        assertThat(run(state + after + " --base ./early").exits(1).err())
                .contains("lacks the entries", "unused numbers");
        assertThat(run(state + after + " --base ./late").exits(0).object()).containsEntry("value", 4_321L);
        assertThat(run(state + before + " --base ./late").exits(2).err()).contains("earlier backup");
        assertThat(run(state + "99999 --base ./late").exits(2).err()).contains("out of reach");
    }

    @Test
    @Tag("nightly")
    void removedGroupsAndRestoredClustersAreReplayed() throws Exception {
        init();
        String type = " --group acme --key alice -o json --type tenant=" + Ledger.class.getName() + " --at ";
        try (Node node = start("c/node-1", "1GiB")) {
            live("group create --type tenant acme");
            add(node, "acme", 7);
            live("group remove acme --yes");
            long removed = indexOf("c/node-1", 7);
            live("group create --type tenant acme");
            add(node, "acme", 10);
            live("backup ./old");
            add(node, "acme", 200);
            long namesake = indexOf("c/node-1", 200);
            assertThat(run("inspect state ./c/node-1 --history" + type + removed)
                            .exits(0)
                            .object())
                    .containsEntry("value", 7L);
            assertThat(run("inspect state ./c/node-1 --base ./old" + type + namesake)
                            .exits(0)
                            .object())
                    .containsEntry("value", 210L);
            assertEachTenantIsReplayedFromItsCreation();
        }
        assertEachTenantIsReplayedFromItsCreation();
        run("restore ./old ./again --base-port " + PortAllocator.freeRun(10)).exits(0);
        try (Node node = start("again/node-1", "1GiB")) {
            run("backup ./new --cluster ./again --timeout 60s").exits(0);
            add(node, "acme", 3_000);
            String state = "inspect state ./again/node-1" + type + indexOf("again/node-1", 3_000);
            assertThat(run(state + " --base ./old").exits(2).err()).contains("another cluster");
            assertThat(run(state + " --history").exits(2).err()).contains("lacks entry 1");
            assertThat(run(state + " --base ./new").exits(0).object()).containsEntry("value", 3_010L);
        }
    }

    /** The second one begins above a floor. */
    private void assertEachTenantIsReplayedFromItsCreation() {
        Ran ran = run("inspect log ./c/node-1 --history --replies -o json --type tenant=" + Ledger.class.getName());
        assertThat(ran.exits(0).objects()).extracting(row -> row.get("reply")).containsExactly(7L, 10L, 210L);
        assertThat(ran.err()).doesNotContain("are not kept", "other results");
    }

    @Test
    void aRunningGroupOfOneIsReplayedAcrossAnUpgrade() throws Exception {
        try (Node node = alone().start()) {
            add(node, "ledger", 1);
        }
        try (Node node = alone().host("ledger", () -> new Ledger("2")).start()) {
            add(node, "ledger", 20);
            String log = "inspect log ./one --history --replies -o json --to " + indexOf("one", 20);
            assertThat(run(log + CODE + ":1" + CODE + ":2").exits(0).objects())
                    .extracting(row -> row.get("reply"))
                    .containsExactly(1L, 21L);
            assertThat(run(log + CODE + ":2").exits(8).err()).contains("version");
        }
    }

    @Test
    void theBackupOfACopyThatWentItsOwnWayIsRefused() throws Exception {
        init();
        copy("c/node-1", "copy");
        long index;
        try (Node node = start("copy", "1GiB")) {
            add(node, "ledger", 500);
            live("backup ./fork");
            index = node.status("ledger").appliedIndex();
        }
        try (Node node = start("c/node-1", "1GiB")) {
            while (node.status("ledger").appliedIndex() <= index + 3) {
                add(node, "ledger", 1);
            }
        }
        assertThat(run("inspect state ./c/node-1 --base ./fork" + CODE).exits(1).err())
                .contains("does not continue");
        assertTheOtherHistoryIsNeverShownAsReal();
    }

    /** The copy gets the history of the member, as if that were on a volume of its own. */
    private void assertTheOtherHistoryIsNeverShownAsReal() throws Exception {
        Files.move(directory.resolve("copy/data/history"), directory.resolve("real"));
        copy("c/node-1/data/history", "copy/data/history");
        String log = "inspect log ./copy --history --group ledger";
        Ran unstarted = run(log).exits(0);
        assertThat(unstarted.out()).contains(":500}").doesNotContain(":1}");
        assertThat(unstarted.err()).contains("goes beyond the log");
        try (Node node = start("copy", "1GiB")) {
            add(node, "ledger", 6_000);
            long index = indexOf("copy", 6_000);
            assertThat(run(log).out()).doesNotContain(":1}");

            String state = "inspect state ./copy --history --key alice -o json" + CODE + " --at " + index;
            combine("real", "copy", "-9");
            assertThat(run(state).exits(0).object()).containsEntry("value", 6_500L);
            combine("c/node-1/data/history", "copy", "-8");
            assertThat(run(log).out().lines()).isNotEmpty().allMatch(row -> row.endsWith("maybe-undone"));
            assertThat(run(state).exits(1).err()).contains("mixes two logs");
        }
    }

    private void combine(String history, String home, String unused) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(history))) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString().replace("-0", unused);
                Files.copy(file, directory.resolve(home + "/data/history/" + name));
            }
        }
    }

    private void copy(String from, String to) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(from))) {
            for (Path file : files.toList()) {
                Path copy =
                        directory.resolve(to).resolve(directory.resolve(from).relativize(file));
                Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private void init() {
        run("init ./c --nodes 1 --group ledger --base-port " + PortAllocator.freeRun(10))
                .exits(0);
    }

    private NodeBuilder alone() {
        return member("one", "1GiB").raft("a=127.0.0.1:7400").set("limits.sessions", "77777");
    }

    private Node start(String home, String history) throws Exception {
        return member(home, history).hostType("tenant", name -> new Ledger()).start();
    }

    private NodeBuilder member(String home, String history) {
        return Concordat.node(directory.resolve(home))
                .host("ledger", Ledger::new)
                .set("client.timeout", "60s")
                .set("log.history", history);
    }

    private static void add(Node node, String group, long amount) throws Exception {
        node.group(group, CODEC).submit(new Add("alice", amount)).get();
    }

    private long indexOf(String home, long amount) {
        String search = "inspect log ./" + home + " --history -o json --grep amount=" + amount;
        eventually("the history has the command", () -> run(search).out().contains("alice"));
        return (long) run(search).exits(0).objects().get(0).get("index");
    }

    private void live(String line) {
        run(line + " --cluster ./c --timeout 60s").exits(0);
    }

    private Ran run(String line) {
        return Ran.concordat(Stream.of(line.split(" "))
                .map(word -> word.startsWith("./")
                        ? directory.resolve(word).normalize().toString()
                        : word)
                .toArray(String[]::new));
    }
}
