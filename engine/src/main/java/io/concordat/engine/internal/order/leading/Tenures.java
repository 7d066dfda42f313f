package io.concordat.engine.internal.order.leading;

import io.concordat.engine.internal.execution.GroupFloor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Decides when the work of a program at the leader of one group begins and ends. It outlasts epochs. Confined to the
 * group's loop.
 *
 * <p>A tenure begins when this member has executed an entry that it proposed after the claim. Everything that was
 * acknowledged before the claim or the election precedes that entry. Its index is the fence, because indexes continue
 * over terms, epochs, restarts and restores.
 *
 * <p>A tenure lasts while every later entry is this member's own proposal, so that no other member has a greater fence.
 * The same rule takes it through a handover: the first entry of an epoch belongs to no leader.
 */
public final class Tenures {
    private final List<Claim> waiting = new ArrayList<>();
    /** They begin when {@link #entry} is executed. */
    private final List<Claim> proposed = new ArrayList<>();

    private final List<Claim> running = new ArrayList<>();
    private long entry;
    private long term;
    /** 0 while this member cannot work as the leader. */
    private long leadsFrom;
    /** Whether running tenures wait for the leader of a new epoch. */
    private boolean inHandover;

    private long handovers;

    private boolean stopped;

    /** A wish for one tenure. Each of its calls comes at most once, and must neither block nor throw. */
    public interface Claim {
        void began(long fence);

        void ended();

        static Claim of(LongConsumer began, Runnable ended) {
            return new Claim() {
                @Override
                public void began(long fence) {
                    began.accept(fence);
                }

                @Override
                public void ended() {
                    ended.run();
                }
            };
        }
    }

    /**
     * A replica at one moment.
     *
     * @param leadsFrom see {@link io.concordat.protocol.Protocol#leadsFrom}
     * @param serves whether it leads, and has contact with a quorum that commits
     * @param inDoubt whether its state may differ from that of the other members
     */
    public record Standing(long term, long leadsFrom, boolean serves, boolean inDoubt, long executed) {}

    /**
     * The epoch of a replica.
     *
     * @param first the index of its first entry
     *
     */
    public record Epoch(long first, GroupFloor floor) {}

    public void add(Claim claim) {
        if (!stopped) {
            waiting.add(claim);
        }
    }

    /** The claim gets no further call. */
    public void remove(Claim claim) {
        waiting.remove(claim);
        proposed.remove(claim);
        running.remove(claim);
        inHandover &= !running.isEmpty();
    }

    public boolean isEmpty() {
        return waiting.isEmpty() && proposed.isEmpty() && running.isEmpty();
    }

    /** After the inputs of the replica. It may be left out while this {@link #isEmpty}. */
    public void observe(Epoch epoch, Standing now) {
        if (inHandover && !now.inDoubt() && noOtherHasLed(epoch, now)) {
            if (!now.serves()) {
                return;
            }
            term = now.term();
            leadsFrom = now.leadsFrom();
        }
        long usable = now.serves() && !now.inDoubt() ? now.leadsFrom() : 0;
        if (usable == 0 || usable != leadsFrom || now.term() != term) {
            endAll();
        }
        inHandover = false;
        term = now.term();
        leadsFrom = usable;
        if (entry != 0 && now.executed() >= entry) {
            begin(epoch.floor().fenceAt(entry));
        }
    }

    private static boolean noOtherHasLed(Epoch epoch, Standing now) {
        return now.leadsFrom() == 0 ? now.executed() <= epoch.first() : now.leadsFrom() == epoch.first() + 1;
    }

    private void begin(long fence) {
        List<Claim> due = List.copyOf(proposed);
        proposed.clear();
        entry = 0;
        running.addAll(due);
        due.forEach(claim -> claim.began(fence));
    }

    /** Whether the replica should propose an entry, and report it to {@link #proposed}. */
    public boolean needsEntry() {
        return leadsFrom != 0 && entry == 0 && !waiting.isEmpty();
    }

    public void proposed(long index) {
        entry = index;
        proposed.addAll(waiting);
        waiting.clear();
    }

    /** Whether the group must not wait for a turn. A tenure that merely runs lets it sleep. */
    public boolean hasWork() {
        return needsEntry() || inHandover;
    }

    /** The replica leaves its epoch with its own entries. Returns the argument of {@link #handoverTakesTooLong}. */
    public long handOver() {
        if (inHandover) {
            endAll();
        }
        forgetEntry();
        leadsFrom = 0;
        inHandover = !running.isEmpty();
        return ++handovers;
    }

    /** A member that is cut off during a handover never learns who leads the new epoch. */
    public void handoverTakesTooLong(long handover) {
        if (inHandover && handover == handovers) {
            endAll();
        }
    }

    /** Ends the tenures that run. The other claims go on waiting. */
    public void endAll() {
        forgetEntry();
        leadsFrom = 0;
        inHandover = false;
        if (!running.isEmpty()) {
            List<Claim> over = List.copyOf(running);
            running.clear();
            over.forEach(Claim::ended);
        }
    }

    private void forgetEntry() {
        entry = 0;
        waiting.addAll(proposed);
        proposed.clear();
    }

    /** No tenure begins any more. */
    public void stop() {
        stopped = true;
        endAll();
        waiting.clear();
    }
}
