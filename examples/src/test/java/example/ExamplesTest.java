package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.node.TestCluster;
import io.concordat.raft.RaftFactory;
import io.concordat.services.internal.catalog.ServiceCatalog.LimiterProvider;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.RateLimit;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.Workload;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples' state machines under simulated faults: crashes, power cuts, partitions, damaged disks. */
@Tag("seeds")
class ExamplesTest {
    private static final int SEEDS = Integer.getInteger("examples.seeds", 1);

    private static void simulate(Workload workload) {
        Simulation.of(new RaftFactory())
                .workload(workload)
                .time(Duration.ofSeconds(10))
                .seeds(1, SEEDS)
                .run()
                .orThrow();
    }

    @Test
    void everyVersionOfAPageIsKept() {
        simulate(Workload.typed(
                Pages::new,
                Pages.CODEC,
                random -> {
                    String page = "page " + random.below(2);
                    String author = "author " + random.below(3);
                    return switch (random.below(4)) {
                        case 0 -> new Pages.Request.Permit(page, "author 0", author, random.chance(0.7));
                        case 1 -> new Pages.Request.Rollback(page, author, 1 + random.below(5));
                        default -> new Pages.Request.Write(page, author, random.below(20), "text");
                    };
                },
                random -> new Pages.Request.Read("page 0", 0),
                () -> {
                    Map<String, Long> newest = new HashMap<>();
                    return (request, reply) -> {
                        if (reply instanceof Pages.Reply.Version version) {
                            String page = request instanceof Pages.Request.Write write
                                    ? write.page()
                                    : ((Pages.Request.Rollback) request).page();
                            assertThat(version.number()).isEqualTo(newest.merge(page, 1L, Long::sum));
                        }
                    };
                }));
    }

    @Test
    void onlyTheOwnerOfAShardMovesItForward() {
        simulate(Workload.typed(
                Shards::new,
                Shards.CODEC,
                random -> switch (random.below(4)) {
                    case 0 -> new Shards.Request.Alive("worker " + random.below(3));
                    case 1 -> new Shards.Request.Assign(random.below(5), random.below(2), "worker " + random.below(3));
                    default -> new Shards.Request.Progress(random.below(2), random.below(60), random.below(10_000), 1);
                },
                random -> new Shards.Request.Status(),
                () -> {
                    Map<Integer, Shards.Shard> before = new HashMap<>();
                    return (request, result) -> {
                        Shards.Reply reply = (Shards.Reply) result;
                        if (request instanceof Shards.Request.Progress done && reply.accepted()) {
                            Shards.Shard old = before.get(done.shard());
                            Shards.Shard now = reply.shards().get(done.shard());
                            assertThat(done.epoch()).isEqualTo(old.epoch());
                            assertThat(now.position()).isGreaterThan(old.position());
                        }
                        before.putAll(reply.shards());
                    };
                }));
    }

    /** Looks into every replica: decisions within any window, plus reservations, stay within rate and burst. */
    @Test
    void theLimitHoldsInEveryWindow() {
        RateLimit limit = RateLimit.of(20, Duration.ofSeconds(1));
        Queue<String> violations = new ConcurrentLinkedQueue<>();
        simulate(Workload.of(
                () -> watched(new LimiterProvider().create(Limits.DEFAULTS), violations),
                random -> new LimiterRequest.Take(Bytes.utf8("tenant"), 1 + random.below(3), limit).encode(),
                random -> new LimiterRequest.Peek(Bytes.utf8("tenant"), 1, limit).encode()));
        assertThat(violations).isEmpty();
    }

    private static StateMachine watched(StateMachine limiter, Queue<String> violations) {
        ArrayDeque<long[]> granted = new ArrayDeque<>();
        return (StateMachine) Proxy.newProxyInstance(
                ExamplesTest.class.getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (proxy, method, arguments) -> {
                    Object result = method.invoke(limiter, arguments);
                    if (method.getName().equals("apply")
                            && LimiterReply.decode((Bytes) result) instanceof LimiterReply.Decision decision
                            && decision.allowed()) {
                        Command command = (Command) arguments[0];
                        LimiterRequest.Take take = (LimiterRequest.Take) LimiterRequest.decode(command.bytes(), 100);
                        granted.add(new long[] {command.clusterNanos(), take.cost()});
                        granted.removeIf(each -> each[0] <= command.clusterNanos() - 1_000_000_000L);
                        long sum = granted.stream().mapToLong(each -> each[1]).sum();
                        if (sum > 40) {
                            violations.add(sum + " tokens within a second of " + command.clusterNanos());
                        }
                    }
                    return result;
                });
    }

    @Test
    void onlyItsOwnerSpendsFromAnAccountOfTheBank() {
        try (TestCluster cluster = TestCluster.raft(1).host("ledger", Bank::new).start()) {
            var ann = cluster.group("ledger", "ann").within(Duration.ofMinutes(1));
            assertThat(List.of("ann pays ben 30", "ben pays ann 30", "ann pays ben 71"))
                    .map(command ->
                            ann.submit(Bytes.utf8(command)).join().orThrow().toUtf8())
                    .containsExactly("paid", "refused: not your account", "refused: not enough credit");
        }
    }

    @Test
    void theExamplesRun() throws Exception {
        assertThat(printedBy(Payments.class))
                .containsSubsequence(
                        "Booked[number=1]",
                        "has led and is stopped now",
                        "Booked[number=2]",
                        "the same again: Booked[number=2]",
                        "Declined[reason=alice has 2500 cents]",
                        "id=t1, from=world, to=alice, cents=10000",
                        "id=t2, from=alice, to=bob, cents=7500",
                        "all balances together: 0",
                        "notice 1: salary",
                        "notice 2: rent")
                .doesNotContain("id=t3");
        assertThat(printedBy(Pages.class))
                .contains(
                        "Declined[reason=ben may not write news]",
                        "read back: Version[number=3, author=ann, text=Rain tomorrow]",
                        "live at member 3: Version[number=3, author=ann, text=Rain tomorrow]");
        assertThat(printedBy(Shards.class)).containsPattern("events counted: 4000\\R");
    }

    private static String printedBy(Class<?> example) throws ReflectiveOperationException {
        PrintStream out = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            example.getMethod("main", String[].class).invoke(null, (Object) new String[0]);
        } finally {
            System.setOut(out);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }
}
