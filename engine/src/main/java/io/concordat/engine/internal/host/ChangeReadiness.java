package io.concordat.engine.internal.host;

import io.concordat.api.Condition;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.Charters;
import io.concordat.change.internal.FrameLimits;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.Objection;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.Ready;
import io.concordat.change.internal.SlowOpening;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.PrepareRequest;
import io.concordat.crypto.Signer;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.kept.NodeStorage;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.host.approval.ChangeConsent;
import io.concordat.engine.internal.order.peers.NodeCrypto;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.DamagedStateException;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Whether this node can run a proposed configuration. There is no way back after a handover, so everything that could
 * stop the next epoch is tried before the node signs. Thread-safe; it may wait for the disk.
 */
final class ChangeReadiness implements ChangeConsent.Readiness {
    /** These bring other conditions with them, so they are reported first. */
    private static final List<String> CAUSES = List.of(Condition.JOINING, Condition.MACHINE_BLOCKED);

    private final HostedGroups groups;
    private final NodeStorage node;
    private final NodeCrypto crypto;
    private final PeerIncarnations incarnations;
    private final SharedTrials<MachineTrial.Subject, Set<Integer>> trials;
    final Preparations preparations;

    ChangeReadiness(HostedGroups groups, NodeCrypto crypto, PeerIncarnations incarnations) {
        this.groups = groups;
        this.node = groups.storage();
        this.crypto = crypto;
        this.incarnations = incarnations;
        this.trials = new SharedTrials<>(node.readLoop, node.setup.runtime().clock());
        this.preparations =
                new Preparations(groups, node.readLoop, node.setup.runtime().clock());
    }

    NodeReport report() {
        Configuration present = groups.configuration();
        SortedMap<Integer, NodeReport.Progress> progress = new TreeMap<>();
        SortedMap<Integer, GroupUse> uses = new TreeMap<>();
        List<Objection> objections = new ArrayList<>();
        long clusterNanos = 0;
        long copyFloor = 0;
        for (GroupHost group : groups.all()) {
            Replica replica = group.current.get();
            String waiting = waiting(group, present);
            progress.put(
                    group.id,
                    replica == null
                            ? new NodeReport.Progress(-1, false, 0, waiting)
                            : new NodeReport.Progress(
                                    Charters.named(
                                            present,
                                            group.id,
                                            replica.epoch.history().epoch()),
                                    replica.settled(),
                                    replica.applier.applied(),
                                    waiting));
            group.health
                    .counters
                    .failures
                    .misuseAfter(present.revision())
                    .map(seen -> new Objection(
                            group.id,
                            seen.version(),
                            seen.mistake().refusedFrom(),
                            seen.mistake().text()))
                    .ifPresent(objections::add);
            uses.put(group.id, replica == null ? GroupUse.NONE : replica.applier.gauges.room.use());
            if (replica != null && group.id == 0) {
                clusterNanos = replica.applier.gauges.clusterNanos();
                copyFloor = replica.applier.floor().ofCopy().floor();
            }
        }
        return new NodeReport(
                node.setup.self(),
                present,
                clusterNanos,
                node.epochs.abilities(),
                progress,
                node.epochs.memory(uses),
                objections,
                copyFloor);
    }

    /** Empty if the group is ready. A state loss is no obstacle: a change that concerns the group ends it. */
    private String waiting(GroupHost group, Configuration present) {
        if (group.opensMachine()) {
            return SlowOpening.IN_HANDOVER;
        }
        TreeMap<String, String> conditions = new TreeMap<>(group.conditions().all());
        conditions.remove(Condition.RECOVERY);
        if (!conditions.isEmpty()) {
            String code =
                    CAUSES.stream().filter(conditions::containsKey).findFirst().orElse(conditions.firstKey());
            return code + ": " + conditions.get(code);
        }
        return hasFollowed(group, present) ? "" : "another change is under way";
    }

    /** Whether the group has completed all earlier changes. */
    private boolean hasFollowed(GroupHost group, Configuration present) {
        Replica replica = group.current.get();
        return replica != null
                && replica.epoch.history().epoch() == present.epochOf(group.id)
                && replica.settled()
                && !replica.applier.hasEnded()
                && groups.history().epoch() == present.epoch();
    }

    /** The checks of {@link #sign} that try no state machine, and that hold however healthy the groups are. */
    @Override
    public void requirePossible(Configuration present, Configuration next) throws StartRefused {
        requireSuccessor(present, next);
        requireStatesFit(present, staying(next), checked(next));
    }

    private static void requireSuccessor(Configuration present, Configuration next) throws StartRefused {
        if (next.epoch() > present.epoch() + 1) {
            throw new StartRefused(ErrorCode.NOT_READY, "it has not reached epoch " + (next.epoch() - 1));
        }
        String violation = ChangeRules.violation(present, next);
        if (violation != null) {
            throw new StartRefused(
                    next.epoch() <= present.epoch() ? ErrorCode.WRONG_CONFIGURATION : ErrorCode.USAGE, violation);
        }
    }

    /** Fails with {@link StartRefused}, whose code is NOT_READY if the reason may pass. */
    @Override
    public CompletableFuture<Ready> sign(Configuration present, Proposal proposal) throws StartRefused {
        Preparations.Asked asked = examine(present, new PrepareRequest(proposal, proposal.expiresNanos(), false));
        Signer signer = signer(present);
        CompletableFuture<Void> checked =
                PrepareRequest.groups(present, proposal.next()).isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : preparations.requireChecked(asked);
        return checked.thenCompose(done -> asked.trial().get())
                .thenCompose(done -> node.writer.incarnationForReady(groups.logs(), incarnations.newestAtPeers()))
                .thenApply(incarnation -> proposal.sign(signer, node.setup.cluster(), node.setup.self(), incarnation));
    }

