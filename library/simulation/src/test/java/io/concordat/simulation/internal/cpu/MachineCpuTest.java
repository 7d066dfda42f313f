package io.concordat.simulation.internal.cpu;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.simulation.internal.time.VirtualTime;
import org.junit.jupiter.api.Test;

class MachineCpuTest {
    private final VirtualTime time = new VirtualTime((owner, thrown) -> {
        throw new AssertionError(thrown);
    });
    private final MachineCpu machine = new MachineCpu(time, 1, new Costs(1, 0));

    @Test
    void aBacklogIsWorkedOffOnlyOnCoresOfItsOwn() {
        machine.slowDown(4);
        machine.slowDown(1);
        machine.share(new Cores(time, 1));
        assertThat(isSlowAfter(10)).isTrue();

        machine.share(null);
        assertThat(machine.isSlow()).isTrue();
        assertThat(isSlowAfter(1)).isFalse();
    }

    @Test
    void aMachineStaysSlowUntilItHasACoreToSpare() {
        machine.slowDown(4);
        machine.slowDown(1);
        machine.spend(5_000_000_000L, () -> {});

        assertThat(isSlowAfter(5)).isTrue();
        assertThat(isSlowAfter(1)).isFalse();
    }

    @Test
    void aMachineThatStaysSaturatedIsNotExcusedForEver() {
        machine.slowDown(4);
        machine.slowDown(1);
        machine.spend(60_000_000_000L, () -> {});

        assertThat(isSlowAfter(14)).isTrue();
        assertThat(isSlowAfter(1)).isFalse();
    }

    @Test
    void sharingMakesNoMachineSlowerThanTheOthers() {
        machine.slowDown(4);
        machine.slowDown(1);
        assertThat(isSlowAfter(1)).isTrue();
        assertThat(isSlowAfter(1)).isFalse();

        machine.share(new Cores(time, 1));
        assertThat(isSlowAfter(1)).isFalse();

        machine.share(null);
        assertThat(machine.isSlow()).isFalse();
    }

    private boolean isSlowAfter(long seconds) {
        time.runUntil(time.now() + seconds * 1_000_000_000L);
        return machine.isSlow();
    }
}
