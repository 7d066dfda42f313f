package jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.concordat.node.TestCluster;
import java.util.Optional;
import jobs.JobQueue.Add;
import jobs.JobQueue.Job;
import jobs.JobQueue.Take;
import org.junit.jupiter.api.Test;

class JobQueueTest {
    @Test
    void aJobSurvivesTheLeaderAndIsTakenOnce() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3).host("jobs", JobQueue::new).start()) {
            var queue = cluster.group("jobs", JobQueue.CODEC);
            queue.call(new Add("resize")).get();

            cluster.stop(cluster.leader("jobs"));

            assertEquals(Optional.of(new Job(1, "resize")), queue.call(new Take()).get());
            assertEquals(Optional.empty(), queue.call(new Take()).get());
        }
    }
}
