package io.concordat.engine.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandoverQueueTest {
    private static final long SECOND = 1_000_000_000;

    private final HandoverQueue queue = new HandoverQueue(2);

    private List<Integer> admitted(long now) {
        return IntStream.rangeClosed(1, 6)
                .filter(group -> queue.admits(group, now))
                .boxed()
                .toList();
    }

    @Test
    void aGroupThatHasEnteredGivesItsPlaceToTheNextOne() {
        queue.begin(List.of(1, 2, 3, 4, 5, 6), 0);
        assertThat(admitted(0)).containsExactly(1, 2);
        assertThat(queue.entered(6, 0)).as("it has not waited").isZero();
        assertThat(queue.entered(2, 0)).isEqualTo(3);
        assertThat(admitted(0)).containsExactly(1, 2, 3);
    }

    @Test
    void groupsWithoutAQuorumDoNotHoldUpTheOthersForEver() {
        queue.begin(List.of(1, 2, 3, 4, 5, 6), 0);
        assertThat(admitted(SECOND)).containsExactly(1, 2, 3, 4);
        assertThat(admitted(2 * SECOND)).containsExactly(1, 2, 3, 4, 5, 6);
    }
}
