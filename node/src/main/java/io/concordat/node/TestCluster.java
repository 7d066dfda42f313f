package io.concordat.node;

import io.concordat.api.Codec;
import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedGroup;
import io.concordat.config.Settings;
import io.concordat.engine.disk.InMemoryDisk;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.remote.Protocols;
import io.concordat.transport.InProcessNetwork;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A whole cluster inside a unit test: real replicas, in memory, without ports and files.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.pbft(4).host("ledger", Ledger::new).start()) {
 *     cluster.group("ledger", Ledger.CODEC).submit(new Transfer("alice", "bob", 100)).get();
 *     cluster.stop(cluster.leader("ledger"));
 * }
 * }</pre>
 *
 * <p>Thread-safe. For crashes, lost messages and many seeds use the simulator, {@code concordat-simulation}.
 */
public final class TestCluster implements AutoCloseable {
    private static final Duration ELECTION = Duration.ofSeconds(20);

    private final LocalCluster cluster;
    private final LocalMember.Options options;
    private final InProcessNetwork network;
    private final SortedMap<Integer, InMemoryDisk> disks = new TreeMap<>();
    private final SortedMap<Integer, Node> running = new TreeMap<>();

    private TestCluster(LocalCluster cluster, LocalMember.Options options) {
        this.cluster = cluster;
        this.options = options;
        this.network = options.network();
    }

    /** Crash faults: 2f+1 {@code members} tolerate f faulty ones. */
    public static Builder raft(int members) {
        return new Builder("raft", members);
    }

    /** Byzantine faults: 3f+1 {@code members} tolerate f faulty ones. */
    public static Builder pbft(int members) {
        return new Builder("pbft", members);
    }

    /** Describes a cluster, then starts it. */
    public static final class Builder {
        private final String protocol;
        private final int members;
        private final SortedMap<String, Supplier<StateMachine>> machines = new TreeMap<>();
        private final SortedMap<String, String> settings = new TreeMap<>();

        private Builder(String protocol, int members) {
            if (members < 1 || members > 63) {
                throw new IllegalArgumentException("a cluster has 1 to 63 members, not " + members);
            }
            this.protocol = protocol;
            this.members = members;
        }

        /** Mounts a state machine as the group {@code name}; every member gets machines of its own. */
        public Builder host(String name, Supplier<StateMachine> machine) {
            machines.put(name, machine);
            return this;
        }

        /** Mounts services as the group {@code main}: {@code services("counter", "lock", "limiter")}. */
        public Builder services(String... names) {
            return host("main", () -> StateMachines.services(List.of(names), Settings.of(settings)));
        }

        /** A setting by its name in {@code concordat config docs}. */
        public Builder set(String key, String value) {
            try {
                ConfigKeys.named(key).check(value);
            } catch (ConfigRefused e) {
                throw e.asIllegalArgument();
            }
            settings.put(key, value);
            return this;
        }

        /** Starts all members. Returns at once: calls wait for the first leader. */
        public TestCluster start() {
            if (machines.isEmpty()) {
                throw new IllegalStateException("nothing to replicate: mount a state machine with host(name, machine)");
            }
            Settings known = Settings.of(settings);
            TestCluster started = new TestCluster(
                    LocalCluster.create(members, List.copyOf(machines.keySet())),
                    new LocalMember.Options(
                            Protocols.named(protocol), machines, known, ConfigKeys.limits(known), reason -> {
                                throw new IllegalStateException("a member has stopped: " + reason);
                            }));
            started.cluster.members().forEach(started::start);
            return started;
        }
    }

    /** A running member. */
    public synchronized Node node(int member) {
        Node node = running.get(member);
        if (node == null) {
            throw new IllegalArgumentException("member " + member + " does not run; running are " + running.keySet());
        }
        return node;
    }

    /** The group as the first running member sees it; its calls reach the leader wherever it is. */
    public synchronized Group group(String name) {
        return node(running.firstKey()).group(name);
    }

    public <Q, R> TypedGroup<Q, R> group(String name, Codec.Pair<Q, R> codec) {
        return new TypedGroup<>(group(name), codec);
    }

    /** The member that leads; waits for an election of up to 20 seconds. */
    public int leader(String group) throws InterruptedException {
        long deadline = System.nanoTime() + ELECTION.toNanos();
        while (System.nanoTime() - deadline < 0) {
            synchronized (this) {
                for (Node node : running.values()) {
                    int leader = node.status(group).leader();
                    if (running.containsKey(leader)) {
                        return leader;
                    }
                }
            }
            Thread.sleep(5);
        }
        throw new IllegalStateException("no leader within " + ELECTION + "; running are " + running.keySet());
    }

    /** Stops a member; what it has stored stays. */
    public synchronized void stop(int member) {
        node(member).close();
        running.remove(member);
    }

    /** Starts a stopped member with what it had stored. */
    public synchronized void start(int member) {
        if (running.containsKey(member)) {
            throw new IllegalArgumentException("member " + member + " runs already");
        }
        try {
            InMemoryDisk disk = disks.get(member);
            if (disk == null) {
                disk = new InMemoryDisk();
                cluster.format(disk, member);
            } else {
                disk = disk.reopen();
            }
            disks.put(member, disk);
            running.put(member, LocalMember.start(cluster, member, network, disk, options));
        } catch (StartRefused | io.concordat.engine.disk.StorageException e) {
            throw new IllegalStateException("member " + member + " does not start: " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized void close() {
        running.values().forEach(Node::close);
        running.clear();
    }
}
