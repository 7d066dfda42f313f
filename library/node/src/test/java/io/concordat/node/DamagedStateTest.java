package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.Right;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of a cluster in which a machine changes stored arrays before revision 10, and the ways out. */
@Tag("slow")
class DamagedStateTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<Node> nodes = new ArrayList<>();
    private volatile boolean corrected;
    private IntFunction<StateMachine> machineOf = member -> new Hall();

    @TempDir
    private Path home;

    private void start(int members) throws Exception {
        for (int member = 1; member <= members; member++) {
            int id = member;
            var builder = Concordat.node(home.resolve("node-" + id)).host("hall", () -> machineOf.apply(id));
            nodes.add((corrected ? builder.set("replay.accept", "all") : builder).start());
        }
    }

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
        nodes.clear();
    }

    private ConcordatAdmin admin() {
        return ConcordatAdmin.connect(home.resolve("admin.toml"), home.resolve("cluster.toml"), PATIENCE);
    }

    private String sell() {
        return submit().join().orThrow().toUtf8();
    }

    private CompletableFuture<Outcome> submit() {
        return nodes.get(0).group("hall").within(PATIENCE).submit(Bytes.utf8("sell"));
    }

    private void damage(String protocol, int members) throws Exception {
        int ports = PortAllocator.freeRun(10 * members);
        new ClusterInit(
                        home,
                        protocol,
                        members,
                        List.of("127.0.0.1"),
                        ports,
                        Map.of("groups", "hall", "pbft.checkpoint-interval", "16"),
                        false)
                .write();
        for (int member = 0; member <= members; member++) {
            Path file = home.resolve(member == 0 ? "" : "node-" + member).resolve("cluster.toml");
            Files.writeString(file, Files.readString(file).replaceAll("(?m)^revision = .*", "revision = 9"));
        }
        start(members);
        sell();
        sell();
    }

    private static boolean isDamaged(Node node) {
        return ((HostedNode) node).metrics().get("hall").getStateDamaged();
    }

    private void awaitDamage() {
        Eventually.eventually("all report the damage", () -> nodes.stream().allMatch(DamagedStateTest::isDamaged));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void correctedCodeHasAllDataAfterAHandoverHasFoundTheDamage(String protocol) throws Exception {
        int members = protocol.equals("raft") ? 3 : 4;
        damage(protocol, members);
        try (ConcordatAdmin admin = admin()) {
            admin.renew();
            awaitDamage();
            assertThat(sell()).isEqualTo("3");
            assertThatThrownBy(admin::renew).hasMessageContainingAll("group hall", "Bytes.wrap");
            assertThatThrownBy(admin::saveSnapshots).hasMessageContaining("Bytes.wrap");
            assertThat(admin.addClient("elsewhere", List.of(Right.read("main", ""))))
                    .isNotEmpty();
        }
        stop();
        assertThatThrownBy(() -> start(1)).hasMessageContainingAll("group hall", "Bytes.wrap");

        corrected = true;
        start(members);
        assertThat(sell()).isEqualTo("4");
        try (ConcordatAdmin admin = admin()) {
            admin.renew();
            assertThat(admin.saveSnapshots()).isNotEmpty();
        }
        assertThat(nodes).noneMatch(DamagedStateTest::isDamaged);
    }

    @Test
    void aRecoveryWithCorrectedCodeHasAllData() throws Exception {
        damage("pbft", 4);
        try (ConcordatAdmin admin = admin()) {
            admin.renew();
        }
        awaitDamage();
        stop();

        corrected = true;
        ClusterRecovery.of(home.resolve("node-1")).host("hall", Hall::new).run();
        start(1);
        assertThat(sell()).isEqualTo("3");
    }

    @Test
    void aRecoveryHasAllDataOfAGroupThatTheDamageHasStalled() throws Exception {
        machineOf = Tickets::new;
        damage("pbft", 4);
        int submitted = 2;
        for (; !isStalled() && submitted < 100; submitted++) {
            CompletableFuture<Outcome> sale = submit();
            Eventually.eventually("a reply or a stall", () -> sale.isDone() || isStalled());
        }
        assertThat(nodes.get(0).conditions().toString()).contains("Bytes.wrap", "concordat recover");
        stop();

        ClusterRecovery recovery = ClusterRecovery.of(home.resolve("node-1")).host("hall", () -> new Tickets(1));
        assertThatThrownBy(recovery::run).hasMessageContaining("Bytes.wrap");
        corrected = true;
        recovery.run();
        start(1);
        // The outcome of the last sale before the stall is unknown.
        assertThat(Integer.parseInt(sell())).isBetween(submitted, submitted + 1);
    }

    private boolean isStalled() {
        return nodes.get(0).conditions().toString().contains("signed checkpoints with different states");
    }

    @Test
    void aDamagedGroupGetsNoHandoverButCanBeRemoved() throws Exception {
        damage("raft", 1);
        try (ConcordatAdmin admin = admin()) {
            assertThatThrownBy(admin::saveSnapshots).hasMessageContaining("Bytes.wrap");
            assertThatThrownBy(admin::renew).hasMessageContainingAll("group hall", "Bytes.wrap");
            assertThat(admin.removeGroups(List.of("hall")).group("hall")).isEmpty();
            assertThat(admin.renew().epoch()).isEqualTo(2);
        }
    }

    /** Changes each stored ticket in its own way, as if the members had hashed a changing array at different times. */
    private final class Tickets implements StateMachine {
        private final int member;
        private KeyedState state;
        private byte[] last = new byte[400];

        Tickets(int member) {
            this.member = member;
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            last[0] = (byte) member;
            last = new byte[400];
            Bytes number = Bytes.utf8("" + (state.count(KeyRange.all()) + 1));
            state.put(number, Bytes.wrap(corrected ? last.clone() : last));
            return number;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** Each command sells a seat. Until it is corrected, it changes the array that it has stored. */
    private final class Hall implements StateMachine {
        private static final Bytes KEY = Bytes.utf8("hall");
        private KeyedState state;
        private byte[] seats;

        @Override
        public void open(KeyedState opened) {
            state = opened;
            Bytes stored = state.get(KEY);
            seats = stored == null ? new byte[400] : stored.toArray();
        }

        @Override
        public Bytes apply(Command command) {
            seats[0]++;
            state.put(KEY, Bytes.wrap(corrected ? seats.clone() : seats));
            return Bytes.utf8("" + seats[0]);
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
