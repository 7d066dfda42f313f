package io.concordat.engine.internal.replica;

import io.concordat.engine.HostSetup;

/** The facts of a node that must not fail. */
public final class PlainFacts implements HostSetup.NodeFacts {
    @Override
    public double cpuSeconds() {
        return 0;
    }

    @Override
    public boolean tls() {
        return false;
    }

    @Override
    public boolean sync() {
        return true;
    }

    @Override
    public void failed(String reason) {
        throw new AssertionError(reason);
    }
}
