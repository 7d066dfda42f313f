package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** So many Raft groups make progress that they tick only once per heartbeat. */
@Tag("slow")
class BusyGroupsTest {
    private static final long PAUSE_NANOS = 150_000_000;
    private final CrowdedCluster cluster = new CrowdedCluster("raft", 48, Map.of());

    @Test
    void theyKeepTheirLeadersAndReplaceASilentOneInTime() {
        cluster.millisUntilReady();
        for (int group = 1; group < cluster.groups; group++) {
            var unused = cluster.client(group)
                    .openSession(CrowdedCluster.LONG.dividedBy(2), CrowdedCluster.LONG)
                    .thenAccept(this::keepWriting);
        }
        long terms = sumOfTerms();
        assertThat(cluster.mostNotReady(3, 1, 2, 3)).isZero();
        assertThat(sumOfTerms()).isEqualTo(terms);
        assertThat(allAreLedByOthersThanTheFirst()).isFalse();

        cluster.silence(1);

        long millis = cluster.millisUntil("the others lead", this::allAreLedByOthersThanTheFirst);
        assertThat(millis).isLessThan(2_000);
    }

    private void keepWriting(ClientSession session) {
        var unused = session.submit(Bytes.EMPTY, CrowdedCluster.LONG);
        cluster.world.time.after(PAUSE_NANOS, null, Activity.WORKLOAD, () -> keepWriting(session));
    }

    private long sumOfTerms() {
        return IntStream.range(0, cluster.groups)
                .mapToLong(cluster.member(2)::term)
                .sum();
    }

    private boolean allAreLedByOthersThanTheFirst() {
        return IntStream.range(0, cluster.groups)
                .allMatch(group -> cluster.member(2).host.status(group).leader() > 1);
    }
}
