package io.concordat.simulation.internal.faults;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.Ready;
import io.concordat.crypto.Signer;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An administrator whose program sends changes that {@code ClusterChanges} never would. Each has one flaw, reaches the
 * log, and must end no epoch. The members' statements are made here with their keys, as the members would make them.
 */
public final class InvalidChanges {
    private static final long OWN_SEED = 0x696E76616C6964L;
    private static final long MILLI = 1_000_000;

    private final SimulatedCluster cluster;
    private final RandomSource random;
    private final int machine;
    private final ChangeSender sender;
    private boolean stopped;

    private enum Flaw {
        CUT_OFF,
        OLD_EPOCH,
        EXPIRED,
        NO_QUORUM,
        NOT_UNANIMOUS,
        READY_TWICE,
        READY_FOR_ANOTHER_CHANGE,
        /** Group 0 gets an adoption, and the other groups get a decision. */
        WRONG_GROUP,
        UNCERTIFIED_CONFIGURATION,
        CERTIFICATE_WITHOUT_QUORUM
    }

    public InvalidChanges(SimulatedCluster cluster, long seed) {
        this.cluster = cluster;
        this.random = new SeededRandom(seed ^ OWN_SEED);
        this.machine = cluster.machines.administrator(0);
        this.sender =
                new ChangeSender(cluster, cluster.plan.signatures.signer(machine), "careless-administrator", random);
    }

    public void begin() {
        if (cluster.plan.invalidChanges && cluster.changes.any()) {
            cluster.time.after(random.between(100, 600) * MILLI, null, Activity.WORKLOAD, () -> {
                if (!stopped) {
                    sendAny();
                    sendToSparedGroup();
                    begin();
                }
            });
        }
    }

    public void stop() {
        stopped = true;
        sender.disconnect();
    }

    /** The certificate is real, but the change is none of that group's. */
    private void sendToSparedGroup() {
        EpochHistory history = cluster.epochs.history();
        Configuration newest = cluster.decisions.configuration(history.epoch());
        newest.groups().stream()
                .filter(group -> newest.epochOf(group.id()) < newest.epoch() && random.chance(0.3))
                .findFirst()
                .ifPresent(group -> sender.send(
                        group.id(),
                        new Change.Adoption(history.into(history.epoch()), newest).encode(),
                        history.into(history.epoch()).handover().ready().keySet()));
    }

    private void sendAny() {
        Flaw flaw = Flaw.values()[random.below(Flaw.values().length)];
        List<GroupDefinition> groups = cluster.epochs.newest().groups();
        int group =
                switch (flaw) {
                    case CUT_OFF, WRONG_GROUP ->
                        groups.get(random.below(groups.size())).id();
                    case UNCERTIFIED_CONFIGURATION, CERTIFICATE_WITHOUT_QUORUM ->
                        groups.get(groups.size() - 1).id();
                    default -> SimulatedWorld.GROUP;
                };
        Configuration present = cluster.decisions.present(group);
        TreeMap<Integer, Signer> voters = new TreeMap<>();
        for (ClusterMember voter : present.roster().voters()) {
            cluster.find(voter.node())
                    .map(node -> node.files.signer(voter.key()))
                    .ifPresent(signer -> voters.put(voter.node(), signer));
        }
        if (voters.size() == present.roster().voters().size()) {
            cluster.tracer.line(machine, "change", "invalid, " + flaw + ", for group " + group);
            sender.send(group, change(flaw, group, present, voters), voters.keySet());
        }
    }

    private Bytes change(Flaw flaw, int group, Configuration present, Map<Integer, Signer> voters) {
        Configuration next = present.next();
        Proposal valid = new Proposal(next, Long.MAX_VALUE, false);
        int all = voters.size();
        int tooFew = present.roster().quorum() - 1;
        List<Ready> ready = new ArrayList<>(ready(valid, voters));
        return switch (flaw) {
            case CUT_OFF -> new Change.Decision(valid, ready).encode().slice(0, random.below(100));
            case OLD_EPOCH ->
                decision(new Proposal(present.withClients(List.of()), Long.MAX_VALUE, false), voters, all);
            case EXPIRED ->
                decision(new Proposal(next, cluster.invariants.execution.clusterTime() - 1, false), voters, all);
            case NO_QUORUM -> decision(valid, voters, tooFew);
            case NOT_UNANIMOUS -> decision(new Proposal(next, Long.MAX_VALUE, true), voters, all - 1);
            case READY_TWICE -> {
                ready.add(ready.get(0));
                yield new Change.Decision(valid, ready).encode();
            }
            case READY_FOR_ANOTHER_CHANGE -> {
                int at = random.below(all);
                ready.set(at, ready(new Proposal(next, 0, false), voters).get(at));
                yield new Change.Decision(valid, ready).encode();
            }
            case WRONG_GROUP ->
                group == SimulatedWorld.GROUP ? adoption(next, next, voters, all) : decision(valid, voters, all);
            case UNCERTIFIED_CONFIGURATION -> adoption(next.withClients(List.of()), next, voters, all);
            case CERTIFICATE_WITHOUT_QUORUM -> adoption(next, next, voters, tooFew);
        };
    }

    private List<Ready> ready(Proposal proposal, Map<Integer, Signer> voters) {
        return voters.entrySet().stream()
                .map(voter -> proposal.sign(voter.getValue(), cluster.context.cluster(), voter.getKey(), 1))
                .toList();
    }

    private Bytes decision(Proposal proposal, Map<Integer, Signer> voters, int signers) {
        return new Change.Decision(proposal, ready(proposal, voters).subList(0, signers)).encode();
    }

    private Bytes adoption(Configuration next, Configuration certified, Map<Integer, Signer> voters, int signers) {
        GroupContext ended = new GroupContext(cluster.context.cluster(), SimulatedWorld.GROUP, next.epoch() - 1);
        Handover handover = new Handover(
                ended, 1, Hash.ZERO, 0, next.roster(), certified.digest(), new TreeMap<>(), ended.epoch() + 1);
        TreeMap<Integer, Bytes> signatures = new TreeMap<>();
        voters.entrySet().stream()
                .limit(signers)
                .forEach(
                        voter -> signatures.put(voter.getKey(), voter.getValue().sign(handover.signedBytes())));
        return new Change.Adoption(new HandoverCertificate(handover, signatures), next).encode();
    }
}
