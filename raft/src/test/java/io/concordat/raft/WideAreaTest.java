package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Event;
import io.concordat.protocol.ProtocolStart.Recovery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups over links that stay slow: a late answer counts, and waiting for it costs no bandwidth. */
@Tag("slow")
class WideAreaTest {
    private static final int MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {200, 300, 390})
    void F10_entriesCommitWhenAnswersTakeLongerThanHalfAnElectionTimeout(long roundTripMillis) {
        TestCluster c = TestCluster.led(3, 1);
        SlowLinks links = new SlowLinks(c, roundTripMillis, 100L * MIB);
        for (int second = 0; second < 20; second++) {
            c.propose(1);
            links.run(100);
        }
        assertThat(c.at(1).commit()).isEqualTo(c.at(1).last());
        assertThat(c.at(1).last()).isEqualTo(22);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void F10_aSteadyRateCommitsOverSlowLinksAndIsSentOnce(int mibPerSecond) {
        TestCluster c = TestCluster.led(3, 1);
        SlowLinks links = new SlowLinks(c, 300, (long) mibPerSecond * MIB);
        for (int i = 0; i < 15; i++) {
            propose(c, 4);
            links.run(200);
        }
        assertThat(c.at(1).commit()).isEqualTo(17);
        assertThat(links.bytesSent).isLessThan(2 * 16L * MIB);
    }

    @Test
    void F10_aFollowerThatLacksTenMegabytesCatchesUpOverASlowLink() {
        TestCluster c = TestCluster.led(3, 1);
        c.isolate(3);
        for (int i = 0; i < 40; i++) {
            propose(c, 1);
            c.run(5);
        }
        c.heal();
        c.restart(3, new Recovery.Intact());
        SlowLinks links = new SlowLinks(c, 300, 2 * MIB);
        links.run(800);
        assertThat(c.at(3).commit()).isEqualTo(c.at(1).last());
        assertThat(links.bytesSent).isLessThan(12L * MIB);
    }

    @ParameterizedTest
    @ValueSource(longs = {200, 300, 390})
    void F10_aFollowerAnswersReadsOverLongLinks(long roundTripMillis) {
        TestCluster c = TestCluster.led(3, 1);
        SlowLinks links = new SlowLinks(c, roundTripMillis, 100L * MIB);
        links.run(100);
        List<Long> reads = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            reads.add(c.read(2));
            links.run(7);
        }
        links.run(200);
        assertThat(reads).allSatisfy(read -> assertThat(c.at(2).reads.get(read)).startsWith("index"));
    }

    /** The successor first receives what is on its way to it, and then asks the others for their votes. */
    @ParameterizedTest
    @ValueSource(longs = {200, 300, 390})
    void F10_leadershipMovesOverLongLinksWhileEntriesAreOnTheirWay(long roundTripMillis) {
        TestCluster c = TestCluster.led(3, 1);
        SlowLinks links = new SlowLinks(c, roundTripMillis, 100L * MIB);
        links.run(100);
        c.propose(1);
        links.run(1);
        c.at(1).step(new Event.AdminRequested(77, new AdminRequest.TransferLeadership(2)));
        links.run(200);
        assertThat(c.at(2).leads()).isTrue();
        assertThat(c.at(1).admin.get(77L)).startsWith("done");
    }

    /** One entry of {@code quarters} times a quarter of a megabyte. */
    private static void propose(TestCluster c, int quarters) {
        List<Bundle> bundles = Collections.nCopies(quarters, Fixtures.bundle(250_000));
        c.at(1).step(new Event.Proposed(1, 0, bundles));
    }
}
