package io.concordat.simulation.time;

import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.RandomSource;

/**
 * A name of the first release; declare a {@link HostRuntime.RandomSource} instead. It is not marked as deprecated,
 * because the compiler would then warn of every lambda that is passed to {@code Simulation.machine}.
 */
@SuppressWarnings("deprecation")
public final class SeededRandom implements RandomSource {
    private final HostRuntime.RandomSource source;

    public SeededRandom(long seed) {
        this(new HostRuntime.SeededRandom(seed));
    }

    /** Draws from {@code source}. */
    public SeededRandom(HostRuntime.RandomSource source) {
        this.source = source;
    }

    @Override
    public long nextLong() {
        return source.nextLong();
    }

    @Override
    public SeededRandom split() {
        return new SeededRandom(source.split());
    }
}
