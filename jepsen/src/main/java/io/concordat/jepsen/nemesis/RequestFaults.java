package io.concordat.jepsen.nemesis;

import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.nemesis.Nemesis.Fault;
import io.concordat.jepsen.nemesis.Nemesis.Healing;
import io.concordat.jepsen.nemesis.Nemesis.Injection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Disturbances by those who use a cluster: administrators' requests at a bad time, clients that crash or pause. */
final class RequestFaults {
    private static final int TRANSFERS = 4;
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CLIENT_PAUSE = Duration.ofMillis(3_500);
    private static final Executor SOON = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private RequestFaults() {}

    static Nemesis transfer() {
        Injection injection = (context, target) -> {
            List<Integer> leaders = new ArrayList<>();
            for (int i = 0; i < TRANSFERS; i++) {
                List<Integer> others = new ArrayList<>(context.nodes());
                boolean furthest = target.equals("furthest");
                if (!furthest) {
                    context.cluster().leader().ifPresent(others::remove);
                }
                if (!others.isEmpty()) {
                    int next = furthest ? 0 : others.get(context.random().nextInt(others.size()));
                    context.cluster().transfer(next, TRANSFER_TIMEOUT).ifPresent(leaders::add);
                }
            }
            // Clients hardly notice an orderly transfer, so each new leader is a sign.
            return leaders.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Fault.momentary("leadership to " + NemesisContext.names(leaders), leaders.size()));
        };
        return Nemesis.of("transfer", "transfers leadership to other nodes, four times in a row", injection)
                .withTargets("one", "furthest")
                .onlyFor("raft");
    }

    /** The leader writes one snapshot after the other while clients work; with "crash" until it is killed meanwhile. */
    static Nemesis snapshot() {
        Injection injection = (context, target) -> {
            boolean crash = target.equals("crash");
            List<Integer> leader = crash ? context.take("leader") : List.of();
            if (crash && leader.isEmpty()) {
                return Optional.empty();
            }
            SnapshotRequests requests = new SnapshotRequests(context.cluster());
            requests.next();
            Healing healing = () -> {
                try {
                    leader.forEach(context.processes()::kill);
                    context.start(leader);
                } finally {
                    requests.stopped = true;
                    context.release(leader);
                }
            };
            String struck = crash ? NemesisContext.names(leader) + ", killed while it writes" : "the leader";
            return Optional.of(new Fault(struck, healing, requests.written::get));
        };
        return Nemesis.of("snapshot", "requests snapshots from the leader all the time; kills it during one", injection)
                .withTargets("crash", "calm");
    }

    private static final class SnapshotRequests {
        private final TestedCluster cluster;
        private final AtomicInteger written = new AtomicInteger();
        private volatile boolean stopped;

        SnapshotRequests(TestedCluster cluster) {
            this.cluster = cluster;
        }

        void next() {
            if (!stopped) {
                cluster.saveSnapshot().whenComplete((index, failure) -> {
                    if (failure == null) {
                        written.incrementAndGet();
                    }
                    SOON.execute(this::next);
                });
            }
        }
    }

    /** The client's session and its locks remain in the cluster until they expire. */
    static Nemesis clientCrash() {
        Injection injection = (context, target) -> {
            int client = context.random().nextInt(context.clients().count());
            // A client in this process can only be closed. What it sends while it closes must never arrive.
            setLinks(context, client, LinkConditions.CUT);
            context.clients().crash(client);
            for (int node : context.nodes()) {
                context.network().reset(TestedCluster.client(client), TestedCluster.node(node));
            }
            setLinks(context, client, LinkConditions.GOOD);
            return Optional.of(Fault.momentary(TestedCluster.client(client)));
        };
        return Nemesis.of("client-crash", "crashes a client in the middle of an operation", injection);
    }

    /** The client checks that it holds a lock, is paused until its lease has expired, and then acts on the check. */
    static Nemesis clientPause() {
        Injection injection = (context, target) -> {
            int client = context.random().nextInt(context.clients().count());
            setLinks(context, client, LinkConditions.CUT);
            context.clients().pause(client, CLIENT_PAUSE);
            return Optional.of(
                    new Fault(TestedCluster.client(client), () -> setLinks(context, client, LinkConditions.GOOD)));
        };
        return Nemesis.of(
                "client-pause", "pauses a client for longer than its leases, while it uses a lock", injection);
    }

    private static void setLinks(NemesisContext context, int client, LinkConditions conditions) {
        for (int node : context.nodes()) {
            context.network().set(TestedCluster.client(client), TestedCluster.node(node), conditions);
            context.network().set(TestedCluster.node(node), TestedCluster.client(client), conditions);
        }
    }
}
