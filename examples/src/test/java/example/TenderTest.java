package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.Tender.Accepted;
import example.Tender.Bid;
import example.Tender.Late;
import example.Tender.Notices;
import example.Tender.Open;
import io.concordat.Concordat;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedChanges;
import io.concordat.config.Settings;
import io.concordat.node.TestCluster;
import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.SimulationReport;
import io.concordat.simulation.Workload;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tender keeps its closing date, and the tools for tests expose a tender that does not. */
@Tag("slow")
class TenderTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Instant CLOSE = Instant.parse("2020-03-01T12:00:00Z");

    private static void refusesABidAfterAnOutage(Supplier<StateMachine> machine) throws Exception {
        try (TestCluster cluster = TestCluster.raft(1).host("tender", machine).start()) {
            var tender = cluster.group("tender", Tender.CODEC, "member-a").within(MINUTE);
            tender.call(new Open("steel", cluster.date().plus(Duration.ofDays(30))))
                    .get();
            cluster.advanceDate(Duration.ofDays(31));
            assertThat(tender.call(new Bid("steel", 90)).get()).isEqualTo(new Late());
        }
    }

    @Test
    void anOutageTellsTheDateFromClusterTime() throws Exception {
        refusesABidAfterAnOutage(Tender::new);
        assertThatThrownBy(() -> refusesABidAfterAnOutage(TenderInClusterTime::new))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("Accepted");
    }

    @Test
    void aLotClosesByItselfAndStaysClosedWhenTheClockIsSetBack() throws Exception {
        TestCluster.Builder builder = TestCluster.pbft(4).host("tender", Concordat.onDisk(Tender::new));
        try (TestCluster cluster = builder.start()) {
            var b = cluster.group("tender", Tender.CODEC, "member-b").within(MINUTE);
            cluster.setDate(CLOSE.minus(Duration.ofDays(30)));
            b.call(new Open("steel", CLOSE)).get();
            cluster.stop(4);

            cluster.advanceTime(Duration.ofDays(29));
            Accepted bid = (Accepted) b.call(new Bid("steel", 100)).get();
            assertThat(bid.at()).isBetween(CLOSE.minus(Duration.ofDays(1)), cluster.date());
            assertThat(b.call(new Notices("b")).get()).isEmpty();

            cluster.advanceTime(Duration.ofDays(1));
            assertThat(b.call(new Notices("b")).get().values()).containsExactly("steel goes to b");

            cluster.setDate(CLOSE.minus(Duration.ofHours(1)));
            assertThat(b.call(new Bid("steel", 90)).get()).isEqualTo(new Late());
            // It executes all of that again, and close() compares its writes with those of the others.
            cluster.start(4);
        }
    }

    @Test
    void aGroupThatIsAddedLaterHasTheDateOfTheTest() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(1).hostType("tender", name -> new Tender()).start()) {
            cluster.setDate(CLOSE);
            assertThatThrownBy(() -> cluster.setDate(Instant.EPOCH)).hasMessageContaining("after 1970");
            assertThatThrownBy(() -> cluster.setDate(Instant.MAX)).hasMessageContaining("before the year 10000");
            cluster.createGroups("tender", List.of("north"));

            var north = cluster.group("north", Tender.CODEC, "member-a").within(MINUTE);
            Accepted opened = (Accepted) north.call(new Open("steel", CLOSE)).get();

            assertThat(opened.at()).isBetween(CLOSE, cluster.date());
        }
    }

    /** No bid is accepted at or after the closing date of its lot. */
    private static final class Rules implements Workload.Check<Tender.Request, Object> {
        private final Map<String, Instant> closings = new HashMap<>();
        private final Set<Class<?>> repliesToBids;
        private Instant date;

        Rules(Set<Class<?>> repliesToBids) {
            this.repliesToBids = repliesToBids;
        }

        @Override
        public void atDate(Instant next) {
            date = next;
        }

        @Override
        public void reply(Tender.Request command, Object reply) {
            if (command instanceof Open open && reply instanceof Accepted) {
                closings.put(open.lot(), open.closesAt());
            } else if (command instanceof Bid bid) {
                repliesToBids.add(reply.getClass());
                if (reply instanceof Accepted accepted) {
                    assertThat(accepted.at()).isEqualTo(date).isBefore(closings.get(bid.lot()));
                }
            }
        }
    }

    private static Workload bidding(Supplier<StateMachine> machine, Set<Class<?>> repliesToBids) {
        return Workload.typed(
                machine,
                Tender.CODEC,
                random -> random.below(4) == 0
                        ? new Open("lot" + random.below(20), CLOSE.plusMillis(random.below(4_000)))
                        : new Bid("lot" + random.below(20), random.below(1_000)),
                random -> new Notices("a"),
                () -> new Rules(repliesToBids));
    }

    private static Simulation simulation(ProtocolFactory protocol) {
        return Simulation.of(protocol)
                .callers("member-a", "member-b")
                .firstDate(CLOSE.minusSeconds(1))
                .time(Duration.ofSeconds(5))
                .seeds(1, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"powercut-all", "clock-jump,crash"})
    void aSimulationTellsTheDateFromClusterTime(String faults) {
        Simulation raft = simulation(new RaftFactory()).faults(faults);
        Set<Class<?>> replies = new HashSet<>();

        raft.workload(bidding(Tender::new, replies)).run().orThrow();

        assertThat(replies).contains(Accepted.class, Late.class);
        Simulation wrong = raft.workload(bidding(TenderInClusterTime::new, replies));
        assertThat(LongStream.rangeClosed(1, 20)
                        .mapToObj(seed -> wrong.run(seed).violations())
                        .filter(violations -> !violations.isEmpty())
                        .findFirst())
                .hasValueSatisfying(found -> assertThat(found.get(0).toString()).contains("Bid", "before"));
    }

    @Test
    void withAToleranceAPrimaryThatMisdatesStampsNoBid() {
        Set<Class<?>> replies = new HashSet<>();
        Simulation pbft = simulation(new PbftFactory())
                .nodes(4)
                .byzantine(1, "false-date")
                .faults("none")
                .settings(Settings.of(Map.of("pbft.date-tolerance", "1s")))
                .workload(bidding(Tender::new, replies));

        SimulationReport report = pbft.run();

        report.orThrow();
        assertThat(report.byzantine().byBehaviour().get("false-date").refused()).isPositive();
        assertThat(replies).contains(Accepted.class, Late.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listenersHearOfATimerThatRunsButNotOfOneThatWaits(boolean onDisk) throws Exception {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        var listener = new TypedChanges.Listener<Tender.Request, Object>() {
            @Override
            public void applied(TypedChanges<Tender.Request, Object> batch) {
                batch.changes()
                        .forEach(change -> heard.add(change.command().getClass().getSimpleName()));
            }

            @Override
            public void changedWithoutCommand(long index) {
                heard.add("timer");
            }
        };
        Supplier<StateMachine> machine = onDisk ? Concordat.onDisk(Tender::new) : Tender::new;
        try (TestCluster cluster = TestCluster.raft(1).host("tender", machine).start()) {
            var tender = cluster.group("tender", Tender.CODEC, "member-a").within(MINUTE);
            try (var unused = tender.listen(0, listener)) {
                tender.call(new Open("steel", cluster.date().plus(Duration.ofDays(2))))
                        .get();
                cluster.advanceTime(Duration.ofDays(1));
                tender.call(new Bid("steel", 100)).get();
                cluster.advanceTime(Duration.ofDays(1));

                for (String expected : List.of("Open", "Bid", "timer")) {
                    assertThat(heard.poll(1, TimeUnit.MINUTES)).isEqualTo(expected);
                }
            }
        }
    }
}
