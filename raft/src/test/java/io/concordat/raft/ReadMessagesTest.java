package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.protocol.Event;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a read costs. Node 1 leads, and messages arrive in order, so node 2 is the quickest follower. */
class ReadMessagesTest {
    private TestCluster cluster;

    private void start(int voters) {
        cluster = TestCluster.led(voters, 1);
        assertThat(read(1)).as("the first round asks all").hasSize(2 * (voters - 1));
    }

    /** Returns the receivers of all its messages. No time passes. */
    private List<Integer> read(int node) {
        long id = cluster.read(node);
        List<Integer> receivers = new ArrayList<>();
        while (!cluster.network.isEmpty()) {
            receivers.add(cluster.network.get(0).to());
            cluster.deliver(cluster.network.get(0));
        }
        assertThat(cluster.at(node).reads)
                .containsEntry(id, "index " + cluster.at(1).commit());
        return receivers;
    }

    @ParameterizedTest
    @CsvSource({"3,1,2", "3,3,2", "5,1,4", "5,2,4", "5,5,4", "7,1,6", "7,7,6"})
    void aReadInvolvesOnlyAMajority(int voters, int reader, int messages) {
        start(voters);
        assertThat(read(reader)).hasSize(messages);
    }

    @ParameterizedTest
    @CsvSource({"3,1", "5,1", "5,5"})
    void aSilentFollowerDelaysOneRoundByOneTick(int voters, int reader) {
        start(voters);
        cluster.isolate(2);
        long late = cluster.read(reader);
        cluster.settle();
        assertThat(cluster.at(reader).reads).doesNotContainKey(late);
        cluster.run(1);
        assertThat(cluster.at(reader).reads.get(late)).startsWith("index");
        assertThat(read(reader)).doesNotContain(2);
    }

    @Test
    void aClosedConnectionDelaysNoRound() {
        start(3);
        cluster.isolate(2);
        long id = cluster.read(1);
        cluster.at(1).step(new Event.PeerUnreachable(2, true));
        cluster.settle();
        assertThat(cluster.at(1).reads.get(id)).startsWith("index");
    }

    @Test
    void aFollowerWhoseDiskHangsStillConfirmsAtOnce() {
        start(3);
        cluster.at(2).autoSync = false;
        cluster.propose(1);
        cluster.settle();
        read(1);
        assertThat(read(1)).containsExactly(2, 1);
    }

    @Test
    void aDistantFollowerIsNotLate() {
        cluster = TestCluster.led(3, 1);
        cluster.read(1);
        cluster.tick(3);
        cluster.settle();
        cluster.read(1);
        cluster.tick(3);
        assertThat(cluster.network).hasSize(1);
        cluster.tick(1);
        assertThat(cluster.network).extracting(TestCluster.InFlight::to).contains(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void followersThatNoReadNeedsKeepTheirLeaderAndLearnOfCommits(int reader) {
        start(3);
        for (int i = 0; i < 300; i++) {
            read(reader);
            cluster.run(1);
            assertThat(cluster.at(3).protocol().status().leader()).isEqualTo(1);
        }
        read(reader);
        cluster.propose(1);
        cluster.settle();
        read(reader);
        assertThat(cluster.at(3).commit()).isEqualTo(cluster.at(1).last());
    }
}
