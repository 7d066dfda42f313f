package io.concordat.engine.internal.context;

import io.concordat.change.internal.EpochSettings;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.leading.MoveSlots;
import io.concordat.engine.internal.snapshot.PieceWindow;
import io.concordat.runtime.Budget;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.Map;
import java.util.TreeMap;

/** Threads and memory that the groups of a node share, so that each costs little. Thread-safe. */
public final class SharedByGroups {
    /** So many groups beside the first have threads of their own. Further ones use the same loops for protocols. */
    private static final int WITH_THREADS = 4;

    final PieceWindow pieces = new PieceWindow();
    public final InlineTime inlineTime;
    public final MoveSlots moveSlots = new MoveSlots();

    private final HostRuntime runtime;

    private final Map<Integer, Loop> protocolLoops = new TreeMap<>();
    private final TreeMap<Long, Budget> pendingByEpoch = new TreeMap<>();

    public SharedByGroups(HostRuntime runtime) {
        this.runtime = runtime;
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

    /** What one group may hold for clients in the epoch of {@code setup}. */
    synchronized Budget pending(HostSetup setup) {
        long ofNode = EpochSettings.decode(setup.settings()).pendingOfNode();
        if (ofNode == 0) {
            return new Budget(setup.limits().pendingBytes());
        }
        long epoch = setup.genesis().epoch();
        // Groups differ by one epoch at most.
        pendingByEpoch.headMap(epoch - 1).clear();
        return pendingByEpoch.computeIfAbsent(epoch, same -> new Budget(ofNode)).part();
    }
}
