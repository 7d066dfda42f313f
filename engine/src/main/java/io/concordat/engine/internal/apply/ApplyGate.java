package io.concordat.engine.internal.apply;

import io.concordat.batch.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds committed entries back while an unfinished snapshot retains too much heap. Its frozen state keeps every value
 * that commands overwrite meanwhile, so a full state could need twice its limit. The protocol bounds what waits here.
 * Confined to the loop.
 */
public final class ApplyGate {
    public final Applier applier;
    private final FrozenRoom room;
    private final List<List<LogEntry>> held = new ArrayList<>();
    private boolean closed;

    public ApplyGate(Applier applier) {
        this.applier = applier;
        this.room = applier.frozenRoom;
    }

    public void apply(List<LogEntry> entries) {
        held.add(entries);
        releaseIfRoom();
    }

    /** While {@code holds}, only {@link #release} lets entries pass. */
    public void hold(boolean holds) {
        closed = holds;
        releaseIfRoom();
    }

    public void releaseIfRoom() {
        if (closed) {
            return;
        }
        if (applier.retainedBytes() <= room.bytes(applier.gauges.stateBytes())) {
            release();
        } else {
            applier.hurrySnapshot();
        }
    }

    /** Also needed before work that must follow all committed entries. */
    public void release() {
        held.forEach(applier::apply);
        held.clear();
    }
}
