package io.concordat.engine.internal.replica;

import io.concordat.api.Condition;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.health.Outvoted;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.health.Trust.Replay;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Protocol;
import io.concordat.text.internal.Logs;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Withdraws a replica whose state differs from that of a quorum, and lets it return when a quorum has confirmed its
 * state. Meanwhile it votes and keeps its log, but does not lead, and {@link StateRepair} replaces its state. The
 * parts that answer clients or send snapshots ask {@link StateStanding} themselves. Confined to the loop.
 *
 * <p>Equal fingerprints confirm only a state that was replaced. Any other needs the state hash of a quorum: after keys
 * were added and removed again, for example, the contents are equal but the trees are not.
 */
final class OutvotedReplica {
    private static final Logger LOG = Logs.of(OutvotedReplica.class);

    /**
     * After so many rounds without a leader it campaigns nevertheless, and hands over when it has won. Under Raft its
     * log may be the longest of those that run, and then no other member can be elected.
     */
    private static final int LEADERLESS_ROUNDS = 10;
    /** After so many rounds without equal hashes, the state is replaced. */
    private static final int UNPROVED_ROUNDS = 5;

    private final ReplicaEpoch epoch;
    private final ReplicaHealth health;
    private final ReplicaLoop replica;
    private final Protocol protocol;
    private final Applier applier;
    private final AdminRequests admin;
    private final StateRepair repair;
    private final StateStanding standing;
    private final BaseComparison base;
    final ConfirmedSources sources;
    private long seenDisproof;

    /** The first checkpoint that has disproved the present state; 0 for none. */
    private long disprovedAt;

    private long rounds;
    private long leaderless;
    /** Rounds in which only the fingerprints have agreed. */
    private long unproved;

    OutvotedReplica(
            ReplicaLoop replica, Protocol protocol, AdminRequests admin, StateRepair repair, BaseComparison base) {
        this.epoch = repair.epoch;
        this.health = repair.health;
        this.replica = replica;
        this.protocol = protocol;
        this.applier = repair.applier;
        this.admin = admin;
        this.repair = repair;
        this.standing = health.standing;
        this.base = base;
        this.sources = new ConfirmedSources(epoch, health, repair.peers, applier);
        if (standing.needsRepair()) {
            withdraw();
            LOG.warn(
                    "group {}: the state here has differed from that of a quorum at index {}. This member answers no"
                            + " client until a quorum has confirmed its state",
                    epoch.group().name(),
                    standing.differsAt());
        }
    }

    /** Looks for a quorum with another state. Called whenever one may have shown. */
    void check() {
        Outvoted found = verdict();
        if (found == null) {
            return;
        }
        boolean news = !standing.needsRepair();
        standing.outvoted(found);
        repair.differs();
        if (news) {
            LOG.error(
                    "group {}: REPLICAS HAVE DIVERGED: the state here differs from that of a quorum, found"
                            + " at index {}. This member answers no client and does not lead until it has replaced"
                            + " its state with that of the quorum. Find the cause: a state machine that is not"
                            + " deterministic (wall clock, random numbers, hash order, locale), different code on"
                            + " this node, or damaged data. See \"Differing states\" in"
                            + " docs/use/machine-failures.md.",
                    epoch.group().name(),
                    found.index());
            withdraw();
            standing.store();
            handOver(found);
        }
    }

    /** What was found before the last repair is about the old state. */
    private @Nullable Outvoted verdict() {
        if (repair.replacing()) {
            return null;
        }
        if (protocol.disprovedIndex() > seenDisproof) {
            seenDisproof = protocol.disprovedIndex();
            disprovedAt = disprovedAt > repair.replacedAt() ? disprovedAt : seenDisproof;
        }
        Outvoted compared = applier.divergence.outvoted();
        if (!standing.allows(Use.SIGN)) {
            return null;
        }
        return compared == null && disprovedAt > repair.replacedAt()
                ? new Outvoted(applier.divergence.voters(), disprovedAt)
                : compared;
    }

    /** After a restart, a part of the quorum may be down. The others still have its state. */
    private @Nullable Outvoted remembered() {
        List<Integer> voters = standing.quorum().stream()
                .filter(applier.divergence.voters()::contains)
                .toList();
        boolean due = unproved > UNPROVED_ROUNDS || applier.divergence.differsFromAny(voters);
        List<Integer> sources = voters.isEmpty() ? applier.divergence.voters() : voters;
        return due && !sources.isEmpty() && !repair.replacedSinceDifference() && !repair.replacing()
                ? new Outvoted(sources, standing.differsAt())
                : null;
    }

