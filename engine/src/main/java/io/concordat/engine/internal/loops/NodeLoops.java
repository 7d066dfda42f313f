package io.concordat.engine.internal.loops;

import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.Map;
import java.util.TreeMap;

/** The threads of a node's groups. Most of them are shared, so that a group costs little. Thread-safe. */
public final class NodeLoops {
    /** So many groups beside the first have threads of their own. Further ones use the same loops for protocols. */
    private static final int WITH_THREADS = 4;

    /** For reading logs; it never calls users' code. */
    public final Loop reading;

    public final InlineTime inlineTime;
    final HostRuntime runtime;
    private final Map<Integer, Loop> protocolLoops = new TreeMap<>();

    public NodeLoops(HostRuntime runtime) {
        this.runtime = runtime;
        this.reading = runtime.newLoop("log-read");
        this.inlineTime = new InlineTime(runtime.workClock());
    }

    synchronized Loop protocolLoop(int group, String name) {
        int slot = group == 0 ? 0 : 1 + Math.floorMod(group - 1, WITH_THREADS);
        return protocolLoops.computeIfAbsent(slot, same -> runtime.newLoop(name));
    }

    /** For calls of a state machine. One that blocks must not hold up another group. */
    Loop machineLoop(int group, String name) {
        return group <= WITH_THREADS ? runtime.newLoop(name) : runtime.newPooledLoop(name);
    }
}
