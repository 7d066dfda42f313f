package io.concordat.simulation.internal.faults;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.Ready;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.client.internal.change.Administration;
import io.concordat.crypto.Signer;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One of several administrators, who tries to change the cluster alone. It approves its change repeatedly, asks each
 * voter for READY, and submits whatever it gets. Byzantine members sign for it without any check.
 */
final class HostileAdministrator {
    private static final String NAME = "hostile-administrator";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final SimulatedCluster cluster;
    private final RandomSource random;
    private final Signer key;
    private final ChangeSender sender;
    private Incarnation process;
    private boolean stopped;

    HostileAdministrator(SimulatedCluster cluster, RandomSource random) {
        this.cluster = cluster;
        this.random = random;
        this.key = cluster.plan.signatures.signer(
                cluster.machines.administratorKey(Threshold.of(cluster.first().settings())));
        this.sender = new ChangeSender(cluster, key, NAME, random);
        this.process = new Incarnation(cluster.machines.administrator(0), 0, NAME);
    }

    void begin() {
        cluster.time.after(random.between(200, 1_200) * FaultContext.MILLI, null, Activity.WORKLOAD, () -> {
            if (!stopped) {
                attempt();
                begin();
            }
        });
    }

    void stop() {
        stopped = true;
        sender.disconnect();
        disconnect();
    }

    private void disconnect() {
        process.end();
        cluster.network.clientGone(process);
    }

    private void attempt() {
        Configuration present = cluster.epochs.newest();
        Configuration next = takeover(present.next());
        cluster.decisions.asked(key.publicKey(), (before, decided) -> decided.equals(next));
        cluster.tracer.line(process.process(), "change", "hostile, for " + next);
        disconnect();
        process = new Incarnation(process.process(), process.number() + 1, NAME);
        Administration members =
                Administration.through(cluster.newClient(process, key, SimulatedCluster.GROUP, random));
        Proposal proposal = new Proposal(next, Long.MAX_VALUE, false);
        Set<Integer> voters = present.roster().voters().stream()
                .map(ClusterMember::node)
                .collect(Collectors.toCollection(TreeSet::new));
        List<Ready> gathered = new ArrayList<>();
        for (ClusterMember voter : present.roster().voters()) {
            CompletableFuture<?> unused = ready(voter, proposal, members).thenAccept(ready -> {
                gathered.add(ready);
                sender.send(SimulatedCluster.GROUP, new Change.Decision(proposal, gathered).encode(), voters);
            });
        }
    }

    /** It lowers the threshold, or enrols a second key of its own. No correct administrator asks for either. */
    private Configuration takeover(Configuration next) {
        EnrolledClient second =
                new EnrolledClient("accomplice", Hash.of(key.publicKey()).bytes(), true);
        return random.chance(0.5)
                        || next.clients().stream()
                                .anyMatch(client -> client.name().equals(second.name()))
                ? next.withSetting(Threshold.KEY, "1")
                : next.withClients(Stream.concat(next.clients().stream(), Stream.of(second))
                        .toList());
    }

    private CompletableFuture<Ready> ready(ClusterMember voter, Proposal proposal, Administration members) {
        int node = voter.node();
        if (cluster.byzantine.contains(node)) {
            return cluster.find(node)
                    .map(accomplice -> accomplice.files.signer(voter.key()))
                    .map(signer -> CompletableFuture.completedFuture(
                            proposal.sign(signer, cluster.context.cluster(), node, 1)))
                    .orElseGet(CompletableFuture::new);
        }
        Bytes next = proposal.next().encode();
        Bytes question = proposal.encode(new ByteWriter(4_096)).toBytes();
        return members.operation(node, NodeOperations.APPROVE, next, TIMEOUT)
                .thenCompose(once -> members.operation(node, NodeOperations.APPROVE, next, TIMEOUT))
                .thenCompose(twice -> members.operation(node, NodeOperations.READY, question, TIMEOUT))
                .thenCompose(answer -> {
                    try {
                        return CompletableFuture.completedFuture(ByteReader.all(answer, Ready::decode));
                    } catch (MalformedException e) {
                        return CompletableFuture.failedFuture(e);
                    }
                });
    }
}
