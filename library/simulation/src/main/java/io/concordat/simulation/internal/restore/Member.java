package io.concordat.simulation.internal.restore;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.crypto.Signer;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.error.StartRefused;
import io.concordat.runtime.HostRuntime;
import io.concordat.simulation.internal.disk.OpenDisk;
import io.concordat.simulation.internal.disk.SimulatedDisk;
import io.concordat.simulation.internal.network.SimulatedNetwork;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.transport.Transport;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One machine of a {@link Generation}: its disk, its file of epochs, and the production engine on them. */
final class Member {
    final int number;
    final Signer key;
    final ServiceCode code;
    /** What its file of epochs holds. */
    EpochHistory known;

    private final Surroundings world;
    private final SimulatedNetwork network;
    private final SimulatedDisk disk;
    private Incarnation process;

    /** A command that works on the disk of a stopped member. */
    interface DiskWork<T> {
        T on(Disk disk) throws IOException;
    }

    Member(Surroundings world, SimulatedNetwork network, ServiceCode code, Signer key, EpochHistory known) {
        this.number = code.self();
        this.key = key;
        this.code = code;
        this.known = known;
        this.world = world;
        this.network = network;
        this.disk = new SimulatedDisk(world.time, world.random.split(), true, new Unobserved());
        this.process = new Incarnation(number, 0, "member-" + number);
        process.end();
    }

    boolean up() {
        return process.alive();
    }

    <T> T stopped(DiskWork<T> work) {
        Incarnation command = new Incarnation(number, 0, "command");
        try (OpenDisk open = disk.open(command)) {
            return work.on(open);
        } catch (IOException e) {
            throw world.violated("restore-succeeds", "on the disk of node " + number + ": " + e.getMessage());
        } finally {
            command.end();
        }
    }

    void start() {
        if (up()) {
            return;
        }
        Incarnation next = new Incarnation(number, process.number() + 1, "member-" + number);
        process = next;
        world.time.after(0, next, Activity.CONTROL, () -> {
            try {
                OpenDisk open = disk.open(next);
                Host host = new Host(next, open);
                Configuration newest = known.configuration();
                ReplicaHost unused = ReplicaHost.start(host.setup(newest == null ? code.first() : newest), host);
                open.opened();
            } catch (IOException | StartRefused e) {
                world.checks.violated("node-starts", next + " refuses to start: " + e.getMessage());
            }
        });
    }

    void cutPower() {
        process.end();
        disk.powerCut();
        network.powerLost(number);
    }

    private final class Host implements EpochHost, HostSetup.NodeFacts {
        private final Incarnation of;
        private final Disk open;
        private final Transport transport;
        private final HostRuntime runtime;
        private final ChangeFeed firstFeed = new ChangeFeed(Long.MAX_VALUE);

        Host(Incarnation of, Disk open) {
            this.of = of;
            this.open = open;
            this.transport = network.transport(number, of);
            this.runtime = world.runtime(of);
        }

        @Override
        public Configuration first() {
            return code.first();
        }

        @Override
        public EpochHistory known() {
            return known;
        }

        @Override
        public HostSetup setup(Configuration configuration) {
            return new HostSetup(
                    number,
                    known.cluster(),
                    configuration.membership(),
                    true,
                    EpochStart.of(configuration),
                    code.limits(configuration.settings()),
                    ServiceCode.protocol(configuration),
                    configuration.groups().stream()
                            .map(group -> new HostedGroup(
                                    group.id(),
                                    group.name(),
                                    code.machines(group, configuration),
                                    group.id() == 0 ? firstFeed : null))
                            .toList(),
                    open,
                    transport,
                    runtime,
                    key,
                    world.verifier,
                    this);
        }

        @Override
        public @Nullable Signer signer(Bytes publicKey) {
            return key.publicKey().equals(publicKey) ? key : null;
        }

        @Override
        public Abilities abilities() {
            return new Abilities(Revisions.NEWEST, ServiceCode.CATALOG.versions(), new TreeMap<>());
        }

        @Override
        public Bytes newKey() throws IOException {
            throw new IOException("these members keep their keys");
        }

        @Override
        public void learned(EpochHistory history) {
            of.effect();
            known = history.epoch() > known.epoch() ? history : known;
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
            return true;
        }

        @Override
        public void failed(String reason) {
            if (of.alive()) {
                world.checks.violated("node-stays-up", of + " stopped itself: " + reason);
            }
        }
    }

    /** The main run of a seed checks the promises of the disks. */
    private static final class Unobserved implements SimulatedDisk.SyncObserver {
        @Override
        public void synced(List<Change> changes) {}

        @Override
        public void replaced(SortedMap<Bytes, Bytes> content) {}
    }
}
