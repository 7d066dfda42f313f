package io.concordat.simulation.internal.clients;

import io.concordat.api.Outcome;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.crypto.Signer;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.plan.Machines;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.ByzantineAssignment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client whose keys the administrator enrols and revokes. It continues with a revoked key, over connections that stay
 * open, so the replicas themselves must refuse it. It tries to read and write in every group that
 * exists when it gets a key, whatever its rights are.
 */
public final class GuestClient {
    public static final String NAME = "guest";

    private static final long MILLI = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final SimulatedCluster cluster;
    private final int machine;
    private final RandomSource random;
    private @Nullable Incarnation incarnation;
    private long commands;
    private boolean stopped;

    public GuestClient(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.machine = cluster.machines.guest();
        this.random = cluster.random.split();
        cluster.network.denyAdministration(machine);
        cluster.epochs.onInForce(this::follow);
    }

    /** The key that a change enrols for {@code epoch}. */
    public static Signer key(SimulatedCluster cluster, long epoch) {
        return cluster.plan.signatures.signer(Machines.key(cluster.machines.guest(), (int) epoch));
    }

    private void follow(Configuration configuration) {

        Signer key = key(cluster, configuration.epoch());
        if (stopped || !configuration.membership().clientKeys().contains(key.publicKey())) {
            return;
        }
        end();
        Incarnation next = new Incarnation(machine, (int) configuration.epoch(), NAME);
        incarnation = next;
        tick(
                next,
                configuration.groups().stream()
                        .map(group -> new Visit(next, key, group.id()))
                        .toList());
    }

    private void tick(Incarnation of, List<Visit> visits) {
        cluster.time.after(random.between(5, 200) * MILLI, of, Activity.WORKLOAD, () -> {
            tick(of, visits);
            visits.get(random.below(visits.size())).request();
        });
    }

    /** The use of one group with one key. */
    private final class Visit {
        private final Incarnation process;
        private final Bytes key;
        private final int group;
        private final ClientCore client;
        private @Nullable ClientSession session;

        Visit(Incarnation process, Signer signer, int group) {
            this.process = process;
            this.key = signer.publicKey();
            this.group = group;
            this.client = cluster.newClient(process, signer, group, random);
            openSession();
        }

        private void openSession() {
            CompletableFuture<?> unused = client.openSession(TIMEOUT, TIMEOUT).thenAccept(opened -> session = opened);
        }

        void request() {
            judge(client.query(cluster.plan.workload.query().next(random), TIMEOUT), false);
            ClientSession open = session;
            if (open != null && open.usable()) {
                long id = machine * ByzantineAssignment.COMMANDS_PER_CLIENT + ++commands;
                Bytes command = new ByteWriter(16)
                        .u64(id)
                        .raw(cluster.plan.workload.command().next(random))
                        .toBytes();
                judge(open.submit(command, TIMEOUT), true);
            } else if (random.chance(0.2)) {
                openSession();
            }
        }

        private void judge(CompletableFuture<Outcome> sent, boolean writing) {
            Configuration inForce = cluster.decisions.configuration(cluster.epochs.inForce());
            CompletableFuture<?> unused = sent.thenAccept(outcome -> {
                if (outcome instanceof Outcome.Reply) {
                    // In an event of its own, because a future would swallow the violation.
                    cluster.time.after(
                            0,
                            process,
                            Activity.WORKLOAD,
                            () -> cluster.decisions.served(inForce, group, key, writing));
                }
            });
        }
    }

    public void stop() {
        stopped = true;
        end();
    }

    private void end() {
        if (incarnation != null) {
            incarnation.end();
            cluster.network.clientGone(incarnation);
        }
    }
}
