import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.concordat.node.TestCluster;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DayTicketsTest {
    @Test
    void aTicketExpiresDuringAnOutage() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3).host("tickets", DayTickets::new).start()) {
            var tickets = cluster.group("tickets", DayTickets.CODEC).within(Duration.ofMinutes(1));
            cluster.setDate(Instant.parse("2030-05-01T23:00:00Z"));
            tickets.call(new DayTickets.Buy("ann")).get();
            cluster.advanceDate(Duration.ofHours(2));
            assertFalse(tickets.call(new DayTickets.Enter("ann")).get());
            cluster.advanceTime(Duration.ofSeconds(5));
            assertTrue(tickets.call(new DayTickets.Show("ann")).get().isEmpty());
        }
    }
}
