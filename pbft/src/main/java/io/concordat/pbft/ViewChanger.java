package io.concordat.pbft;

import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.PreparedCertificate;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.NewView;
import io.concordat.pbft.PbftMessage.ViewChange;
import io.concordat.pbft.SlotWindow.Slot;
import io.concordat.pbft.ViewChangeRules.Reproposal;
import io.concordat.protocol.LogWrite.HardState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a faulty primary (OSDI'99 §4.4). A replica that sends VIEW-CHANGE votes no more in earlier views. It joins
 * f+1 others that have left the view. With VIEW-CHANGEs of a quorum the new primary sends NEW-VIEW. {@link
 * ViewChangeRules} says what must be proposed again.
 */
final class ViewChanger {
    /** A primary that has sent nothing for so many request timeouts is not just busy. */
    private static final int TIMEOUTS_OF_SILENCE = 3;

    private final PbftCore core;
    private final Checkpoints checkpoints;
    private final Agreement agreement;
    private final PeerContact contact;
    private final SortedMap<Integer, ViewChange> changes = new TreeMap<>();
    private final SortedSet<Integer> silent = new TreeSet<>();
    /** Replicas that lost their state and do not vote again yet. */
    private final SortedSet<Integer> returning = new TreeSet<>();

    private long followAgainAt = Long.MIN_VALUE;
    private @Nullable ViewChange own;
    private @Nullable NewView begun;
    private int failed;
    private boolean tooSlow;
    private boolean avoidsLeading;
    private long dueSince = Long.MAX_VALUE;
    private long suspectAt = Long.MAX_VALUE;

    ViewChanger(PbftCore core, Checkpoints checkpoints, Agreement agreement, PeerContact contact) {
        this.core = core;
        this.checkpoints = checkpoints;
        this.agreement = agreement;
        this.contact = contact;
    }

    /** The NEW-VIEW of the current view; null in the first view and between views. */
    @Nullable
    NewView begun() {
        return begun;
    }

    /** The VIEW-CHANGEs with which the current view began, by signer; none for the first view. */
    List<Statement> proofOfView() {
        NewView proof = begun;
        return proof == null
                ? List.of()
                : proof.changes().stream()
                        .map(ViewChange::statement)
                        .sorted(Comparator.comparingInt(Statement::signer))
                        .toList();
    }

    /** The VIEW-CHANGE of this replica while it waits for a NEW-VIEW; null in a view that has begun. */
    @Nullable
    ViewChange leaving() {
        return core.view.active() ? null : own;
    }

    void restored(ViewChange change) {
        own = change;
        changes.put(core.self, change);
    }

    void restored(NewView view) {
        begun = view;
        agreement.restored(view);
    }

    /** A slot was executed, so the current primary works. */
    void progressed() {
        failed = 0;
    }

    /** How long the primary of this view may let a request wait. */
    long requestTimeout() {
        long usual = core.config.requestTimeout(failed);
        int factor = core.crowding.factor();
        return factor > 1 && primaryRuns() ? Math.min(core.config.longestNanos(), factor * usual) : usual;
    }

    private boolean primaryRuns() {
        int primary = core.view.primary();
        return primary == core.self || contact.heardWithin(primary, TIMEOUTS_OF_SILENCE * core.config.requestNanos());
    }

    /** The primary seems to have crashed. The view is left at {@code atNanos}, unless it connects again until then. */
    void suspect(long atNanos) {
        suspectAt = Math.min(suspectAt, atNanos);
        tooSlow = false;
    }

    /** The primary runs, but is too slow. The view is left at this tick. */
    void suspectSlow() {
        suspect(core.now());
        tooSlow = true;
    }

    /** Whether no tick would leave the view, as long as no request waits. */
    boolean content() {
        return suspectAt == Long.MAX_VALUE && suspicion(Long.MAX_VALUE) == null;
    }

    /** A primary then leaves its view, and the backups follow it without a timeout. */
    void avoidLeading(boolean avoids) {
        avoidsLeading = avoids;
    }

    void unsuspect() {
        suspectAt = Long.MAX_VALUE;
    }

    /** A beat of {@code member} says whether it lost its state, and whether its view has begun. */
    void reported(int member, boolean lost, boolean active) {
        if (lost) {
            silent.add(member);
            returning.add(member);
        } else {
            silent.remove(member);
            if (active) {
                returning.remove(member);
            }
        }
    }

    void tick(long oldestRequestSince) {
        if (core.view.silent()) {
            return;
        }
        long now = core.now();
        if (!core.view.active()) {
            if ((dueSince != Long.MAX_VALUE && now - dueSince >= requestTimeout()) || hopeless()) {
                core.out.because("it has not begun in time");
                leave(core.view.number() + 1);
            } else if (core.view.primary() == core.self) {
                consider();
            }
        } else {
            String suspicion = suspicion(oldestRequestSince);
            if (suspicion != null) {
                core.out.because(suspicion);
                leave(core.view.number() + 1);
            }
        }
    }

    /** Whether the primary itself has sent a VIEW-CHANGE for a later view. */
    private boolean abandoned() {
        ViewChange change = changes.get(core.view.primary());
        return change != null && change.statement().view() > core.view.number();
    }

    /**
     * Whether only a later view can have a quorum. A replica that lost its state needs answers from those that have
     * left, and they give none between views. In an idle group no request would end this view.
     */
    private boolean lacksVoters() {
        if (silent.isEmpty() || core.now() - core.view.since() <= core.config.requestNanos()) {
            return false;
        }
        long left = changes.values().stream()
                .map(ViewChange::statement)
                .filter(change -> change.view() > core.view.number() && !silent.contains(change.signer()))
                .count();
        return left > 0 && core.quorums.size() - left - silent.size() < core.quorums.quorum();
    }

    /** Why this replica gives up the primary; null if it does not. */
    private @Nullable String suspicion(long oldestRequestSince) {
        String primary = "its primary, node " + core.view.primary() + ", ";
        if (core.view.retired()) {
            return primary + "has handed over or restarted";
        } else if (avoidsLeading && core.view.primary() == core.self) {
            return primary + "has another state than a quorum";
        } else if (core.provenByzantine(core.view.primary())) {
            return primary + "is proved Byzantine"; // it may be just fast enough to cause no timeout
        } else if (abandoned()) {
            return primary + "has left it";
        } else if (lacksVoters()) {
            return "too few members vote in it: some have left it, and others have lost their state";
        } else if (core.now() >= suspectAt) {
            return tooSlow
                    ? primary + "orders requests too slowly"
                    : "the connection to " + primary + "was closed, or that node has restarted";
        }
        return oldestRequestSince != Long.MAX_VALUE && core.now() - oldestRequestSince > requestTimeout()
                ? primary + "let a request wait for " + requestTimeout() / 1_000_000 + " ms"
                : null;
    }

    /**
     * Whether a quorum has left for a view that cannot begin, because its primary lost its state. The next view is
     * tried at once, and the timeout does not double.
     */
    private boolean hopeless() {
        return dueSince != Long.MAX_VALUE && silent.contains(core.view.primary());
    }

    /** This replica recovered from a loss of its state and votes from view {@code first} on. */
    void rejoin(long first) {
        boolean votes = core.view.active() && core.view.number() >= first;
        boolean left = leaving() != null && core.view.number() >= first;
        if (!votes && !left) {
            leave(Math.max(first, core.view.number()));
        }
    }

    /**
     * A replica that returns after a loss of its state votes only in a later view. The primary follows it there, and
     * the backups follow the primary, which costs some messages and no timeout. Each view serves for a while first,
     * because that replica may be Byzantine.
     */
    private void follow() {
        if (!core.view.leads() || core.now() < followAgainAt) {
            return;
        }
        // Replicas leave only for the view after one that has begun: PbftStateLossRecovery.firstView relies on it.
        long next = PbftStateLossRecovery.firstView(core.view.number());
        for (int member : returning) {
            ViewChange change = changes.get(member);
            if (change != null && change.statement().view() == next) {
                leave(next);
                return;
            }
        }
    }

    /** Stops voting permanently in all views before {@code next}. */
    private void leave(long next) {
        if (!hopeless()) {
            failed++;
        }
        suspectAt = Long.MAX_VALUE;
        dueSince = Long.MAX_VALUE;
        begun = null;
        core.view.leaveFor(next);
        core.copies.primaryLeft();
        List<PreparedCertificate> prepared = new ArrayList<>();
        for (Slot slot : core.slots.all()) {
            PreparedCertificate certificate = slot.prepared();
            if (certificate != null) {
                prepared.add(certificate);
            }
        }
        CheckpointCertificate stable = checkpoints.stable();
        ViewChange change =
                ViewChange.of(stable, prepared, digest -> core.sign(Phase.VIEW_CHANGE, next, core.slots.low(), digest));
        own = change;
        changes.put(core.self, change);
        core.out.write(new HardState(next, 0));
        core.out.write(PbftRecords.viewChange(change));
        core.out.sendAfterSync(change);
        consider();
    }

    void received(int sender, ViewChange message) {
        int signer = message.statement().signer();
        String error = signer == sender
                ? ViewChangeRules.validate(message, core.quorums, core.config)
                : "it is not sent by its signer";
        if (core.drops(sender, error)) {
            return;
        }
        long view = message.statement().view();
        if (view < core.view.number()) {
            return;
        }
        if (view == core.view.number() && core.view.active()) {
            NewView proof = begun;
            if (proof != null
                    && core.answersTo(sender).take(proof.payload().get(0).length(), core.now())) {
                // The NEW-VIEW may be this replica's own and not durable yet.
                core.out.sendAfterSync(sender, proof);
            }
            return;
        }
        ViewChange before = changes.get(signer);
        if (before != null && before.statement().contradicts(message.statement())) {
            core.evidence(before.statement(), message.statement());
            return;
        }
        if (before == null || before.statement().view() < view) {
            changes.put(signer, message);
            CheckpointCertificate stable = message.stable();
            if (stable != null) {
                checkpoints.verified(stable);
            }
            consider();
        }
        follow();
    }

    private void consider() {
        if (core.view.silent()) {
            return;
        }
        long joined = viewOfOthers();
        if (joined > core.view.number()) {
            core.out.because(core.quorums.oneCorrect() + " other replicas have left it");
            leave(joined);
            return;
        }
        if (core.view.active()) {
            return;
        }
        if (dueSince == Long.MAX_VALUE && leftFor(core.view.number()) >= core.quorums.quorum()) {
            // A NEW-VIEW is due only when a quorum has left, so a replica alone does not run ahead of the others. Those
            // in later views count too: otherwise two replicas could wait here for ever for a third one.
            dueSince = core.now();
        }
        if (core.view.primary() == core.self) {
            // A Byzantine replica may name a batch that no replica has. A view that proposes it would be stuck.
            List<ViewChange> usable = changes.values().stream()
                    .filter(c -> c.statement().view() == core.view.number() && agreement.holdsBatches(c))
                    .toList();
            if (usable.size() >= core.quorums.quorum()) {
                begin(usable);
            }
        }
    }

    /** How many replicas have left all views before {@code view}. */
    private long leftFor(long view) {
        return changes.values().stream()
                .filter(c -> c.statement().view() >= view)
                .count();
    }

    /**
     * The smallest later view of f+1 others, of which one is correct (P32, P33, P34); 0 if fewer are in later views.
     */
    private long viewOfOthers() {
        long smallest = Long.MAX_VALUE;
        int later = 0;
        for (ViewChange change : changes.values()) {
            long view = change.statement().view();
            if (view > core.view.number() && change.statement().signer() != core.self) {
                later++;
                smallest = Math.min(smallest, view);
            }
        }
        return later >= core.quorums.oneCorrect() ? smallest : 0;
    }

    /** Proposes again what may have been committed in earlier views, and begins the view. */
    private void begin(List<ViewChange> usable) {
        long view = core.view.number();
        List<ViewChange> chosen = usable.subList(0, core.quorums.quorum());
        List<Statement> proposals = new ArrayList<>();
        for (Reproposal due : ViewChangeRules.reproposals(chosen, core.context)) {
            proposals.add(core.sign(Phase.PRE_PREPARE, view, due.index(), due.digest()));
        }
        NewView message = NewView.of(chosen, proposals, digest -> core.sign(Phase.NEW_VIEW, view, 0, digest));
        enter(message);
        core.out.sendAfterSync(message);
    }

    void received(int sender, NewView message) {
        long view = message.statement().view();
        boolean later = view > core.view.number() || (view == core.view.number() && !core.view.active());
        if (later && !core.drops(sender, ViewChangeRules.validate(message, core.quorums, core.config, core.context))) {
            enter(message);
        }
    }

    private void enter(NewView message) {
        long view = message.statement().view();
        begun = message;
        dueSince = Long.MAX_VALUE;
        suspectAt = Long.MAX_VALUE;
        core.guard.entered(view);
        core.view.enter(view, core.now());
        followAgainAt = core.now() + core.config.returnNanos();
        // The NEW-VIEW holds proposals. A primary that restarts must not propose others in this view.
        core.out.write(new HardState(view, core.view.primary() == core.self ? core.self : 0));
        core.out.write(PbftRecords.newView(message));
        for (ViewChange change : message.changes()) {
            CheckpointCertificate stable = change.stable();
            if (stable != null) {
                checkpoints.verified(stable);
            }
        }
        agreement.viewBegins(message, core.now());
        changes.values().removeIf(c -> c.statement().view() <= view);
    }
}
