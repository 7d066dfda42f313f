package io.concordat.cli.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Command;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.Release;
import io.concordat.change.internal.Revisions;
import io.concordat.cli.Ran;
import io.concordat.error.StartRefused;
import io.concordat.node.PortAllocator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

        assertThat(run("upgrade --dry-run").exits(0).object())
                .containsEntry("heldBack", List.of(HELD_BACK))
                .containsEntry("activates", false);
        assertThat(run("upgrade --dry-run --strict").exits(8).error().toString())
                .contains(HELD_BACK);
        assertThat(run("upgrade --strict").exits(8).error()).containsEntry("error", "WRONG_VERSION");
        assertThat(run("member ls").exits(0).objects())
                .allSatisfy(row -> assertThat(row)
                        .containsEntry("epoch", 0L)
                        .containsEntry("release", Release.NUMBER)
                        .containsEntry("revision", (long) Revisions.NEWEST))
                .extracting(row -> row.get("newerVersions"))
                .containsExactly(Map.of("ledger", List.of("2")), Map.of());
        assertThat(run("upgrade").exits(0).object()).containsEntry("heldBack", List.of(HELD_BACK));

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
