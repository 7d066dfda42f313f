package io.concordat.simulation.internal.clients;

import io.concordat.api.Outcome;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.client.ClientSession;
import io.concordat.client.ClusterClient;
import io.concordat.crypto.Signer;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.plan.Machines;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.ByzantineAssignment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client whose keys the administrator enrols and revokes. It continues with a revoked key, over connections that stay
 * open, so the replicas themselves must refuse it. Once its key is restricted, it also tries to read.
 */
public final class GuestClient {
    public static final String NAME = "guest";

    private static final long MILLI = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final SimulatedCluster cluster;
    private final int machine;
    private final RandomSource random;
    private @Nullable Incarnation incarnation;
    private @Nullable ClientSession session;
    private @Nullable Bytes own;
    /** The last one that restricts that key. Without the key, a later one lets it do no more. */
    private @Nullable Configuration restricted;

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
        if (own != null && configuration.rights(own).isPresent()) {
            restricted = configuration;
        }
        Signer key = key(cluster, configuration.epoch());
        if (stopped || !configuration.membership().clientKeys().contains(key.publicKey())) {
            return;
        }
        end();
        Incarnation next = new Incarnation(machine, (int) configuration.epoch(), NAME);
        incarnation = next;
        session = null;
        own = key.publicKey();
        tick(next, cluster.newClient(next, key, SimulatedCluster.GROUP, random), key.publicKey());
    }

    private void tick(Incarnation of, ClusterClient client, Bytes key) {
        cluster.time.after(random.between(5, 200) * MILLI, of, Activity.WORKLOAD, () -> {
            tick(of, client, key);
            readIfRestricted(of, client, key);
            ClientSession open = session;
            CompletableFuture<?> unused;
            if (open != null && open.usable()) {
                long id = machine * ByzantineAssignment.COMMANDS_PER_CLIENT + ++commands;
                unused = open.submit(
                        new ByteWriter(16)
                                .u64(id)
                                .raw(cluster.plan.workload.command().next(random))
                                .toBytes(),
                        TIMEOUT);
            } else if (random.chance(0.2)) {
                unused = client.openSession(TIMEOUT, TIMEOUT).thenAccept(opened -> session = opened);
            }
        });
    }

    private void readIfRestricted(Incarnation of, ClusterClient client, Bytes key) {
        Configuration now = restricted;
        if (now != null && now.rights(key).isPresent()) {
            Bytes query = cluster.plan.workload.query().next(random);
            CompletableFuture<?> unused = client.query(query, TIMEOUT).thenAccept(outcome -> {
                if (outcome instanceof Outcome.Reply) {
                    // In an event of its own, because a future would swallow the violation.
                    cluster.time.after(
                            0,
                            of,
                            Activity.WORKLOAD,
                            () -> cluster.decisions.answered(now, SimulatedCluster.GROUP, key));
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
