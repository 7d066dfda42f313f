package io.concordat.engine.internal.apply;

import io.concordat.api.Condition;
import io.concordat.batch.LogEntry;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.execution.readers.LocalReads;
import io.concordat.engine.internal.health.ConfirmedStates;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.health.Trust.Replay;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.snapshot.Fingerprint;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps changed code from rewriting history. A restart executes the log again, and must arrive at the fingerprints
 * that a quorum has confirmed, and at the state of the last orderly stop. Until then the state is in quarantine:
 * see {@link Replay}. If it differs, the saved state replaces it; without one, it stays in
 * quarantine. Confined to the applying loop, unless a method says otherwise.
 */
public final class ReplayCheck {
    private static final Logger LOG = Logs.of(ReplayCheck.class);

    private final ReplicaEpoch epoch;
    private final ReplicaHealth health;
    private final GroupStorage storage;
    private final LocalReads localReads;
    private final HostSetup local;
    private final StateStanding standing;
    private final ConfirmedStates confirmed;
    private final DivergenceWatch divergence;
    private final DueSnapshots snapshots;
    private final MachineCalls calls;
    private final @Nullable ChangeFeed changes;
    private final boolean enabled;
    private List<Fingerprint> expected = List.of();
    private @Nullable Manifest saved;
    private boolean differs;
    /** The last index at which there is something to compare; 0 when the check is over. */
    private volatile long until;
    /** Only the saved state leads to what a quorum has confirmed. */
    private volatile boolean needsSaved;

    private volatile long resumedAt;
    /** The index of the saved state if the start has begun with it, without a replay. */
    private volatile long beganAt;

    record Parts(
            LocalReads localReads,
            HostSetup local,
            DivergenceWatch divergence,
            DueSnapshots snapshots,
            MachineCalls calls) {}

    ReplayCheck(ReplicaEpoch epoch, ReplicaHealth health, GroupStorage storage, Parts parts) {
        this.epoch = epoch;
        this.health = health;
        this.storage = storage;
        this.localReads = parts.localReads();
        this.local = parts.local();
        this.standing = health.standing;
        this.confirmed = health.confirmed;
        this.divergence = parts.divergence();
        this.snapshots = parts.snapshots();
        this.calls = parts.calls();
        this.changes = epoch.group().changes();
        this.enabled = epoch.setup().rules().checksReplays();
    }

    /** Execution continues from a stored state at {@code index}. */
    void begins(long index) {
        long tail = epoch.opened().tail().index();
        // The group may never have the entries again that a log has lost.
        if (confirmed.indexOf(epoch.groupId()) > tail) {
            confirmed.forget(epoch.groupId());
        }
        expected = confirmed.of(epoch.groupId());
        Manifest found = storage.store.saved();
        saved = found != null && found.index() <= tail && !wouldSplitMembers(found) ? found : null;
        beganAt = saved != null && saved.index() == index ? index : 0;
        long last = Math.max(confirmed.indexOf(epoch.groupId()), saved == null ? 0 : saved.index());
        until = enabled && last > index ? last : 0;
        if (until > 0) {
            standing.replayIsPending();
        }
    }

    /**
     * Members that accept new results must all get the same ones. The states of earlier stops are at another index on
     * each member, so each would keep another part of the old results.
     */
    private boolean wouldSplitMembers(Manifest state) {
        long index = confirmed.indexOf(epoch.groupId());
        return state.index() < index && accepts(index) && !divergence.alone();
    }

    private boolean accepts(long index) {
        return ReplaySettings.accepts(local.settings(), epoch.group().name(), index);
    }

    /** The first entry of an epoch holds no command, and is executed even without a quorum. */
    void executes(LogEntry entry) {
        if (standing.replay() == Replay.PENDING
                && entry.index() > epoch.boundary().index() + 1) {
            standing.replayRuns();
            holdChanges(true);
            localReads.reached(-1);
        }
    }

    private void holdChanges(boolean replaying) {
        if (changes != null) {
            changes.hold(replaying);
        }
    }

    /** Compares the state after {@code entry}. Returns the saved state if that must replace it. */
    @Nullable
    Manifest executed(LogEntry entry, GroupMachine machine) {
        if (until == 0) {
            return null;
        }
        differs |= contradicts(expected, machine, calls);
        Manifest before = saved;
        if (before == null
                || !before.id().position().equals(snapshots.last())
                || !(differs || contradicts(before, entry, machine, calls))) {
            return null;
        }
        if (!intact(before)) {
            // Its manifest may be the only sign of changed code.
            differs = true;
            return null;
        }
        LOG.warn(
                "group {}: executing the log again gives another state at index {} than this member had at its stop. It"
                        + " continues from the state of that stop, so earlier results stand. The state machine"
                        + " was changed without a new version(), or is not deterministic. Members whose code differs"
                        + " may still diverge: see \"Deploy a bug fix\" in docs/use/machine-failures.md.",
                epoch.group().name(),
                entry.index());
        needsSaved = differs;
        differs = false;
        resumedAt = entry.index();
        return before;
    }

    /** Whether one of the {@code expected} fingerprints is for the present index, and the state has another. */
    public static boolean contradicts(List<Fingerprint> expected, GroupMachine machine, MachineCalls calls) {
        for (Fingerprint each : expected) {
            if (each.index() == machine.appliedIndex() && contradicts(each, machine, calls)) {
                return true;
            }
        }
        return false;
    }

