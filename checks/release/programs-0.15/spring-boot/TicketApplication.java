package example;

import io.concordat.spring.HostedMachine;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** One process: {@code java -jar tickets-1.jar --concordat.member.directory=c/node-1 --server.port=8081}. */
@SpringBootApplication
public class TicketApplication {
    public static void main(String[] args) {
        SpringApplication.run(TicketApplication.class, args);
    }

    @Bean
    HostedMachine tickets() {
        return new HostedMachine(Tickets.GROUP, Tickets::new);
    }
}
