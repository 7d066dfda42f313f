package io.concordat.simulation.internal.clients;

import io.concordat.change.Configuration;
import io.concordat.client.ApprovalsNeeded;
import io.concordat.client.ClusterChanges;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.crypto.Signer;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.time.Incarnation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A machine on which an administrator runs {@link ClusterChanges}. As on the command line, each is a new process. If
 * a change needs further approvals, the other correct administrators give them there, one after the other.
 */
public final class SimulatedAdministrator {
    private final SimulatedCluster cluster;
    private final int machine;
    private final RandomSource random;
    private Incarnation process;
    private String lastFailure = "no change has failed";

    public SimulatedAdministrator(SimulatedCluster cluster, int number) {
        this.cluster = cluster;
        this.machine = cluster.machines.administrator(number);
        this.random = cluster.random.split();
        this.process = new Incarnation(machine, 0, "administrator-" + machine);
        process.end();
    }

    public boolean idle() {
        return !process.alive();
    }

    public String lastFailure() {
        return lastFailure;
    }

    /** {@code edit} gets the present configuration with the number of the next epoch. */
    public CompletableFuture<Configuration> change(UnaryOperator<Configuration> edit, Duration timeout) {
        return run(
                timeout,
                changes -> changes.change(
                        next -> {
                            Configuration edited = edit.apply(next);
                            cluster.decisions.asked(key(0).publicKey(), (present, decided) -> decided.equals(edited));
                            return edited;
                        },
                        guest -> true,
                        timeout));
    }

    public CompletableFuture<Configuration> renew(Duration timeout) {
        cluster.decisions.asked(key(0).publicKey(), (present, decided) -> decided.equals(present.next()));
        return run(timeout, changes -> changes.renew(timeout));
    }

    public CompletableFuture<Configuration> rotateKey(int node, Duration timeout) {
        cluster.decisions.asked(key(0).publicKey(), (present, decided) -> decided.roster()
                .member(node)
                .filter(member -> decided.equals(present.next().withMember(member)))
                .isPresent());
        return run(timeout, changes -> changes.rotateKey(node, timeout));
    }

    private Signer key(int number) {
        return cluster.plan.signatures.signer(cluster.machines.administratorKey(number));
    }

    private CompletableFuture<Configuration> run(
            Duration timeout, Function<ClusterChanges, CompletableFuture<Configuration>> command) {
        return withApprovals(runAs(key(0), command), 1, timeout);
    }

    /** Each key has a second turn, because a member forgets approvals when it restarts. */
    private CompletableFuture<Configuration> withApprovals(
            CompletableFuture<Configuration> asked, int turn, Duration timeout) {
        return asked.exceptionallyCompose(failure -> {
            if (!(Futures.cause(failure) instanceof ApprovalsNeeded waiting)
                    || turn >= 2 * waiting.change().needed()) {
                return CompletableFuture.failedFuture(failure);
            }
            Signer approver = key(turn % waiting.change().needed());
            Configuration next = waiting.change().next();
            // The invariant compares configurations without their lists of epochs and of newly ended keys.
            cluster.decisions.asked(
                    approver.publicKey(), (present, decided) -> decided.equals(next.withEndedKeys(present, List.of())));
            return withApprovals(
                    runAs(approver, changes -> changes.approve(next.digest(), timeout)), turn + 1, timeout);
        });
    }

    private CompletableFuture<Configuration> runAs(
            Signer key, Function<ClusterChanges, CompletableFuture<Configuration>> command) {
        kill();
        process = new Incarnation(machine, process.number() + 1, "administrator-" + machine);
        ClientCore client = cluster.newClient(process, key, SimulatedCluster.GROUP, random);
        return command.apply(ChangeRequests.through(client)).whenComplete((configuration, failure) -> {
            if (failure == null) {
                cluster.epochs.returned(configuration);
            } else {
                lastFailure = failure.toString();
            }
            cluster.tracer.line(machine, "change", failure == null ? configuration.toString() : lastFailure);
            kill();
        });
    }

    public void kill() {
        if (process.alive()) {
            process.end();
            cluster.network.clientGone(process);
        }
    }
}
