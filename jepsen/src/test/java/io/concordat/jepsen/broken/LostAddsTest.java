package io.concordat.jepsen.broken;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.Verdict;
import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.nemesis.Nemeses;
import io.concordat.jepsen.run.RunPlan;
import io.concordat.jepsen.run.RunResult;
import io.concordat.jepsen.run.TestRun;
import io.concordat.jepsen.workload.ClusterWorkload;
import io.concordat.jepsen.workload.ClusterWorkload.WorkloadClient;
import io.concordat.jepsen.workload.ClusterWorkloads;
import io.concordat.jepsen.workload.OperationRecorder;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.ServiceLink;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The counter workload finds acknowledged adds that are lost when the leader is killed. */
@Tag("slow")
class LostAddsTest {
    private static final int LOST = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Tag("nightly")
    @Test
    void J1_losingTheLastFiveAddsBeforeTheKillIsRefuted(@TempDir Path directory) throws Exception {
        LosingWorkload workload = new LosingWorkload();

        RunResult result = new TestRun(killingTheLeader(directory), workload, workload).run();

        assertThat(workload.lost).as("counters that lost an add").hasSize(LOST);
        assertThat(result.validity()).as("verdict, of %s", result.summary()).isEqualTo(Validity.INVALID);
        Operation culprit = ((Verdict.Invalid) result.judgement().decisive().verdict()).culprit();
        assertThat(culprit.key()).isIn(workload.lost);
        assertThat(culprit.interval().returnedNanos())
                .isGreaterThan(result.faults().get(0).from());
    }

    private static RunPlan killingTheLeader(Path directory) throws IOException {
        return new RunPlan(
                "raft",
                3,
                PortAllocator.freeRun(30),
                8,
                200,
                Duration.ofSeconds(5),
                TIMEOUT,
                1,
                Nemeses.select("kill:leader", "raft"),
                LinkConditions.GOOD,
                Map.of(),
                System.getProperty("java.class.path"),
                directory);
    }

    /** The counter workload. After the first kill it undoes the last acknowledged adds, and does not record that. */
    private static final class LosingWorkload implements ClusterWorkload, TestRun.Listener {
        private final ClusterWorkload counter = ClusterWorkloads.named("counter");
        private final Deque<Object> acknowledged = new ConcurrentLinkedDeque<>();
        private final Queue<Object> toLose = new ConcurrentLinkedQueue<>();
        private final Queue<Object> lost = new ConcurrentLinkedQueue<>();
        private boolean killed;

        @Override
        public void fault(String description) {
            if (!killed) {
                killed = true;
                acknowledged.stream().limit(LOST).forEach(toLose::add);
            }
        }

        @Override
        public String name() {
            return counter.name();
        }

        @Override
        public List<String> services() {
            return counter.services();
        }

        @Override
        public Model<?> model() {
            return counter.model();
        }

        @Override
        public WorkloadClient open(ClusterConnection connection) throws InterruptedException {
            WorkloadClient client = counter.open(connection);
            return new WorkloadClient() {
                @Override
                public void act(OperationRecorder recorder, Random random) throws InterruptedException {
                    loseAdds(connection.client());
                    client.act(notingAdds(recorder), random);
                }

                @Override
                public boolean readBack(OperationRecorder recorder) throws InterruptedException {
                    loseAdds(connection.client());
                    return client.readBack(recorder);
                }
            };
        }

        private void loseAdds(ClientCore client) {
            for (Object key = toLose.poll(); key != null; key = toLose.poll()) {
                ClientSession session = client.openSession(TIMEOUT, TIMEOUT).join();
                CounterClient counters = CounterClient.mounted(ServiceLink.of(
                        command -> session.submit(command, TIMEOUT), query -> client.query(query, TIMEOUT)));
                if (counters.add("jepsen-" + key, -1).join() instanceof CounterResult.Value) {
                    lost.add(key);
                }
            }
        }

        /** Passes one operation on to {@code recorder}. */
        private OperationRecorder notingAdds(OperationRecorder recorder) {
            OperationRecorder.Log log = new OperationRecorder.Log() {
                private OperationRecorder.Open open;
                private String reason;

                @Override
                public long now() {
                    return recorder.now();
                }

                @Override
                public void clientError(String reason) {
                    this.reason = reason;
                }

                @Override
                public void event(HistoryEvent event) {
                    switch (event.type()) {
                        case INVOKE -> open = recorder.invoke(event.f(), event.key(), event.value());
                        case OK -> open.ok(event.value());
                        case FAIL -> open.fail(reason);
                        case INFO -> open.unknown(reason);
                    }
                    if (event.type() == HistoryEvent.Type.OK && event.f().startsWith("add")) {
                        acknowledged.addFirst(event.key());
                    }
                }
            };
            return new OperationRecorder(0, 1, log, recorder::pausePoint);
        }
    }
}
