package io.concordat.jepsen.run;

import io.concordat.api.ConcurrentReads;
import io.concordat.jepsen.workload.TypedWorkload;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The auction on disk, with readers that answer its queries. */
@Tag("nightly")
@NullMarked
class ReadersUnderFaultsTest {
    @ConcurrentReads
    static final class WithReaders extends AuctionMachine {}

    @ParameterizedTest
    @CsvSource({"raft, 3", "pbft, 4"})
    void bidsAreLinearizable(String protocol, int nodes) {
        ClusterUnderTest.of(protocol, nodes)
                .under("kill:leader,partition:leader,pause")
                .lasting(Duration.ofSeconds(40))
                .run(TypedWorkload.of(WithReaders.class, AuctionMachine.CODEC, AuctionTest::request)
                        .onDisk()
                        .checkedBy(new AuctionMachine.Lot(0, false), AuctionTest::step, AuctionMachine.Request::lot))
                .assertLinearizable();
    }
}