    /** As {@link #sign}, for the hold that precedes the last step of an upgrade. */
    CompletableFuture<Bytes> sign(Configuration present, PrepareRequest request, Hold hold) throws StartRefused {
        Preparations.Asked asked = examine(present, request);
        Signer signer = signer(present);
        return preparations.agreeTo(asked, hold).thenApply(agreed -> hold.sign(signer, node.setup.cluster()));
    }

    private Signer signer(Configuration present) {
        return Objects.requireNonNull(crypto.signer(groups.history(), present.epoch()), "its key is missing");
    }

    /** All checks that call no state machine. */
    Preparations.Asked examine(Configuration present, PrepareRequest request) throws StartRefused {
        Proposal proposal = request.proposal();
        Configuration next = proposal.next();
        requireSuccessor(present, next);
        if (ChangeRules.needsAllVoters(present, next) && !proposal.unanimous()) {
            throw new StartRefused(
                    ErrorCode.USAGE,
                    "this change needs all voters to be ready, but the proposal does not require that");
        }

        for (GroupHost group : staying(next)) {
            // A group without a handover need not be healthy, or one broken tenant would stop all changes.
            if (!Charters.concerns(next, group.id) && hasFollowed(group, present)) {
                continue;
            }
            requireUndamaged(group);
            String waiting = waiting(group, present);
            if (!waiting.isEmpty()) {
                throw new StartRefused(ErrorCode.NOT_READY, "group " + group.name() + ": " + waiting);
            }
        }
        for (GroupDefinition group : next.groups()) {
            if (group.since() == next.epoch()
                    && !groups.removed.erased(group.name()).isDone()) {
                throw new StartRefused(
                        ErrorCode.NOT_READY, "it still deletes the data of the removed group " + group.name());
            }
        }
        HostSetup setup = checked(next);
        requireStatesFit(
                present,
                staying(next).stream()
                        .filter(group -> Charters.concerns(next, group.id))
                        .toList(),
                setup);
        MachineTrial.Subject subject = new MachineTrial(groups, present, next, setup).subject();
        Supplier<CompletableFuture<Set<Integer>>> run = () -> new MachineTrial(groups, present, next, setup).run();
        return new Preparations.Asked(present, request, setup, subject, () -> trials.join(subject, run));
    }

    /** Without a base, no member could join the next epoch. This is no condition, because the group serves. */
    private static void requireUndamaged(GroupHost group) throws StartRefused {
        Replica replica = group.current.get();
        if (replica != null && replica.applier.stateIsDamaged()) {
            throw new StartRefused(ErrorCode.USAGE, "group " + group.name() + ": " + DamagedStateException.MESSAGE);
        }
    }

    /** A group that is broken can still be removed. */
    private List<GroupHost> staying(Configuration next) {
        return groups.all().stream().filter(group -> !next.hasRemoved(group.id)).toList();
    }

    private HostSetup checked(Configuration next) throws StartRefused {
        if (next.revision() > node.epochs.abilities().revision()) {
            throw new StartRefused(ErrorCode.WRONG_VERSION, "its release has no engine revision " + next.revision());
        }
        node.epochs.check(next);
        // Charters differ from the whole in the same ways, so one of them is tried.
        node.epochs.setup(
                next.charterOf(next.groups().get(next.groups().size() - 1).id()));
        HostSetup setup = node.epochs.setup(next);
        setup.protocol().check(setup.genesis(), setup.settings(), setup.limits(), next.revision());
        String tooLarge = FrameLimits.of(setup.limits(), next.roster().members().size())
                .violationAfter(FrameLimits.of(
                        groups.setup().limits(),
                        groups.configuration().roster().members().size()));
        if (tooLarge != null) {
            throw new StartRefused(
                    ErrorCode.USAGE, Advice.with(tooLarge, "Set the limits that depend on each other in one command."));
        }
        // The other groups get the configuration and the certificate in one bundle. Later changes must fit too.
        int bytes = ChangeRules.bundleBytes(next);
        int room =
                Math.min(groups.setup().limits().bundleBytes(), setup.limits().bundleBytes());
        if (bytes > room) {
            throw new StartRefused(
                    ErrorCode.USAGE,
                    "a change of this configuration needs " + bytes + " bytes, and limits.bundle-bytes allows " + room);
        }
        return setup;
    }

    /** The heap is planned by the limits. A state above its limit could leave too little of it at the next start. */
    private void requireStatesFit(Configuration present, List<GroupHost> staying, HostSetup next) throws StartRefused {
        for (GroupHost group : staying) {
            Replica replica = group.current.get();
            long bound = next.epoch().limitsOf(group.id).state();
            long used = replica == null ? 0 : replica.applier.gauges.stateBytes();
            if (used > bound
                    && bound < GroupLimits.of(present.settings(), group.name()).state()) {
                throw new StartRefused(
                        ErrorCode.USAGE,
                        Advice.with(
                                "group " + group.name() + " holds " + used + " bytes, but would be limited to " + bound,
                                "Delete data first, or choose a higher limit."));
            }
        }
    }
}
