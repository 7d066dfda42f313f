package io.concordat.pbft;

import io.concordat.pbft.PbftMessage.Offer;
import io.concordat.protocol.Effect;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Installs the snapshot of another replica when no log reaches back to the end of this one. The snapshot is fetched in
 * the background. Then one write replaces the log, and after it the state is replaced. Meanwhile this replica still
 * votes, changes views and executes decided slots.
 *
 * <p>A quorum has signed index, state and size of the snapshot, but not how it is cut into chunks. An offer that f+1
 * replicas agree on is right about that. An offer of a single replica is tried for a limited time. If it is wrong,
 * later offers of that replica are ignored. A transfer is not stopped for a newer offer, or a fast group could not be
 * reached.
 */
final class StateTransfer {
    private final PbftCore core;
    private final SlotExecution execution;
    private final Checkpoints checkpoints;
    private final PbftCompaction compaction;
    private final SortedMap<Integer, Offer> offers = new TreeMap<>();
    private final SortedSet<Integer> faulty = new TreeSet<>();
    private @Nullable Offer fetching;
    /** Whether f+1 replicas have offered what is being fetched. They may offer newer snapshots by now. */
    private boolean confirmed;

    private @Nullable SnapshotMark swapping;
    private long fetchingSince;
    private int failed;

    StateTransfer(PbftCore core, SlotExecution execution, Checkpoints checkpoints, PbftCompaction compaction) {
        this.core = core;
        this.execution = execution;
        this.checkpoints = checkpoints;
        this.compaction = compaction;
    }

    void received(int sender, Offer offer) {
        if (faulty.contains(sender) || offer.index() <= execution.executed()) {
            return;
        }
        String error = Certificates.validate(offer.certificate(), offer.id(), core.quorums);
        if (error != null) {
            ignore(sender, "offers a snapshot that no quorum has signed: " + error);
            return;
        }
        offers.put(sender, offer);
        choose();
    }

    /** Whether a snapshot is being fetched that fewer than f+1 replicas have offered. */
    boolean unconfirmed() {
        return fetching != null && !confirmed;
    }

    private void ignore(int member, String reason) {
        faulty.add(member);
        offers.remove(member);
        core.out.add(new Effect.ReportByzantine(member, reason));
    }

    private void choose() {
        if (swapping != null) {
            return; // the state must be replaced before the log may move again
        }
        Offer best = best();
        Offer wanted = fetching;
        confirmed |= wanted != null && confirmed(wanted);
        if (best == null || (wanted != null && confirmed)) {
            return;
        }
        boolean late = core.now() - fetchingSince > core.config.transferNanos(failed);
        if (wanted == null || confirmed(best) || late) {
            failed += wanted == null ? 0 : 1;
            fetching = best;
            confirmed = confirmed(best);
            fetchingSince = core.now();
            core.out.add(new Effect.InstallSnapshot(best.id(), sources(best)));
        }
    }

    /** An offer other than the current one: a confirmed one if there is one, else the newest. */
    private @Nullable Offer best() {
        Offer current = fetching;
        return offers.values().stream()
                .filter(offer -> offer.index() > execution.executed())
                .filter(offer -> current == null || !current.id().equals(offer.id()))
                .reduce((best, offer) -> better(offer, best) ? offer : best)
                .orElse(null);
    }

    private boolean better(Offer one, Offer other) {
        return confirmed(one) == confirmed(other) ? one.index() > other.index() : confirmed(one);
    }

    /** Whether f+1 replicas offer the same snapshot, so that one of them is correct. */
    private boolean confirmed(Offer offer) {
        long same =
                offers.values().stream().filter(o -> o.id().equals(offer.id())).count();
        return same >= core.quorums.oneCorrect();
    }

    /** All replicas that may have the snapshot. Those that offer it come first. */
    private List<Integer> sources(Offer offer) {
        List<Integer> sources = new ArrayList<>();
        offers.forEach((member, theirs) -> {
            if (theirs.id().equals(offer.id())) {
                sources.add(member);
            }
        });
        for (int member : core.quorums.members()) {
            if (member != core.self && !faulty.contains(member) && !sources.contains(member)) {
                sources.add(member);
            }
        }
        return sources;
    }

    /** A fetched snapshot is on disk. Returns whether it is the wanted one and has replaced the log. */
    boolean ready(SnapshotMark mark) {
        Offer wanted = fetching;
        if (wanted == null || !wanted.id().equals(mark.id())) {
            return false; // another snapshot is wanted by now
        }
        fetching = null;
        if (mark.index() <= execution.executed()) {
            core.out.add(new Effect.AbandonInstall(mark.id()));
            return false;
        }
        long seq = compaction.restart(mark, wanted.certificate(), execution.appendedBytes());
        execution.restart(mark, seq);
        checkpoints.installed(wanted.certificate());
        offers.values().removeIf(o -> o.index() <= mark.index());
        failed = 0;
        swapping = mark;
        core.out.add(new Effect.SwapState(mark, seq));
        return true;
    }

    /** The state was replaced. Returns whether it is that of the last installed snapshot. */
    boolean swapped(SnapshotId id) {
        SnapshotMark done = swapping;
        if (done == null || !done.id().equals(id)) {
            return false;
        }
        swapping = null;
        return true;
    }

    /** A transfer has failed. {@code disproved}: the snapshot is not the state that a quorum has signed. */
    void failed(SnapshotId id, boolean disproved) {
        Offer wanted = fetching;
        if (wanted == null || !wanted.id().equals(id)) {
            return;
        }
        fetching = null;
        failed++;
        for (var offer : List.copyOf(offers.entrySet())) {
            if (offer.getValue().id().equals(id)) {
                offers.remove(offer.getKey());
                if (disproved) {
                    ignore(offer.getKey(), "offered a forged snapshot at " + id.index());
                }
            }
        }
        choose();
    }

    void tick() {
        if (fetching != null) {
            choose();
        }
    }

    /** Ends a transfer if the slots that it covers were executed meanwhile. */
    void settle() {
        Offer wanted = fetching;
        if (wanted != null && wanted.index() <= execution.executed()) {
            fetching = null;
            core.out.add(new Effect.AbandonInstall(wanted.id()));
        }
    }
}
