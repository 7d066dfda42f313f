package io.concordat.simulation;

import io.concordat.simulation.internal.time.VirtualTime;

/** A trace with the virtual time filled in. */
record Tracer(Trace trace, VirtualTime time) {
    long now() {
        return time.now();
    }

    boolean on() {
        return trace.on();
    }

    void line(int process, String what, String detail) {
        trace.line(time.now(), process, what, detail);
    }
}
