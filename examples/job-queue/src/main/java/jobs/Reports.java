package jobs;

import io.concordat.remote.ConcordatClient;
import io.concordat.spring.ConcordatLockProvider;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
public class Reports {
    private final ConcordatClient client;
    private final ConcordatLockProvider locks;

    public Reports(ConcordatClient client, ConcordatLockProvider locks) {
        this.client = client;
        this.locks = locks;
    }

    @Scheduled(cron = "*/10 * * * * *")
    @SchedulerLock(name = "report", lockAtLeastFor = "3s")
    public void order() {
        var queue = client.group("jobs", JobQueue.CODEC);
        queue.submit(new JobQueue.Add("report")).join();
        System.out.println("ordered a report, with fence " + locks.fence("report"));
    }
}