    /** A state that has replaced the outvoted one may be the last right one, and so may one that is still replayed. */
    boolean holdsOutvotedState() {
        return standing.needsRepair()
                && standing.allows(Use.SIGN)
                && !repair.replacing()
                && !repair.replacedSinceDifference();
    }

    void offered(int from, EpochMessage.Offers offers) {
        base.offered(from, offers);
        repair.offered(from, offers);
    }

    private void withdraw() {
        protocol.avoidLeading(true);
        ChangeFeed changes = epoch.group().changes();
        if (changes != null) {
            changes.suspend();
        }
        report();
    }

    private void report() {
        health.conditions.raise(
                Condition.STATES_DIFFER,
                "the state differs from that of a quorum, found at index " + standing.differsAt());
        health.conditions.raise(Condition.REPAIRING, repair.progress());
    }

    private void handOver(@Nullable Outvoted found) {
        if (replica.role().role().leads()) {
            int successor = found == null
                    ? 0
                    : found.by().get((int) (rounds % found.by().size()));
            admin.request(new AdminRequest.TransferLeadership(successor), outcome -> {});
        }
    }

    /** Once a second. */
    void round() {
        rounds++;
        sources.ask();
        if (standing.replay() == Replay.REWRITTEN) {
            repairRewritten();
            return;
        }
        boolean before = standing.needsRepair();
        check();
        leaderless = before && protocol.servingLeader() == 0 ? leaderless + 1 : 0;
        protocol.avoidLeading(!standing.allows(Use.LEAD) && leaderless < LEADERLESS_ROUNDS);
        long differsAt = standing.differsAt();
        boolean seemsRight =
                standing.needsRepair() && !repair.replacing() && applier.divergence.confirmedFrom(differsAt);
        unproved = seemsRight && !proved() ? unproved + 1 : 0;
        if (unproved > 0) {
            applier.divergence.askForHashes();
        }
        if (standing.needsRepair()) {
            base.ask(applier.divergence.voters());
        }
        if (!standing.needsRepair()) {
            health.conditions.clear(Condition.REPAIRING);
            replaceOldSnapshot();
        } else if (seemsRight && unproved == 0) {
            repair.abandon();
            disprovedAt = 0;
            applier.confirmed(differsAt, repair.source(), () -> replica.post(this::returned));
        } else {
            Outvoted found = verdict();
            found = found == null ? remembered() : found;
            if (before) {
                handOver(found);
            }
            repair.round(found);
            report();
        }
        standing.store();
    }

    /** Without a source it may as well lead: if all members have the changed code, they would hand over for ever. */
    private void repairRewritten() {
        Outvoted found = sources.found();
        leaderless = protocol.servingLeader() == 0 ? leaderless + 1 : 0;
        protocol.avoidLeading(found != null && leaderless < LEADERLESS_ROUNDS);
        repair.round(found);
        health.conditions.raise(
                Condition.STATES_DIFFER,
                ReplaySettings.refusal(
                        epoch.group().name(), standing.differsAt(), health.counters.failures.undecodableCommands()));
        health.conditions.raise(
                Condition.REPAIRING,
                found == null
                        ? "too few running members have the confirmed state, so this needs your help"
                        : repair.progress());
        if (found != null) {
            handOver(found);
        }
    }

    private boolean proved() {
        return repair.replacedSinceDifference()
                || applier.divergence.hashConfirmedFrom(Math.max(standing.differsAt(), seenDisproof));
    }

    private void returned() {
        if (!standing.needsRepair()) {
            LOG.info(
                    "group {}: a quorum has confirmed the state here, and this member serves again",
                    epoch.group().name());
            protocol.avoidLeading(false);
            health.conditions.clear(Condition.REPAIRING);
            health.conditions.clear(Condition.STATES_DIFFER);
            standing.store();
            replaceOldSnapshot();
        }
    }

    /** Until the log marks a snapshot of the right state, a restart would begin with the difference again. */
    private void replaceOldSnapshot() {
        long cleanFrom = Math.max(standing.cleanFrom(), applier.replay.resumedAt());
        if (repair.markedIndex() < cleanFrom
                && applier.applied() >= cleanFrom
                && health.repairPauses.snapshots.take(epoch.now())) {
            admin.requestSnapshot();
        }
    }
}
