package io.concordat.runtime;

/** @deprecated use {@link HostRuntime.RandomSource} */
@Deprecated
public interface RandomSource extends HostRuntime.RandomSource {
    @Override
    RandomSource split();
}
