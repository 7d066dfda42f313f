package io.concordat.simulation.internal.world;

import io.concordat.simulation.Trace;
import io.concordat.simulation.internal.time.VirtualTime;

/** A trace with the virtual time filled in. */
public record Tracer(Trace trace, VirtualTime time) {
    public long now() {
        return time.now();
    }

    public boolean on() {
        return trace.on();
    }

    public void line(int process, String what, String detail) {
        trace.line(time.now(), process, what, detail);
    }
}
