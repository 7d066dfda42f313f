package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Limits;
import io.concordat.crypto.Signer;
import io.concordat.raft.RaftFactory;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.services.ServiceLink;
import io.concordat.services.internal.catalog.ServiceCatalog.LimiterProvider;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.Verdict;
import io.concordat.services.limiter.internal.Decider;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.ByzantineAssignment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One limit for three data centres, 80 ms apart: a node and a client in each, and more demand than the limit permits.
 * The leader is killed once. The clients together never exceed the limit.
 */
@Tag("seeds")
class LimiterOverDataCentresTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long ONE_WAY = 40 * MILLI;
    private static final long TIME = Long.getLong("concordat.limiter.seconds", 12) * SECOND;
    private static final int CENTRES = 3;
    private static final long PER_SECOND = 1_000;
    private static final long BURST = 200;
    private static final String NAME = "api";

    private final SimulatedCluster cluster = new SimulatedCluster(plan(), 1);
    private final List<Client> clients = new ArrayList<>();
    private long since = -1;
    private long demanded;
    private long allowed;
    private long waiting;
    private double mostOver = Double.NEGATIVE_INFINITY;

    private static SimulationPlan plan() {
        return new SimulationPlan(new RaftFactory()).with(p -> {
            p.clients = CENTRES;
            p.workload = Workload.of(
                    () -> new LimiterProvider().create(Limits.DEFAULTS), random -> Bytes.EMPTY, random -> Bytes.EMPTY);
        });
    }

    @Test
    void threeDataCentresShareOneLimit() {
        for (int a = 1; a <= 2 * CENTRES; a++) {
            for (int b = 1; b <= 2 * CENTRES; b++) {
                cluster.network.link(a, b).distance(a % CENTRES == b % CENTRES ? 0 : ONE_WAY, 0);
            }
        }
        for (SimulatedNode node : cluster.nodes) {
            node.format();
            node.start();
        }
        for (int centre = 0; centre < CENTRES; centre++) {
            clients.add(new Client(centre));
        }
        cluster.time.after(TIME / 2, null, Activity.FAULT, () -> cluster.nodes.stream()
                .filter(node -> node.monitor.leads())
                .forEach(node -> {
                    node.crash();
                    node.restartLater(SECOND, SECOND);
                }));
        // How many elections it takes is chance, and no limiter can admit meanwhile.
        long leaderless = 0;
        for (long now = MILLI; now <= TIME; now += MILLI) {
            cluster.time.runUntil(now);
            boolean led = cluster.nodes.stream().anyMatch(node -> node.up() && node.monitor.leads());
            leaderless += since >= 0 && !led ? MILLI : 0;
        }

        long capacity = BURST + PER_SECOND * (cluster.time.now() - since - leaderless) / SECOND;
        double refusedWrongly = Math.max(0, Math.min(demanded, capacity) - allowed) / (double) demanded;
        System.out.printf(
                "{\"decisionsPerSecond\":%d,\"allowedPerSecond\":%d,\"refusedWrongly\":%.4f,\"waiting\":%.4f,"
                        + "\"overAdmission\":%d}%n",
                demanded * SECOND / (cluster.time.now() - since),
                allowed * SECOND / (cluster.time.now() - since),
                refusedWrongly,
                waiting / (double) demanded,
                (long) Math.max(0, mostOver));
        assertThat(cluster.invariants.checks.violations()).isEmpty();
        assertThat(mostOver).as("tokens beyond the limit").isLessThanOrEqualTo(0);
        assertThat(refusedWrongly).isLessThan(0.1);
    }

    /** The demand of a data centre: 200 to 800 a second, each at another time of the day. */
    private final class Client {
        private final int centre;
        private final Incarnation incarnation;
        private final ServiceLink link = ServiceLink.of(this::submit, this::query);
        private final Decider limiter;
        private final ClientCore client;
        private final long machine;
        private long commands;
        private @Nullable ClientSession session;

        Client(int centre) {
            this.centre = centre;
            int machine = CENTRES + 1 + centre;
            this.machine = machine;
            incarnation = new Incarnation(machine, 1, "client-" + machine);
            Signer key = cluster.plan.signatures.signer(machine);
            NodeClock clock = new NodeClock(cluster.time, machine);
            client = new ClientCore(new ClientSetup(
                    cluster.context.cluster(),
                    SimulatedCluster.GROUP,
                    List.of(1, 2, 3),
                    key.publicKey(),
                    key,
                    cluster.network.dialer(machine, incarnation, key.publicKey()),
                    new SimulatedRuntime(cluster.time, incarnation, clock, new SeededRandom(machine)),
                    Runnable::run,
                    cluster.limits,
                    ClientSetup.Timeouts.DEFAULTS,
                    cluster.plan.protocol.replies()));
            Bytes holder = new ByteWriter(16).u64(0).u64(centre).toBytes();
            limiter = new Decider(link, "", holder, clock, () -> {});
            open();
        }

        private void open() {
            client.openSession(Duration.ofMinutes(1), Duration.ofSeconds(5)).whenComplete((opened, failure) -> {
                if (opened == null) {
                    open();
                    return;
                }
                session = opened;
                if (centre == 0) {
                    new LimiterClient(link)
                            .store(NAME, new RateLimit(PER_SECOND, SECOND, BURST))
                            .thenRun(() -> {
                                since = cluster.time.now();
                                clients.forEach(Client::begin);
                            });
                }
            });
        }

        private void begin() {
            renew();
            demand();
        }

        private void renew() {
            long pause = Math.max(MILLI, limiter.step());
            cluster.time.after(Math.min(pause, 5 * MILLI), incarnation, Activity.WORKLOAD, this::renew);
        }

        private void demand() {
            double turns = (double) cluster.time.now() / (10 * SECOND) + (double) centre / CENTRES;
            double day = Math.sin(2 * Math.PI * turns);
            long each = (long) (SECOND / (500 + 300 * day));
            cluster.time.after(each, incarnation, Activity.WORKLOAD, () -> {
                demand();
                demanded++;
                decide();
            });
        }

        private void decide() {
            Verdict here = limiter.decideHere(NAME, 1);
            if (here != null) {
                count(here);
            } else {
                waiting++;
                CompletableFuture<Void> unused = limiter.ask(NAME, 1).thenAccept(this::count);
            }
        }

        private void count(Verdict verdict) {
            if (verdict == Verdict.ADMITTED) {
                allowed++;
                double budget = BURST + (double) PER_SECOND * (cluster.time.now() - since) / SECOND;
                mostOver = Math.max(mostOver, allowed - budget);
            }
        }

        /** Commands have a number in front, and their replies the position of the command. */
        private CompletableFuture<Outcome> submit(Bytes command) {
            ClientSession open = session;
            if (open == null) {
                return CompletableFuture.completedFuture(new Outcome.Refused("NO_SESSION", "not open yet"));
            }
            long id = machine * ByzantineAssignment.COMMANDS_PER_CLIENT + ++commands;
            return open.submit(new ByteWriter(16).u64(id).raw(command).toBytes(), Duration.ofSeconds(2))
                    .thenApply(outcome -> without(outcome, 12));
        }

        private CompletableFuture<Outcome> query(Bytes query) {
            return client.query(query, Duration.ofSeconds(2)).thenApply(outcome -> without(outcome, 8));
        }

        private static Outcome without(Outcome outcome, int prefix) {
            return outcome instanceof Outcome.Reply reply
                    ? new Outcome.Reply(
                            reply.bytes().slice(prefix, reply.bytes().length() - prefix))
                    : outcome;
        }
    }
}
