package io.concordat.simulation;

import static io.concordat.simulation.CrowdedCluster.LONG;
import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.simulation.CrowdedCluster.Member;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long a stale read waits for the position of a write that no other write follows. */
class OwnWritesTest {
    private CrowdedCluster cluster;

    @ParameterizedTest
    @CsvSource({"raft, false", "raft, true", "pbft, false"})
    void noMemberWaitsForTheNextHeartbeat(String protocol, String lease) {
        cluster = new CrowdedCluster(protocol, 1, Map.of("raft.lease", lease));
        cluster.millisUntilReady();
        ClientSession session = cluster.await(cluster.client(0).openSession(LONG, LONG));
        Member leader = cluster.member(cluster.member(1).host.status(0).leader());

        for (int write = 0; write < 60; write++) {
            Member reader = cluster.members.get(write % cluster.members.size());
            cluster.pass(7); // so that the writes meet every phase of the heartbeats
            long position = leader.host.metrics(0).getAppliedIndex() + 1;
            CompletableFuture<Long> waited = timeOfRead(leader, position)
                    .thenCompose(written -> timeOfRead(reader, position).thenApply(read -> read - written));
            cluster.await(session.submit(Bytes.EMPTY, LONG)).orThrow();

            assertThat(cluster.await(waited)).isLessThan(25 * MILLI);
        }
    }

    private CompletableFuture<Long> timeOfRead(Member member, long position) {
        return member.host
                .queryStale(0, Bytes.EMPTY, position, LONG.toNanos(), Runnable::run)
                .thenApply(Outcome::orThrow)
                .thenApply(reply -> cluster.now());
    }
}
