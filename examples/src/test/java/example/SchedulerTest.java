package example;

import static org.assertj.core.api.Assertions.assertThat;

import example.Scheduler.Complete;
import example.Scheduler.Count;
import example.Scheduler.CountPayload;
import example.Scheduler.Daily;
import example.Scheduler.Job;
import example.Scheduler.Lease;
import example.Scheduler.ListJobs;
import example.Scheduler.Ok;
import example.Scheduler.Request;
import example.Scheduler.State;
import example.Scheduler.Submit;
import io.concordat.Concordat;
import io.concordat.api.Cursor;
import io.concordat.api.Zone;
import io.concordat.node.TestCluster;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.SimulationReport;
import io.concordat.simulation.Workload;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SchedulerTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    /** Submits and leases jobs, and completes most of those that it gets. */
    private static final class Worker implements Workload.Client<Request, Object> {
        private final Deque<Job> leased = new ArrayDeque<>();

        @Override
        public Request next(RandomSource random) {
            Job job = leased.poll();
            if (job != null && random.below(5) > 0) {
                return new Complete(job.id(), job.progress().token());
            }
            return random.below(2) == 0
                    ? new Lease(3, SECOND)
                    : new Submit("r" + random.below(1 << 30), "acme", "mail", Instant.EPOCH, Optional.empty());
        }

        @Override
        public void replied(Request command, Object reply) {
            if (reply instanceof List<?> jobs) {
                jobs.forEach(job -> leased.add((Job) job));
            }
        }
    }

    /** A completed job is never leased again, and so never completed again. */
    private static final class Rules implements Workload.Check<Request, Object> {
        private final Set<Long> completed = new HashSet<>();

        @Override
        public void reply(Request command, Object reply) {
            if (command instanceof Complete complete && reply instanceof Ok) {
                assertThat(completed.add(complete.id())).isTrue();
            } else if (reply instanceof List<?> jobs) {
                assertThat(jobs).noneMatch(job -> completed.contains(((Job) job).id()));
            }
        }
    }

    private static SimulationReport run(Simulation simulation) {
        Workload workload = Workload.withClients(
                Scheduler::new,
                Scheduler.CODEC,
                Worker::new,
                random -> random.below(2) == 0 ? new Count("acme", State.DONE) : new CountPayload("mail"),
                Rules::new);
        SimulationReport report = simulation
                .workload(workload)
                .failIfQueryThrows(true)
                .time(Duration.ofSeconds(8))
                .run();
        report.orThrow();
        assertThat(report.replies().get("Complete")).containsKey("Ok");
        assertThat(report.replies().get("Lease")).containsKey("some");
        return report;
    }

    @Test
    void jobsAreCompletedOnceUnderFaultsWhileAnIndexIsAddedAndTheStateMovesToDisk() {
        SimulationReport report = run(Simulation.of(new RaftFactory())
                .upgradeTo(Concordat.onDisk(SchedulerV2::new))
                .seeds(1, 3));

        assertThat(report.replies().get("CountPayload")).containsKey("Long");
    }

    @Test
    void theReportSaysWhetherAByzantineMemberHasLed() {
        SimulationReport report = run(Simulation.of(new PbftFactory())
                .nodes(4)
                .byzantine(1, "false-date")
                .upgradeTo(SchedulerV2::new)
                .seeds(1, 2));

        boolean led = report.byzantine().byBehaviour().get("false-date").led() > 0;
        assertThat(led).isTrue();
        assertThat(report.toString()).contains("false-date has led");
    }

    @Test
    void aDailyJobKeepsItsLocalTimeWhenTheClocksChange() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(1).host("jobs", Scheduler::new).start()) {
            var jobs = cluster.group("jobs", Scheduler.CODEC).within(Duration.ofMinutes(1));
            Instant saturday = Instant.parse("2030-03-30T07:00:00Z");
            cluster.setDate(saturday);
            Daily eight = new Daily(LocalTime.of(8, 0), Zone.of(ZoneId.of("Europe/Berlin"), saturday));
            jobs.call(new Submit("a", "acme", "report", saturday, Optional.of(eight)))
                    .get();
            cluster.advanceTime(Duration.ofSeconds(5));
            Job job = jobs.call(new Lease(1, Duration.ofHours(1))).get().get(0);
            jobs.call(new Complete(job.id(), job.progress().token())).get();

            assertThat(jobs.call(new ListJobs("acme", State.SCHEDULED, Cursor.START))
                            .get()
                            .rows())
                    .extracting(next -> next.progress().due())
                    .containsExactly(Instant.parse("2030-03-31T06:00:00Z"));
        }
    }
}
