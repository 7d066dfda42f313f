package jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.concordat.node.TestCluster;
import java.util.List;
import jobs.JobQueue.Add;
import jobs.JobQueue.Job;
import jobs.JobQueue.Take;
import org.junit.jupiter.api.Test;

class JobQueueTest {
    @Test
    void aJobSurvivesTheLeaderAndIsTakenOnce() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3).host("jobs", JobQueue::new).start()) {
            var queue = cluster.group("jobs", JobQueue.CODEC);
            queue.submit(new Add("resize")).get();

            cluster.stop(cluster.leader("jobs"));

            assertEquals(List.of(new Job(1, "resize")), queue.submit(new Take()).get().jobs());
            assertEquals(List.of(), queue.submit(new Take()).get().jobs());
        }
    }
}
