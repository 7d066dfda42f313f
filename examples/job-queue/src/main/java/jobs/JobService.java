package jobs;

import io.concordat.spring.HostedMachine;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;

@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "30s")
public class JobService {
    public static void main(String[] args) {
        SpringApplication.run(JobService.class, args);
    }

    @Bean
    HostedMachine version1() {
        return new HostedMachine("jobs", JobQueue::new);
    }

    @Bean
    HostedMachine version2() {
        return new HostedMachine("jobs", () -> new JobQueueV2("2"));
    }

    @Bean
    HostedMachine version2Fixed() {
        return new HostedMachine("jobs", () -> new JobQueueV2("2.1"));
    }
}
