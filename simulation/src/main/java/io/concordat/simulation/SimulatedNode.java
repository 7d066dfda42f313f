package io.concordat.simulation;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.ReplicaHost;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.protocol.Protocol.Role;
import io.concordat.simulation.SimulationReport.ByzantineTally.Counts;
import io.concordat.simulation.internal.disk.OpenDisk;
import io.concordat.simulation.internal.disk.SimulatedDisk;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** One machine: its clock and disk, and its process from start to crash to start. */
final class SimulatedNode {
    /** A NEW-VIEW of four members with a full window has about 800. */
    private static final int MAX_CHECKS = 1_500;

    final int number;
    final NodeClock clock;
    final SimulatedDisk disk;
    final ReplicaMonitor monitor;
    private final SimulatedCluster cluster;
    private final Invariants invariants;
    private final boolean byzantine;
    private Incarnation incarnation;
    private boolean mayFail;

    SimulatedNode(int number, SimulatedCluster cluster) {
        this.number = number;
        this.cluster = cluster;
        this.clock = new NodeClock(cluster.time, cluster.random.nextLong() >>> 4);
        clock.late(cluster.plan.lateNanos);
        this.invariants = cluster.invariantsFor(number);
        this.byzantine = cluster.byzantine.contains(number);
        this.monitor = new ReplicaMonitor(number, invariants, cluster.tracer, cluster.byzantine);
        this.disk = new SimulatedDisk(cluster.time, cluster.random.split(), cluster.plan.sync, monitor.image());
        this.incarnation = new Incarnation(number, 0, name());
        incarnation.end();
    }

    private String name() {
        return "node-" + number;
    }

    Incarnation incarnation() {
        return incarnation;
    }

    boolean up() {
        return incarnation.alive();
    }

    /** For reports. */
    String role() {
        return up() ? monitor.role().name().toLowerCase(Locale.ROOT) : "down";
    }

    boolean follows() {
        return up() && (monitor.role() == Role.FOLLOWER || monitor.role() == Role.BACKUP);
    }

    /**
     * Whether the disk has recorded the end of the last recovery. A replica is recovered before its disk records it,
     * and slow disks take their time: a restart in between would need another recovery.
     */
    boolean recoveryIsDurable() {
        long recovered = monitor.recoveredAt();
        return recovered == ReplicaMonitor.NEVER || disk.markedSince(SimulatedCluster.GROUP, recovered);
    }

    /** Prepares the disk, as {@code init} does once for a cluster. */
    void format() {
        Incarnation formatting = new Incarnation(number, 0, name());
        try (OpenDisk open = disk.open(formatting)) {
            RecordLog.format(open, cluster.context, cluster.genesis, number);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        formatting.end();
    }

    /** Starts a new incarnation unless one is running. */
    void start() {
        if (incarnation.alive()) {
            return;
        }
        Incarnation next = new Incarnation(number, incarnation.number() + 1, name());
        incarnation = next;
        mayFail = byzantine || disk.faults().failNextSync;
        cluster.time.after(0, next, Activity.CONTROL, () -> boot(next));
    }

    private void boot(Incarnation next) {
        try {
            OpenDisk open = disk.open(next);
            ReplicaHost.start(cluster.byzantine.host(number, setup(next, open)));
            open.opened();
        } catch (IOException | StartRefused e) {
            if (mayFail) {
                cluster.restartLater(this, 100_000_000, 2_000_000_000);
            } else if (!disk.isCorrupt() && !disk.faults().full && !refusesUpgrade(e)) {
                cluster.invariants.checks.violated("node-starts", name() + " refuses to start: " + e.getMessage());
            }
            if (cluster.tracer.on()) {
                cluster.tracer.line(number, "refused", String.valueOf(e.getMessage()));
            }
            next.end();
            monitor.ended();
        }
    }

    private boolean refusesUpgrade(Exception e) {
        return cluster.upgrading()
                && e instanceof StartRefused refused
                && refused.code() == ErrorCode.WRONG_CONFIGURATION;
    }

    private HostSetup setup(Incarnation next, OpenDisk open) {
        ObservedMachine machine = new ObservedMachine(
                cluster.plan.workload.machine(), cluster.newServices(), cluster.newBuild(), monitor);
        return new HostSetup(
                number,
                cluster.context.cluster(),
                cluster.genesis,
                true,
                cluster.settings,
                cluster.nodeLimits(),
                monitor.observe(cluster.plan.protocol),
                List.of(new HostSetup.HostedGroup(SimulatedCluster.GROUP, "main", machine)),
                open,
                cluster.network.transport(number, next),
                new SimulatedRuntime(cluster.time, next, clock, cluster.random.split()),
                cluster.plan.signatures.signer(number),
                byzantine ? cluster.plan.signatures.verifier() : new CountingVerifier(),
                new Facts(next));
    }

    /** One message must not cost more signature checks than the longest correct one, or it keeps others waiting. */
    private final class CountingVerifier implements Verifier {
        private final Verifier verifier = cluster.plan.signatures.verifier();
        private long event;
        private int checks;

        @Override
        public boolean verify(Bytes publicKey, Bytes message, Bytes signature) {
            if (cluster.genesis.clientKeys().contains(publicKey)) {
                return verifier.verify(publicKey, message, signature); // the limit of a batch bounds these
            }
            checks = cluster.time.events() == event ? checks + 1 : 1;
            event = cluster.time.events();
            if (checks == MAX_CHECKS) {
                cluster.invariants.checks.violated(
                        "few-signatures-per-message", name() + " checks " + checks + " signatures at once");
            }
            return verifier.verify(publicKey, message, signature);
        }
    }

    /** The simulator is about to cause a failure that this incarnation will report. */
    void expectFailure() {
        mayFail = true;
    }

    /** SIGKILL. */
    void crash() {
        if (incarnation.alive()) {
            end("crash");
            disk.processDied();
            cluster.network.processDied(number);
        }
    }

    /** The machine loses its power, whether or not a process runs on it. */
    void cutPower() {
        end("powercut");
        disk.powerCut();
        cluster.network.powerLost(number);
    }

    private void end(String how) {
        if (cluster.tracer.on()) {
            cluster.tracer.line(number, how, "role=" + role() + " term=" + monitor.term());
        }
        incarnation.end();
        monitor.ended();
    }

    private final class Facts implements HostSetup.NodeFacts {
        private final Incarnation of;

        Facts(Incarnation of) {
            this.of = of;
        }

        @Override
        public double cpuSeconds() {
            return 0;
        }

        @Override
        public boolean tls() {
            return true;
        }

        @Override
        public boolean sync() {
            return cluster.plan.sync;
        }

        @Override
        public void refused(int member, String why) {
            if (!byzantine) {
                cluster.byzantine.count(member, Counts.REFUSED);
            }
        }

        @Override
        public void failed(String reason) {
            if (!of.alive()) {
                return;
            }
            if (!mayFail) {
                cluster.invariants.checks.violated("node-stays-up", name() + " stopped itself: " + reason);
            }
            // The program exits at once; an operator or a supervisor restarts it.
            cluster.time.after(0, of, Activity.CONTROL, SimulatedNode.this::crash);
            cluster.restartLater(SimulatedNode.this, 100_000_000, 2_000_000_000);
        }
    }
}
