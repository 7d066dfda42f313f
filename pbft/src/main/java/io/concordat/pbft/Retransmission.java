package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Checkpoint;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.Signed;
import io.concordat.pbft.PbftMessage.Stable;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.pbft.Repeats.Subject;
import io.concordat.pbft.SlotWindow.Slot;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends again what the beat of a replica shows as missing (P35): the NEW-VIEW or VIEW-CHANGE, checkpoints, and the
 * proposals and votes of its open slots. {@link Repeats} says when.
 */
final class Retransmission {
    private static final int SLOTS_AT_ONCE = 16;

    private final PbftCore core;
    private final SlotExecution execution;
    private final Checkpoints checkpoints;
    private final ViewChanger changer;
    private final PeerContact contact;
    private final SortedMap<Integer, Repeats> repeats = new TreeMap<>();

    /** The newest VIEW-CHANGE or NEW-VIEW, and the write after which its first copy leaves. */
    private @Nullable Signed ofView;

    private long ofViewAfterWrite;

    Retransmission(
            PbftCore core, SlotExecution execution, Checkpoints checkpoints, ViewChanger changer, PeerContact contact) {
        this.core = core;
        this.execution = execution;
        this.checkpoints = checkpoints;
        this.changer = changer;
        this.contact = contact;
    }

    void received(int sender, Beat beat) {
        if (core.view.silent()) {
            return;
        }
        aboutViews(sender, beat);
        aboutCheckpoints(sender, beat);
        boolean sameView = beat.active() && core.view.active() && beat.term() == core.view.number();
        if (sameView && !contact.farBehind(sender, execution.executed())) {
            aboutSlots(sender, beat);
        }
        repeatsTo(sender).answered();
    }

    /** After each step, when its write is issued. */
    @SuppressWarnings("ReferenceEquality") // comparing hundreds of signatures in each step would cost too much
    void stepped() {
        Signed newest = newestOfView();
        if (newest != ofView) {
            ofView = newest;
            ofViewAfterWrite = core.writes.last();
            repeats.values().forEach(Repeats::viewReplaced);
        }
    }

    private @Nullable Signed newestOfView() {
        return core.view.active() ? changer.begun() : changer.leaving();
    }

    /** What was under way to {@code member} on its last connection is lost. */
    void connected(int member) {
        repeatsTo(member).allLost();
        // A first copy that still waits for the disk will use the new connection.
        if (!core.writes.isSynced(ofViewAfterWrite)) {
            repeatsTo(member).viewReplaced();
        }
    }

    private void aboutViews(int to, Beat beat) {
        long number = core.view.number();
        boolean behind = beat.term() < number || (beat.term() == number && !beat.active());
        Signed last = newestOfView();
        // The wait for a repeat begins when the first copy has left.
        if (behind && last != null && core.writes.isSynced(ofViewAfterWrite)) {
            Subject own = core.view.active() ? Subject.NEW_VIEW : Subject.VIEW_CHANGE;
            Subject subject = last.statement().signer() == core.self ? own : Subject.RELAYED_VIEW;
            if (repeats(to, subject, 0)) {
                core.out.sendAfterSync(to, last);
            }
        }
    }

    private void aboutCheckpoints(int to, Beat beat) {
        CheckpointCertificate stable = checkpoints.stable();
        if (stable != null && beat.stable() < stable.index()) {
            // A replica that pulls slots has missed the CHECKPOINTs too, and cannot vote until its window has moved.
            if (beat.asks() || (beat.index() >= stable.index() && repeats(to, Subject.CHECKPOINTS, beat.stable()))) {
                core.out.send(to, new Stable(stable));
            }
            return;
        }
        List<Checkpoint> own = checkpoints.ownAbove(beat.stable());
        if (!own.isEmpty() && repeats(to, Subject.CHECKPOINTS, beat.stable())) {
            own.forEach(checkpoint -> core.out.sendAfterSync(to, checkpoint));
        }
    }

    /** Sends the proposals and votes of this replica again for the slots that {@code to} has not executed. */
    private void aboutSlots(int to, Beat beat) {
        long view = core.view.number();
        List<Slot> open = core.slots.above(beat.index(), SLOTS_AT_ONCE);
        boolean proposals = !open.isEmpty() && repeats(to, Subject.PROPOSALS, beat.index());
        boolean votes = !open.isEmpty() && repeats(to, Subject.VOTES, beat.index());
        for (Slot slot : open) {
            Statement proposal = slot.proposalOf(view);
            Batch batch = proposal == null ? null : slot.body(proposal.digest());
            // What was withheld is in no queue, and the group may be waiting for this member's vote.
            boolean withheld = slot.takeWithheld(to);
            // It pulls the batches of decided slots.
            if ((proposals || withheld)
                    && slot.decided() == null
                    && proposal != null
                    && batch != null
                    && proposal.signer() == core.self
                    && slot.preparesFor(proposal).stream().noneMatch(prepare -> prepare.signer() == to)
                    && core.accounts.takeAnswer(to, batch.size(), core.now())) {
                core.out.sendAfterSync(to, new PrePrepare(proposal, batch));
            }
            if (votes || withheld) {
                repeat(to, slot.ownPrepare(), view);
                repeat(to, slot.ownCommit(), view);
            }
        }
    }

    private void repeat(int to, @Nullable Statement own, long view) {
        if (own != null && own.view() == view) {
            core.out.sendAfterSync(to, new Vote(own));
        }
    }

    private boolean repeats(int to, Subject subject, long index) {
        long now = subject.isLong() ? contact.linkTime(to) : core.now();
        return repeatsTo(to).take(subject, core.view.number(), index, now);
    }

    private Repeats repeatsTo(int member) {
        return repeats.computeIfAbsent(member, same -> new Repeats(core.config.requestNanos(), core.writes));
    }
}
