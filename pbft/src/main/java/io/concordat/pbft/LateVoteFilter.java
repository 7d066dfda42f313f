package io.concordat.pbft;

import io.concordat.bytes.Bytes;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.SlotWindow.Slot;
import io.concordat.protocol.Message.Relevance;

/**
 * Drops votes that come too late to matter before their signatures are checked: votes for slots that are executed
 * here, and PREPAREs of this view for slots that are prepared. With four replicas this is every third vote, and the
 * signature check is the largest cost of a vote. A contradiction in a late vote is found by the replicas that
 * received it in time. A replica that catches up also drops votes and proposals far beyond its window.
 *
 * <p>{@link #matters} may be called on any thread, and {@link #update} on the loop.
 */
final class LateVoteFilter implements Relevance {
    private final PbftCore core;
    private final SlotExecution execution;
    private volatile Progress progress = new Progress(0, 0, 0);

    private volatile long horizon = Long.MAX_VALUE;

    private boolean behind;

    private record Progress(long view, long prepared, long executed) {}

    LateVoteFilter(PbftCore core, SlotExecution execution) {
        this.core = core;
        this.execution = execution;
    }

    @Override
    public boolean matters(int kind, long term, long index, Bytes body) {
        boolean vote = kind == PbftMessage.Type.VOTE.code();
        if (index > horizon && (vote || kind == PbftMessage.Type.PRE_PREPARE.code())) {
            return false;
        }
        if (!vote || body.isEmpty()) {
            return true;
        }
        Progress now = progress;
        boolean prepare = body.get(0) == Phase.PREPARE.code();
        return index > now.executed() && !(prepare && term == now.view() && index <= now.prepared());
    }

    void behind(boolean now) {
        behind = now;
    }

    void update() {
        // The window may move before a message reaches the loop, so the horizon is one window further.
        horizon = behind ? core.slots.high() + core.config.window() : Long.MAX_VALUE;
        Progress before = progress;
        long view = core.view.number();
        long executed = execution.executed();
        long prepared = view == before.view() ? Math.max(before.prepared(), executed) : executed;
        Slot next = core.slots.find(prepared + 1);
        while (next != null && Slot.ofView(next.ownCommit(), view)) {
            prepared++;
            next = core.slots.find(prepared + 1);
        }
        if (view != before.view() || prepared != before.prepared() || executed != before.executed()) {
            progress = new Progress(view, prepared, executed);
        }
    }
}
