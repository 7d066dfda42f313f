package io.concordat.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client knows only the first epoch. */
class LoweredSessionLifeTest {
    @TempDir
    Path home;

    private final TreeMap<Integer, Node> members = new TreeMap<>();

    @BeforeEach
    void start() throws Exception {
        new ClusterInit(
                        home.resolve("c"),
                        "raft",
                        3,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(30),
                        Map.of("groups", "ledger"),
                        false)
                .write();
        for (int node = 1; node <= 3; node++) {
            members.put(
                    node,
                    Concordat.node(home.resolve("c/node-" + node))
                            .host("ledger", Tally::new)
                            .start());
        }
    }

    @AfterEach
    void stop() {
        members.values().forEach(Node::close);
    }

    @Test
    void aLongTimeToLiveIsShortenedToALimitThatTheClientLearnsLater() throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(home.resolve("c/client.toml"))) {
            client.setSessionTimeToLive(Duration.ofHours(1));
            try (ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("c/admin.toml"))) {
                admin.set("limits.session-life-seconds", "600");
            }
            Group ledger = client.group("ledger");
            Outcome first = ledger.submit(Bytes.utf8("first")).get(20, SECONDS);
            Outcome second = ledger.submit(Bytes.utf8("second")).get(20, SECONDS);
            assertThat(List.of(first, second)).hasOnlyElementsOfType(Outcome.Reply.class);
        }
    }
}
