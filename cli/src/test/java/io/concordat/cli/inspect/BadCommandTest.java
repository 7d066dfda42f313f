package io.concordat.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedStateMachine;
import io.concordat.cli.Ran;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.records.RecordCodec;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator finds a bad command, and goes back to before it. */
@Tag("slow")
class BadCommandTest {
    private static final String CODE = " --machine ledger=" + Ledger.class.getName();
    private static final Codec.Pair<Add, Long> CODEC = RecordCodec.pair(Add.class, Long.class);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    public record Add(String account, long amount) {}

    static final class Ledger extends TypedStateMachine<Add, Long> {
        private StateMap<Long> balances;

        private final String version;

        Ledger() {
            this("1");
        }

        Ledger(String version) {
            super(CODEC);
            this.version = version;
        }

        @Override
        public String version() {
            return version;
        }

        @Override
        public void open(KeyedState state) {
            balances = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
        }

        @Override
        protected Long execute(Add add, Command context) {
            long balance = balances.getOrDefault(add.account(), 0L) + add.amount();
            balances.put(add.account(), balance);
            System.out.println("a line that belongs in no listing");
            return balance;
        }

        @Override
        protected Long answer(Add add, Query context) {
            return balances.getOrDefault(add.account(), 0L);
        }
    }

    @Test
    void theBalanceReturnsWhileRevocationsStayAndFencesGrow() throws Exception {
        run("init ./c --nodes 1 --group ledger --base-port " + PortAllocator.freeRun(10))
                .exits(0);
        long fence;
        try (Node node = start()) {
            live("client add --name payroll --all --out ./payroll");
            live("counter add kept 3");
            add(node, "alice", 100);
            try (ConcordatClient payroll = ConcordatClient.connect(
                    directory.resolve("payroll/client.toml"), directory.resolve("c/cluster.toml"), PATIENCE)) {
                payroll.group("ledger", CODEC).submit(new Add("alice", -100)).get();
            }
            fence = fence();
            live("client revoke payroll");
            add(node, "bob", 1);
            assertThat(run("inspect log ./c/node-1").exits(1).err()).contains("in use");
        }

        Map<String, Object> bad = run("inspect log ./c/node-1 --client payroll --replies -o json" + CODE)
                .exits(0)
                .object();
        assertThat(bad)
                .containsEntry("command", Map.of("account", "alice", "amount", -100L))
                .containsEntry("reply", 0L)
                .containsEntry("status", "committed");
        long before = (long) bad.get("index") - 1;
        String state = "inspect state ./c/node-1 --group ledger --key alice -o json";
        assertThat(run(state).object()).containsEntry("value", 0L);
        assertThat(run(state + " --at " + before).exits(8).err()).contains("--machine ledger=CLASS");
        assertThat(run(state + " --at " + before + CODE + ":2").exits(8).err()).contains("version");
        assertThat(run(state + " --at " + before + CODE + ":1" + CODE + ":2").object())
                .containsEntry("value", 100L)
                .containsEntry("index", before);

        long grant = (long)
                run("inspect log ./c/node-1 --grep Acquire -o json").object().get("index");
        String recover = "recover ./c/node-1 --yes" + CODE + " --until main@" + (grant - 1) + " --until ";
        assertThat(run(recover + "ledger@999").exits(2).err()).contains("group ledger", "out of reach");
        assertThat(run(recover + "leger@2").exits(2).err()).contains("no group 'leger'");
        assertThat(run(recover + "ledger").exits(2).err()).contains("GROUP@INDEX");
        assertThat(run(recover + "ledger@" + before).exits(0).err())
                .contains("2 commands will be dropped", "payroll", "Other groups keep", "under Raft");

        try (Node node = start()) {
            assertThat(add(node, "alice", 0)).isEqualTo(100);
            assertThat(add(node, "bob", 0)).isZero();
            assertThat(live("counter get kept").object()).containsEntry("value", 3L);
            assertThat(fence()).isGreaterThan(fence);
            assertThat(node.configuration().clients())
                    .noneMatch(client -> client.name().equals("payroll"));
        }
        assertThat(run(state + " --history --at " + before + CODE).err()).contains("before-recovery-ID");
    }

    @Test
    void aGroupOfOneIsReplayedUnderItsOwnLimitsAndPrintsNoControlCharacter() throws Exception {
        try (Node node = Concordat.node(directory.resolve("one"))
                .raft("a=127.0.0.1:7400")
                .set("limits.sessions", "77777")
                .set("client.timeout", "60s")
                .host("ledger", Ledger::new)
                .start()) {
            add(node, "al\u001b[2J\u009b\n", 5);
        }

        run("verify ./one").exits(0);
        for (String form : List.of("text", "json")) {
            assertThat(run("inspect log ./one --replies -o " + form + CODE)
                            .exits(0)
                            .out())
                    .contains("[2J", "reply")
                    .matches("[\t -~]+\n");
        }
        assertThat(run("inspect log ./one --before 2020-01-01T00:00:00Z")
                        .exits(0)
                        .out())
                .isEmpty();
        assertThat(run("inspect state ./one -o json").object())
                .containsEntry("map", "balances")
                .containsEntry("entries", 1L);
        assertThat(run("inspect state ./one --prefix al -o json").object()).containsEntry("value", 5L);
        assertThat(run("inspect state ./one --prefix 616C -o json").object()).containsEntry("value", 5L);
        assertThat(run("inspect log ./one --since recently").exits(2).err())
                .contains("2030-01-31T14:00:00Z")
                .doesNotContain("Exception");
    }

    private Node start() throws Exception {
        return Concordat.node(directory.resolve("c/node-1"))
                .host("ledger", Ledger::new)
                .set("client.timeout", "60s")
                .start();
    }

    private static long add(Node node, String account, long amount) throws Exception {
        return node.group("ledger", CODEC).submit(new Add(account, amount)).get();
    }

    private long fence() {
        return (long) live("lock acquire door --ttl 60s --wait 0s").object().get("fence");
    }

    private Ran live(String line) {
        return run(line + " --cluster ./c --timeout 60s -o json").exits(0);
    }

    private Ran run(String line) {
        return Ran.concordat(Stream.of(line.split(" "))
                .map(word -> word.startsWith("./")
                        ? directory.resolve(word).normalize().toString()
                        : word)
                .toArray(String[]::new));
    }
}
