package io.concordat.simulation.internal.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.simulation.SimulationResult.Violation;
import io.concordat.simulation.internal.invariants.ProgressInvariants.Standing;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProgressInvariantsTest {
    private static final Standing WORKS = new Standing(3, true);
    private static final Standing WAITS = new Standing(4, false);

    private final Checks checks = new Checks(() -> 0);
    private final ProgressInvariants progress = new ProgressInvariants(checks);

    private List<String> broken() {
        return checks.violations().stream().map(Violation::invariant).toList();
    }

    private static SortedMap<Integer, Standing> members(Standing... standings) {
        SortedMap<Integer, Standing> all = new TreeMap<>();
        for (Standing standing : standings) {
            all.put(all.size() + 1, standing);
        }
        return all;
    }

    private static Bundle commands(long first, int count) {
        Bytes id = Bytes.wrap(new byte[16]);
        return Bundle.commands(
                new Bundle.Identity(id, 0, id, Bytes.wrap(new byte[32])),
                first,
                Collections.nCopies(count, Bytes.wrap(new byte[100])),
                0,
                0,
                signed -> Bytes.wrap(new byte[64]));
    }

    @Test
    void nineTenthsOfTheLoadMustBeServed() {
        progress.loadIsServed(90, 100, 0);
        assertThat(broken()).isEmpty();

        progress.loadIsServed(89, 100, 0);
        assertThat(broken()).containsExactly("load-is-served");
    }

    @Test
    void aMemberMayWaitWithOthersOrAfterAStateLossButNotAlone() {
        for (long now : List.of(0L, 10L)) {
            progress.stand(members(WORKS, WAITS, WAITS, WAITS), Set.of(), now, 10);
        }
        for (long now : List.of(20L, 30L)) {
            progress.stand(members(WORKS, WORKS, WORKS, WAITS), Set.of(4), now, 10);
        }
        for (long now : List.of(40L, 49L)) {
            progress.stand(members(WORKS, WORKS, WORKS, WAITS), Set.of(), now, 10);
        }
        assertThat(broken()).isEmpty();

        progress.stand(members(WORKS, WORKS, WORKS, WAITS), Set.of(), 50, 10);
        assertThat(broken()).containsExactly("no-member-alone");
    }

    @Test
    void aCommandInAnotherBundleIsOrderedAgainButNotAtAnotherReplicaOrInAnotherTerm() {
        progress.ordered(1, 1, List.of(commands(1, 10)));
        progress.ordered(1, 1, List.of(commands(1, 10)));
        progress.ordered(2, 1, List.of(commands(10, 1)));
        progress.ordered(3, 2, List.of(commands(1, 10)));
        progress.orderedOnce();
        assertThat(broken()).isEmpty();

        progress.ordered(4, 2, List.of(commands(5, 6)));
        progress.orderedOnce();
        assertThat(broken()).containsExactly("ordered-once");
    }

    @Test
    void eachViewAndConnectionHasThreeNewViews() {
        for (int copy = 0; copy < 3; copy++) {
            progress.sendsNewView(1, 2, 5, 1);
            progress.sendsNewView(1, 2, 5, 2);
            progress.sendsNewView(1, 2, 6, 2);
        }
        assertThat(broken()).isEmpty();

        progress.sendsNewView(1, 2, 6, 2);
        assertThat(broken()).containsExactly("few-new-views");
    }

    @Test
    void onlyALagBeyondTheUsualOneMustShrink() {
        assertThat(lagsShrink(100, 90, Set.of())).isFalse();
        assertThat(lagsShrink(500, 100, Set.of())).isTrue();
        assertThat(lagsShrink(600, 300, Set.of())).isTrue();
        assertThat(broken()).isEmpty();

        assertThat(lagsShrink(700, 400, Set.of())).isTrue();
        assertThat(broken()).containsExactly("lag-shrinks");
    }

    @Test
    void theLagOfAMemberWithoutSpareCpuMayGrow() {
        lagsShrink(500, 100, Set.of());
        assertThat(lagsShrink(700, 200, Set.of(2))).isTrue();
        assertThat(broken()).isEmpty();

        lagsShrink(900, 300, Set.of(1));
        assertThat(broken()).containsExactly("lag-shrinks");
    }

    private boolean lagsShrink(long first, long second, Set<Integer> saturated) {
        return progress.lagsShrink(new TreeMap<>(Map.of(1, first, 2, second)), saturated);
    }
}
