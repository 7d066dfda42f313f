package io.concordat.simulation.internal.clients;

import io.concordat.change.Configuration;
import io.concordat.client.ClusterChanges;
import io.concordat.client.ClusterClient;
import io.concordat.crypto.Signer;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.time.Incarnation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A machine on which an administrator runs {@link ClusterChanges}. As on the command line, each is a new process. */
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
        return run(changes -> changes.change(
                next -> {
                    Configuration edited = edit.apply(next);
                    cluster.decisions.asked((present, decided) -> decided.equals(edited));
                    return edited;
                },
                timeout));
    }

    public CompletableFuture<Configuration> renew(Duration timeout) {
        cluster.decisions.asked((present, decided) -> decided.equals(present.next()));
        return run(changes -> changes.renew(timeout));
    }

    public CompletableFuture<Configuration> rotateKey(int node, Duration timeout) {
        cluster.decisions.asked((present, decided) -> decided.roster()
                .member(node)
                .filter(member -> decided.equals(present.next().withMember(member)))
                .isPresent());
        return run(changes -> changes.rotateKey(node, timeout));
    }

    private CompletableFuture<Configuration> run(Function<ClusterChanges, CompletableFuture<Configuration>> command) {
        kill();
        process = new Incarnation(machine, process.number() + 1, "administrator-" + machine);
        Signer key = cluster.plan.signatures.signer(cluster.machines.administrator(0));
        ClusterClient client = cluster.newClient(process, key, SimulatedCluster.GROUP, random);
        return command.apply(ClusterChanges.through(client)).whenComplete((configuration, failure) -> {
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
