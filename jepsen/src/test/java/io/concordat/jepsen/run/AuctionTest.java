package io.concordat.jepsen.run;

import io.concordat.jepsen.run.AuctionMachine.Bid;
import io.concordat.jepsen.run.AuctionMachine.Lot;
import io.concordat.jepsen.run.AuctionMachine.Request;
import io.concordat.jepsen.run.AuctionMachine.Show;
import io.concordat.jepsen.workload.TypedCall;
import io.concordat.jepsen.workload.TypedWorkload;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The example of docs/understand/jepsen.md. {@link TypedRunTest} has its short variants. */
@Tag("nightly")
class AuctionTest {
    @RegisterExtension
    static final ClusterUnderTest CLUSTER = ClusterUnderTest.of("raft", 3).under("kill:leader,partition:leader");

    static Request request(Random random) {
        String lot = "lot-" + random.nextInt(200);
        return random.nextBoolean() ? new Show(lot) : new Bid("id-" + random.nextLong(), lot, random.nextInt(1000));
    }

    static Lot step(Lot lot, TypedCall<Request, Object> call) {
        Lot closed = new Lot(lot.cents(), true);
        if (lot.cents() > 0 && call.answered() && call.reply().equals(closed)) {
            return closed; // the timer has run
        }
        if (call.request() instanceof Bid bid && !lot.closed() && bid.cents() > lot.cents()) {
            lot = new Lot(bid.cents(), false);
        }
        return call.mayHaveReturned(lot) ? lot : null;
    }

    @Test
    void bidsAreLinearizable() {
        CLUSTER.run(TypedWorkload.of(AuctionMachine.class, AuctionMachine.CODEC, AuctionTest::request)
                        .checkedBy(new Lot(0, false), AuctionTest::step, Request::lot))
                .assertLinearizable();
    }
}
