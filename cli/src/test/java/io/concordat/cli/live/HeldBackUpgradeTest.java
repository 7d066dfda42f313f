package io.concordat.cli.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Group;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.Release;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.cli.Ran;
import io.concordat.error.StartRefused;
import io.concordat.node.internal.process.PortAllocator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a deploy script sees while only some voters have a new version. */
@Tag("slow")
class HeldBackUpgradeTest {
    private static final String HELD_BACK = "version 2 of 'ledger' is not active: the nodes [2] do not have it";

    @TempDir
    Path home;

    private final List<Node> nodes = new ArrayList<>();

    private record Ledger(String version) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
    }

    @Test
    void aScriptCanAskAndInsistThatNothingIsHeldBack() throws StartRefused {
        String port = Integer.toString(PortAllocator.freeRun(20));
        Ran.concordat("init", home.toString(), "--nodes", "2", "--group", "ledger", "--base-port", port)
                .exits(0);
        start(1, "1", "2");
        Node old = start(2, "1");
        run("health").exits(0);

        assertThat(run("upgrade --dry-run --no-strict").exits(0).object())
                .containsEntry("heldBack", List.of(HELD_BACK))
                .containsEntry("activates", false);
        assertThat(run("upgrade --dry-run").exits(8).error().toString()).contains(HELD_BACK);
        assertThat(run("upgrade").exits(8).error().toString()).contains(HELD_BACK, "--no-strict");
        assertThat(run("upgrade --strict").exits(8).error()).containsEntry("error", "WRONG_VERSION");
        assertThat(run("member ls").exits(0).objects())
                .allSatisfy(row -> assertThat(row)
                        .containsEntry("epoch", 0L)
                        .containsEntry("release", Release.NUMBER)
                        .containsEntry("revision", (long) Revisions.NEWEST))
                .extracting(row -> row.get("newerVersions"))
                .containsExactly(Map.of("ledger", List.of("2")), Map.of());
        assertThat(run("upgrade --no-strict").exits(0).object()).containsEntry("heldBack", List.of(HELD_BACK));

        old.close();
        nodes.remove(old);
        run("upgrade --dry-run").exits(3);
        start(2, "1", "2");
        run("health").exits(0);

        assertThat(run("upgrade --dry-run --strict").exits(0).object()).containsEntry("activates", true);
        assertThat(run("upgrade --strict").exits(0).object()).containsEntry("heldBack", List.of());
        assertThat(run("status --group ledger").exits(0).objects()).hasSize(2).allSatisfy(row -> assertThat(row)
                .containsEntry("release", Release.NUMBER)
                .containsEntry("versions", Map.of("ledger", "2")));

        stop();
        nodes.clear();
        start(1, "2", "1");
        start(2, "2", "1");
        run("health").exits(0);
        for (String command : List.of("upgrade --dry-run", "upgrade")) {
            assertThat(run(command).exits(0).object().get("warnings"))
                    .as("versions that are hosted in the wrong order")
                    .asString()
                    .contains("'ledger' from version 2 down to 1");
        }
    }

    /** Each command and query counts the entries after a text, although the keys are numbers. */
    private static final class Miscounting implements StateMachine {
        private SortedStateMap<Long, String> map;

        @Override
        public void open(KeyedState state) {
            map = StateMap.sorted(state, "entries", KeyCodec.LONG, Codec.UTF8);
        }

        @Override
        public Bytes apply(Command command) {
            return count(command.bytes());
        }

        @Override
        public Bytes query(Query query) {
            return count(query.bytes());
        }

        private Bytes count(Bytes after) {
            if (after.isEmpty()) {
                throw new IllegalArgumentException("a mistake of the client");
            }
            return Bytes.utf8("" + map.count(KeyRange.all().after(after.toUtf8())));
        }
    }

    @Test
    void aMachineThatDoesWhatRevisionTenRefusesHoldsItBackUnlessItIsForced() throws Exception {
        String port = Integer.toString(PortAllocator.freeRun(10));
        Ran.concordat("init", home.toString(), "--nodes", "1", "--group", "ledger", "--base-port", port)
                .exits(0);
        for (Path file : List.of(home.resolve("cluster.toml"), home.resolve("node-1/cluster.toml"))) {
            Files.writeString(file, Files.readString(file).replaceAll("revision = \\d+", "revision = 9"));
        }
        nodes.add(Concordat.node(home.resolve("node-1"))
                .host("ledger", Miscounting::new)
                .start());
        Group ledger = nodes.get(0).group("ledger").within(Duration.ofMinutes(1));
        assertThatThrownBy(ledger.submit(Bytes.EMPTY).get()::orThrow).hasMessageContaining("FAILED");
        assertThat(run("upgrade --dry-run").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);

        ledger.query(Bytes.utf8("5")).get().orThrow();

        assertThat(run("upgrade").exits(8).error().toString())
                .contains("engine revision " + Revisions.NEWEST + " is not active")
                .contains("of 'ledger'", "text as its bound", "--force");
        assertThat(run("upgrade --no-strict").exits(0).object()).containsEntry("revision", 9L);
        run("upgrade").exits(8);
        assertThat(run("upgrade --force").exits(0).object())
                .containsEntry("revision", (long) Revisions.NEWEST)
                .containsEntry("heldBack", List.of());
        assertThatThrownBy(ledger.submit(Bytes.utf8("5")).get()::orThrow).hasMessageContaining("FAILED");
    }

    @ParameterizedTest
    @CsvSource({"'', " + Revisions.NEWEST, "5, 9"})
    void aGroupOfOneStaysOnRevisionNineIfItsLogShowsThatMistake(String command, int revision) throws Exception {
        Supplier<NodeBuilder> alone = () -> Concordat.node(home)
                .raft("a=127.0.0.1:7400")
                .host("ledger", Miscounting::new)
                .host("other", () -> new Ledger("1"));
        alone.get().start().close();
        // As if release 0.14 had written the key, and had stopped before it created the log.
        Path file = home.resolve("member.key");
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        lines.set(0, "concordat-member 9");
        lines.set(1, "new");
        Files.write(file, lines);
        try (Node node = alone.get().start()) {
            assertThat(node.configuration().revision()).isEqualTo(9);
            node.group("ledger").submit(Bytes.utf8(command)).get();
        }

        try (Node node = alone.get().host("other", () -> new Ledger("2")).start()) {
            assertThat(node.configuration().revision()).isEqualTo(revision);
        }
    }

    private Node start(int number, String... versions) throws StartRefused {
        NodeBuilder builder = Concordat.node(home.resolve("node-" + number));
        for (String version : versions) {
            builder = builder.host("ledger", () -> new Ledger(version));
        }
        Node node = builder.start();
        nodes.add(node);
        return node;
    }

    private Ran run(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of("--timeout", "60s", "--cluster", home.toString()));
        return Ran.json(words.toArray(String[]::new));
    }
}