    private static boolean contradicts(Fingerprint expected, GroupMachine machine, MachineCalls calls) {
        try {
            return expected.value()
                    != (expected.part() == Fingerprint.KEYED_STATE
                            ? machine.fingerprint()
                            : machine.freeze().guardedBy(calls).ownFingerprint(machine.fingerprintRule()));
        } catch (MachineFailure | UncheckedIOException e) {
            return false; // a view that cannot be written shows no difference
        }
    }

    /** Whether {@code saved} is the state after {@code entry}, and the present one has another hash. */
    public static boolean contradicts(
            @Nullable Manifest saved, LogEntry entry, GroupMachine machine, MachineCalls calls) {
        try {
            return saved != null
                    && saved.hash().equals(entry.hash())
                    && !machine.freeze().guardedBy(calls).root().equals(saved.root());
        } catch (MachineFailure | UncheckedIOException e) {
            return false;
        }
    }

    private boolean intact(Manifest state) {
        try {
            return LoadedSnapshot.keepOrCondemn(storage.store, state);
        } catch (IOException e) {
            LOG.error(
                    "group {}: the saved state cannot be read: {}",
                    epoch.group().name(),
                    e.getMessage());
            return false;
        }
    }

    /** Ends the check if everything is compared, and then returns true. */
    boolean concludes(GroupMachine machine) {
        if (until == 0 || (machine.appliedIndex() < until && machine.end() == null)) {
            return false;
        }
        if (differs) {
            refuseUnlessAccepted(until);
        }
        if ((differs || resumedAt > 0) && changes != null && !standing.needsRepair()) {
            changes.resume(machine.appliedIndex());
        }
        end();
        return true;
    }

    private void refuseUnlessAccepted(long index) {
        String group = epoch.group().name();
        if (accepts(index)) {
            LOG.warn(
                    "group {}: executing the log again has changed the results of commands up to index {}, and {}"
                            + " accepts that. Remove the setting when all members run.",
                    group,
                    index,
                    ReplaySettings.ACCEPT);
            if (resumedAt == 0) {
                dropSaved();
            }
            confirmed.forget(epoch.groupId());
            return;
        }
        standing.rewrittenAt(index);
        if (changes != null) {
            changes.suspend();
        }
        String refusal = ReplaySettings.refusal(group, index, health.counters.failures.undecodableCommands());
        health.conditions.raise(Condition.STATES_DIFFER, refusal);
        if (divergence.voters().isEmpty()) {
            health.fail(refusal);
        } else {
            LOG.error(
                    "group {}: this member serves nothing unless other members repair it, because {}", group, refusal);
        }
    }

    private void end() {
        standing.replayEnded();
        holdChanges(false);
        until = 0;
    }

    /** A state that no replay of this process has produced has replaced the present one. */
    void replaced() {
        standing.replaced();
        end();
    }

    /** Whether the saved state has replaced that of the replay. */
    boolean hasResumed() {
        return resumedAt > 0;
    }

    /** The index that a read must wait for; 0 once the check is over. Any thread. */
    public long pendingUntil() {
        return until;
    }

    /** Whether a later replay may be measured against the present state. Any thread. */
    public boolean trustsState() {
        return enabled && standing.allows(Use.SAVE);
    }

    /** Why a stop does not save a state that is not trusted. Null if the state of the stop before still suffices. */
    @Nullable
    String whyUnsaved() {
        if (!enabled) {
            return "states are saved only from engine revision 7 on";
        }
        if (until == 0) {
            return "it differs from that of other members, or from the confirmed one";
        }
        return saved != null && saved.index() == until ? null : "this start has not finished its replay";
    }

    /** Whether the results up to {@code index} are confirmed, or are those of the code before. Any thread. */
    public boolean upholds(long index) {
        return Math.max(Math.max(beganAt, resumedAt), confirmed.indexOf(epoch.groupId())) >= index;
    }

    /** Stores what a quorum has confirmed by now, as far as a restart would execute it. Any thread. */
    public void recordConfirmed() {
        if (trustsState()) {
            // Without the base, a restart executes the epoch before, and must check that before it writes the base.
            long kept = snapshots.baseIsWritten() ? 0 : epoch.boundary().index();
            for (Fingerprint each : divergence.confirmed()) {
                if (each.index() > epoch.boundary().index() + 1 && each.index() <= storage.log.durable()) {
                    confirmed.advance(epoch.groupId(), each, kept);
                }
            }
        }
    }

    /**
     * A saved state that no quorum has confirmed may hold the difference that has shown since. A restart
     * with corrected code must not return to it. Any thread.
     */
    public void dropDoubtedState() {
        if (standing.replay() == Replay.DONE && !standing.allows(Use.SAVE) && !needsSaved) {
            storage.readLoop.execute(() -> {
                Manifest state = storage.store.saved();
                if (state != null && !allPartsConfirmedFrom(state.index())) {
                    dropSaved();
                }
            });
        }
    }

    private void dropSaved() {
        try {
            storage.store.dropSaved();
        } catch (IOException e) {
            LOG.debug("the saved state is deleted later: {}", e.getMessage());
        }
    }

    /** The index at which the saved state was needed, once a quorum has confirmed the result; else 0. Any thread. */
    public long resumedAt() {
        return resumedAt > 0 && trustsState() && divergence.confirmedFrom(resumedAt) ? resumedAt : 0;
    }

    private boolean allPartsConfirmedFrom(long index) {
        return confirmed.of(epoch.groupId()).stream()
                        .mapToLong(Fingerprint::index)
                        .min()
                        .orElse(0)
                >= index;
    }
}
