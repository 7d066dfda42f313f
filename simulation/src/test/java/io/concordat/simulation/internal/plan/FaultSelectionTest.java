package io.concordat.simulation.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.simulation.FaultKind;
import org.junit.jupiter.api.Test;

class FaultSelectionTest {
    @Test
    void namesReadAsOnTheCommandLine() {
        assertThat(FaultKind.parse("crash,one-way")).containsExactlyInAnyOrder(FaultKind.CRASH, FaultKind.ONE_WAY);
        assertThat(FaultKind.parse("all")).containsExactlyInAnyOrder(FaultKind.values());
        assertThat(FaultKind.parse("none")).isEmpty();
    }

    @Test
    void anUnknownNameIsRefusedAndTheKnownOnesAreNamed() {
        assertThatThrownBy(() -> FaultKind.parse("crash,meteor"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("meteor")
                .hasMessageContaining("powercut-all");
    }
}
