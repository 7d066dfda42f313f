package io.concordat.simulation.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.simulation.internal.plan.FaultSelection.GreySelection;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FaultSelectionTest {
    @Test
    void namesReadAsOnTheCommandLine() {
        assertThat(FaultSelection.parse("crash,one-way").faults())
                .containsExactlyInAnyOrder(FaultKind.CRASH, FaultKind.ONE_WAY);
        assertThat(FaultSelection.parse("all").faults()).containsExactlyInAnyOrder(FaultKind.values());
        assertThat(FaultSelection.parse("none").faults()).isEmpty();
    }

    @Test
    void allHasHalfBrokenHostsInSomeSeedsAndANameInEverySeed() {
        assertThat(FaultSelection.parse("all,cpu").grey())
                .isEqualTo(new GreySelection(Set.of(GreyFault.values()), false));
        assertThat(FaultSelection.parse("grey").grey()).isEqualTo(new GreySelection(Set.of(GreyFault.values()), true));
        assertThat(FaultSelection.parse("crash,wrong-mtu").grey())
                .isEqualTo(new GreySelection(Set.of(GreyFault.WRONG_MTU), true));
        assertThat(FaultSelection.parse("crash").grey().faults()).isEmpty();
    }

    @Test
    void allStopsNodesInSomeSeedsAndTheNameInEverySeed() {
        assertThat(FaultSelection.parse("all").stops()).isEqualTo(Stops.IN_SOME_SEEDS);
        assertThat(FaultSelection.parse("all,stop").stops()).isEqualTo(Stops.ALWAYS);
        assertThat(FaultSelection.parse("crash").stops()).isEqualTo(Stops.NEVER);
    }

    @Test
    void anUnknownNameIsRefusedAndTheKnownOnesAreNamed() {
        assertThatThrownBy(() -> FaultSelection.parse("crash,meteor"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("meteor")
                .hasMessageContaining("powercut-all");
    }
}
