package example;

import static org.assertj.core.api.Assertions.assertThat;

import example.released.Payments;
import example.released.Payments.Reply;
import example.released.Payments.Request;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.Workload;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ids and an outbox under simulated faults. It uses the released {@link Payments}, whose queries show the outbox. */
@Tag("seeds")
class SimulatedPaymentsTest {
    private static final int SEEDS = Integer.getInteger("examples.seeds", 1);

    private static final class Bookings implements Workload.Check<Request, Reply> {
        private final Map<String, Map.Entry<Request, Reply>> firstById = new HashMap<>();
        private final TreeMap<Long, Request.Transfer> booked = new TreeMap<>();

        @Override
        public void reply(Request request, Reply reply) {
            Request.Transfer transfer = (Request.Transfer) request;
            Map.Entry<Request, Reply> first = firstById.putIfAbsent(transfer.id(), Map.entry(request, reply));
            if (first != null) {
                Reply reused = new Reply.Declined("the id belongs to another transfer");
                assertThat(reply).isEqualTo(first.getKey().equals(request) ? first.getValue() : reused);
            } else if (reply instanceof Reply.Booked entry) {
                assertThat(entry.number()).isEqualTo(booked.size() + 1L);
                booked.put(entry.number(), transfer);
            }
        }

        /** The answer may come from an earlier state than the last reply. */
        @Override
        public void answer(Request query, Reply answer) {
            if (query instanceof Request.Total) {
                assertThat(answer).isEqualTo(new Reply.Amount(0));
                return;
            }
            TreeMap<Long, Request.Transfer> page = new TreeMap<>(((Reply.Notices) answer).transfers());
            if (!page.isEmpty()) {
                assertThat(page.firstKey()).isEqualTo(1);
                assertThat(page).isEqualTo(booked.subMap(page.firstKey(), page.lastKey() + 1));
            }
        }
    }

    private static Request transfer(int id, int cents) {
        String from = id % 3 == 0 ? Payments.WORLD : "account " + id % 4;
        return new Request.Transfer("t" + id, from, "account " + id % 5, cents, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void moneyIsNeitherMadeNorLostAndEachTransferIsBookedAndReportedOnce(String protocol) {
        Workload workload = Workload.typed(
                Payments::new,
                Payments.CODEC,
                random -> transfer(random.below(250), random.chance(0.8) ? 10 : 70),
                random -> random.chance(0.5) ? new Request.Total() : new Request.Unsent(),
                Bookings::new);
        Simulation simulation = protocol.equals("raft")
                ? Simulation.of(new RaftFactory())
                : Simulation.of(new PbftFactory()).nodes(4);
        simulation
                .workload(workload)
                .varied(true)
                .time(Duration.ofSeconds(10))
                .seeds(1, SEEDS)
                .run()
                .orThrow();
    }
}
