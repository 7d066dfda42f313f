package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The meters in a program's registry follow the node. */
@Tag("slow")
class NodeMetricsTest {
    /** Reports one figure, named after the last command. */
    private static final class LastCommand implements StateMachine {
        private String name = "first";

        @Override
        public Bytes apply(Command command) {
            name = command.bytes().toUtf8();
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        @Override
        public SortedMap<String, Long> metrics() {
            return new TreeMap<>(Map.of(name, 7L));
        }
    }

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void figuresAppearAndDisappearWithTheStateMachine() {
        try (TestCluster cluster =
                TestCluster.raft(1).host("g", LastCommand::new).start()) {
            new NodeMetrics(cluster.node(1)).bindTo(registry);
            eventually("the late figure", () -> {
                cluster.group("g").submit(Bytes.utf8("late")).join().orThrow();
                return registry.find("concordat.machine").tag("figure", "late").gauge() != null
                        && registry.find("concordat.machine")
                                        .tag("figure", "first")
                                        .gauge()
                                == null;
            });
            assertThat(registry.get("concordat.machine").gauges())
                    .singleElement()
                    .satisfies(gauge -> assertThat(gauge.value()).isEqualTo(7));
        }
    }

    @Test
    void everyConditionOfARunningMemberHasAGauge() throws IllegalAccessException {
        List<String> codes = new ArrayList<>();
        for (Field constant : Condition.class.getFields()) {
            codes.add((String) constant.get(null));
        }
        // A node has no meters before it has a cluster, or after it is closed.
        codes.removeAll(List.of(Condition.FORMING, Condition.CLOSED));
        try (TestCluster cluster =
                TestCluster.raft(1).host("g", LastCommand::new).start()) {
            new NodeMetrics(cluster.node(1)).bindTo(registry);
            assertThat(registry.get("concordat.condition").tag("group", "g").gauges())
                    .extracting(gauge -> gauge.getId().getTag("condition"))
                    .containsExactlyInAnyOrderElementsOf(codes);
        }
    }

    @Test
    void aRestartedNodeReplacesItsMetersAndCountsEachRequestOnce() {
        try (TestCluster cluster =
                TestCluster.raft(1).host("g", LastCommand::new).start()) {
            new NodeMetrics(cluster.node(1)).bindTo(registry);
            cluster.stop(1);
            assertThat(registry.getMeters()).isEmpty();

            cluster.start(1);
            new NodeMetrics(cluster.node(1)).bindTo(registry);
            new NodeMetrics(cluster.node(1)).bindTo(registry);
            cluster.group("g").submit(Bytes.utf8("x")).join().orThrow();
            Timer requests = registry.get("concordat.request.duration").timer();
            eventually(
                    "equal counts",
                    () -> requests.count() > 0
                            && requests.count()
                                    == (long) registry.get("concordat.request")
                                            .functionTimer()
                                            .count());
            assertThat(requests.takeSnapshot().histogramCounts()).isNotEmpty();
            for (String timer : List.of("concordat.sync.duration", "concordat.apply.duration")) {
                eventually(timer, () -> registry.get(timer).timer().count() > 0);
            }
            eventually(
                    "an applied index",
                    () -> registry.get("concordat.applied.index").gauge().value() > 0);
        }
    }
}
