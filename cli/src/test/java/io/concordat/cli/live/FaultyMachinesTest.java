package io.concordat.cli.live;

import static io.concordat.cli.Eventually.timesOutWith;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Changes;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.cli.Ran;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.NodeMetrics;
import io.concordat.node.internal.process.PortAllocator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** What an operator sees of state machines that differ or block, on members with real disks and sockets. */
@Tag("slow")
class FaultyMachinesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> GROUPS = List.of("keyed", "own", "stuck");

    private final List<Node> nodes = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Logger engine = (Logger) LoggerFactory.getLogger("io.concordat.engine");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final CountDownLatch release = new CountDownLatch(1);
    private final AtomicInteger waiting = new AtomicInteger();
    private String version = "1";
    private volatile boolean corrected;

    @TempDir
    Path directory;

    /** Makes the mistake that a command names. In the group "own" it has a structure of its own. */
    private final class Careless implements StateMachine {
        private final int member;
        private final boolean own;
        private StateMap<String> map;
        private String last = "";

        Careless(int member, boolean own) {
            this.member = member;
            this.own = own;
        }

        @Override
        public String version() {
            return version;
        }

        @Override
        public void open(KeyedState state) {
            map = new StateMap<>(state, "m", Codec.UTF8);
            map.put("coupon " + version, "unused");
        }

        @Override
        public Bytes apply(Command command) {
            last = command.bytes().toUtf8();
            map.remove(last);
            if (last.equals("all differ")) {
                map.put("member", Integer.toString(corrected ? 0 : member));
            } else if (last.equals("block " + member)) {
                block();
            }
            return Bytes.utf8("done");
        }

        @Override
        public long nextDeadline() {
            return last.equals("stay due") ? 0 : Long.MAX_VALUE;
        }

        @Override
        public boolean isFast(Bytes request) {
            return true;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.utf8(map.getOrDefault(query.bytes().toUtf8(), "gone"));
        }

        @Override
        public Frozen freeze() {
            String seen = last;
            Frozen view = out -> {
                if (seen.equals("view blocks")) {
                    block();
                } else if (seen.equals("view throws")) {
                    throw new AssertionError("planned");
                }
                Thread.currentThread().interrupt();
                out.write(seen.equals("differ " + member) ? 1 : 0);
            };
            return own ? view : null;
        }

        @Override
        public void restore(InputStream from) throws IOException {
            last = from.read() == 1 ? "differ " + member : "";
        }

        private void block() {
            waiting.incrementAndGet();
            try {
                release.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            } finally {
                waiting.decrementAndGet();
            }
        }
    }

    @BeforeEach
    void readLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        engine.setLevel(Level.WARN);
        engine.setAdditive(false);
        engine.addAppender(log);
    }

    @AfterEach
    void noMemberHasFailedAndClosingEndsBlockedCalls() {
        stop();
        engine.detachAppender(log);
        engine.setAdditive(true);
        engine.setLevel(null);
        assertThat(failures).isEmpty();
        assertThat(waiting).hasValue(0);
    }

    @Test
    void aDeadlineThatStaysDueIsLogged() throws Exception {
        try (Node node =
                Concordat.inMemory().host("timer", () -> new Careless(1, false)).start()) {
            for (String command : List.of("stay due", "next")) {
                node.group("timer")
                        .within(PATIENCE)
                        .submit(Bytes.utf8(command))
                        .join()
                        .orThrow();
            }
        }
        assertThat(log.list).anyMatch(event -> event.getFormattedMessage().contains("has not advanced"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"counter,lock; [keyed, own, stuck]", "counter,register; [keyed, main, own, stuck]"})
    void aStopNamesTheGroupsWithAUsersCodeThatItCouldNotSave(String services, String groups) throws Exception {
        init("raft", 1, Map.of("services", services, "replay.save-timeout", "0s"));
        start(1);

        stop();

        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains(groups + ", because replay.save-timeout"));
    }

    private void init(String protocol, int members) throws IOException {
        init(protocol, members, Map.of());
    }

    private void init(String protocol, int members, Map<String, String> others) throws IOException {
        Map<String, String> settings = new TreeMap<>(others);
        settings.put("groups", String.join(",", GROUPS));
        int port = PortAllocator.freeRun(10 * members + 10);
        new ClusterInit(directory, protocol, members, List.of("127.0.0.1"), port, settings, false).write();
    }

    private void start(int members) throws Exception {
        while (nodes.size() < members) {
            nodes.add(started(nodes.size() + 1));
        }
        await(() -> nodes.stream().allMatch(Node::ready));
    }

    private Node started(int member) throws Exception {
        NodeBuilder builder =
                Concordat.node(directory.resolve("node-" + member)).onFailure(failures::add);
        for (String group : GROUPS) {
            builder = builder.host(group, () -> new Careless(member, group.equals("own")));
        }
        return builder.start();
    }

    private void recoverFromFirst() throws Exception {
        stop();
        corrected = true;
        ClusterRecovery recovery = ClusterRecovery.of(directory.resolve("node-1"));
        GROUPS.forEach(group -> recovery.host(group, () -> new Careless(1, group.equals("own"))));
        recovery.run();
        start(1);
        submit("keyed", "next").join().orThrow();
    }

    private void stop() {
        nodes.forEach(Node::close);
        nodes.clear();
    }

    private void await(BooleanSupplier holds) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!holds.getAsBoolean()) {
            assertThat(deadline - System.nanoTime())
                    .as(() -> nodes.stream().map(Node::conditions).toList() + " " + log.list)
                    .isPositive();
            LockSupport.parkNanos(20_000_000);
        }
    }

    private CompletableFuture<Outcome> submit(String group, String command) {
        return nodes.get(0).group(group).within(PATIENCE).submit(Bytes.utf8(command));
    }

    private String read(String key) {
        return nodes.get(0)
                .group("keyed")
                .query(Bytes.utf8(key))
                .join()
                .orThrow()
                .toUtf8();
    }

    private List<Integer> reporting(String group, String code) {
        return nodes.stream()
                .filter(node -> node.conditions().stream()
                        .anyMatch(c -> c.group().equals(group) && c.code().equals(code)))
                .map(Node::id)
                .toList();
    }

    private Ran operator(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of("--cluster", directory.toString()));
        return Ran.concordat(words.toArray(String[]::new));
    }

    @Test
    void raftMembersNameDifferingStatesAndABlockedCallWhileTheRestContinues() throws Exception {
        differAndBlock("raft", 3);

        // The same cluster shows the cures: a kept state is deleted, and one member is recovered.
        release.countDown();
        nodes.get(1).close();
        assertThat(Ran.json(
                                "discard",
                                "differing-state",
                                directory.resolve("node-2").toString(),
                                "--yes")
                        .exits(0)
                        .out())
                .contains("aside-manifest-");
        nodes.set(1, started(2));
        await(() ->
                nodes.get(1).conditions().stream().noneMatch(one -> one.group().equals("own")));
        recoverFromFirst();
        assertThat(read("member")).isNotEqualTo("gone");
    }

    @Test
    void aStalledPbftGroupContinuesAfterACorrection() throws Exception {
        init("pbft", 4, Map.of("pbft.checkpoint-interval", "8"));
        start(4);
        submit("keyed", "all differ").join().orThrow();
        submit("keyed", "coupon 1").join().orThrow();
        while (reporting("keyed", Condition.STALLED).size() < 4) {
            CompletableFuture<Outcome> next = submit("keyed", "next");
            await(() -> next.isDone() || reporting("keyed", Condition.STALLED).size() == 4);
            if (next.isDone()) {
                next.join().orThrow();
            }
        }

        stop();
        corrected = true;
        for (int member = 1; member <= 4; member++) {
            nodes.add(started(member));
        }
        await(() -> nodes.stream().allMatch(Node::ready));

        submit("keyed", "next").join().orThrow();
        assertThat(List.of(read("member"), read("coupon 1"))).containsExactly("0", "gone");
    }

    @Test
    @Tag("nightly")
    void pbftMembersNameDifferingStatesAndABlockedCallWhileTheRestContinues() throws Exception {
        differAndBlock("pbft", 4);
    }

    private void differAndBlock(String protocol, int members) throws Exception {
        init(protocol, members);
        start(members);
        int leader = Math.max(1, nodes.get(0).status("stuck").leader());
        CompletableFuture<Outcome> blocked = submit("stuck", "block " + leader);
        await(() -> waiting.get() == 1);
        submit("keyed", "all differ").join().orThrow();
        List<Long> gaps = new CopyOnWriteArrayList<>();
        nodes.get(1).listen("own", 0, new Changes.Listener() {
            @Override
            public void applied(Changes changes) {}

            @Override
            public void gap(long index) {
                gaps.add(index);
            }
        });
        submit("own", "differ 2").join().orThrow();
        await(() -> reporting("own", Condition.REPAIRING).equals(List.of(2)));
        assertThat(reporting("own", Condition.STATES_DIFFER)).containsExactly(2);

        await(() -> reporting("keyed", Condition.STATES_DIFFER).size() == members);
        await(() -> reporting("own", Condition.STATES_DIFFER).isEmpty() && !gaps.isEmpty());
        assertThat(log.list.toString())
                .contains("group own: the state was replaced", "is kept aside as aside-manifest-");
        assertThat(reporting("keyed", Condition.REPAIRING)).isEmpty();
        assertThat(read("absent"))
                .as("without a quorum of equal states the group goes on")
                .isEqualTo("gone");
        await(() -> reporting("stuck", Condition.MACHINE_BLOCKED).equals(List.of(leader)));
        assertThat(reporting("stuck", Condition.STATES_DIFFER)).isEmpty();
        assertThat(nodes).noneMatch(Node::ready);
        assertThat(log.list.toString())
                .contains("group keyed: REPLICAS HAVE DIVERGED", "group stuck: the state machine is blocked in apply");
        if (protocol.equals("raft")) {
            Ran backup = timesOutWith(
                    "no quorum has confirmed it",
                    4_000,
                    this::operator,
                    "backup " + directory.resolve("disputed.backup"));
            assertThat(backup.err()).contains("group keyed");
        }
        Ran health = operator("health");
        assertThat(health.exit()).isNotZero();
        assertThat(health.out() + health.err()).contains("the state differs", "blocked in apply");
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        new NodeMetrics(nodes.get(0)).bindTo(registry);
        assertThat(registry.get("concordat.condition")
                        .tags("group", "keyed", "condition", Condition.STATES_DIFFER)
                        .gauge()
                        .value())
                .isEqualTo(1);
        assertThat(blocked.join().orThrow()).isEqualTo(Bytes.utf8("done"));
    }

    @Test
    @Tag("nightly")
    void aFrozenViewThatThrowsOrBlocksHoldsUpNoCommandAndNoLaterSnapshot() throws Exception {
        init("raft", 3);
        start(3);
        submit("own", "view throws").join().orThrow();
        Ran refused = operator("snapshot save --group own");
        assertThat(refused.out() + refused.err()).contains("Frozen.writeTo", "planned");
        submit("own", "view blocks").join().orThrow();
        await(() -> reporting("own", Condition.MACHINE_BLOCKED).size() == 3);
        submit("own", "sound").join().orThrow();
        release.countDown();
        await(() -> nodes.stream().allMatch(Node::ready));
        operator("snapshot save --group own").exits(0);
    }

    @Test
    @Tag("nightly")
    void aFastCommandThatBlocksIsNamedAndDoesNotKeepTheNodeFromClosing() throws Exception {
        nodes.add(Concordat.inMemory()
                .host("stuck", () -> new Careless(1, false))
                .onFailure(failures::add)
                .start());
        submit("stuck", "sound").join().orThrow();
        CompletableFuture<Outcome> blocked = submit("stuck", "block 1");
        await(() -> reporting("stuck", Condition.MACHINE_BLOCKED).equals(List.of(1)));
        stop();
        assertThat(blocked.join()).isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aRestartRepeatsNoFirstValueButANewVersionAddsItsOwn() throws Exception {
        init("raft", 1);
        start(1);
        submit("keyed", "coupon 1").join().orThrow();
        stop();
        start(1);
        operator("snapshot save --group keyed").exits(0);
        stop();
        start(1);
        assertThat(read("coupon 1")).isEqualTo("gone");
        version = "2";
        for (int starts = 0; starts < 2; starts++) {
            stop();
            start(1);
            assertThat(read("coupon 2")).isEqualTo("unused");
        }
    }
}
