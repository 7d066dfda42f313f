package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.GroupMachine.Applied;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.snapshot.Fingerprint;
import io.concordat.engine.internal.state.FingerprintRule;
import io.concordat.runtime.HostRuntime.Clock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Takes the values by which members compare their states, while this state may be signed. On the applying loop. */
final class StateSampling {
    private final StateStanding standing;
    private final DivergenceWatch divergence;
    private final Supplier<@Nullable FrozenGroup> state;
    private final StateSamples structures;
    private final StateSamples hashes;

    record Parts(StateStanding standing, StateHasher hasher, DivergenceWatch divergence) {}

    /** {@code state} gives null when the user's machine fails. */
    StateSampling(Clock clock, Parts parts, FingerprintRule rule, Supplier<@Nullable FrozenGroup> state) {
        this.standing = parts.standing();
        this.divergence = parts.divergence();
        StateHasher hasher = parts.hasher();
        this.state = state;
        this.structures = new StateSamples(
                clock, hasher, divergence.structure, this::freezeStructure, frozen -> frozen.ownFingerprint(rule));
        this.hashes =
                new StateSamples(clock, hasher, divergence.hashes, state, frozen -> Fingerprint.valueOf(frozen.root()));
    }

    /** Null unless the machine has a structure of its own, and there are peers to compare it with. */
    private @Nullable FrozenGroup freezeStructure() {
        FrozenGroup frozen = divergence.alone() ? null : state.get();
        return frozen == null || frozen.own() == null ? null : frozen;
    }

    void takeFingerprint(GroupMachine machine) {
        if (standing.allows(Use.SIGN)) {
            divergence.keyed.own(machine.appliedIndex(), machine.fingerprint());
        }
    }

    void executed(Applied batch) {
        if (standing.allows(Use.SIGN)) {
            structures.executed(batch.index(), batch.effectiveNanos(), true);
            hashes.executed(batch.index(), batch.effectiveNanos(), divergence.hashesWanted());
        }
    }

    /** See {@link StateSamples#tick}. */
    boolean tickStructure(long index) {
        return standing.allows(Use.SIGN) && structures.tick(index);
    }

    void tickHash(long index) {
        if (standing.allows(Use.SIGN)) {
            hashes.tick(index);
        }
    }

    void replaced() {
        structures.replaced();
        hashes.replaced();
    }
}
