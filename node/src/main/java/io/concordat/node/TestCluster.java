package io.concordat.node;

import io.concordat.api.Codec;
import io.concordat.api.Condition;
import io.concordat.api.Group;
import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedGroup;
import io.concordat.config.Settings;
import io.concordat.engine.disk.InMemoryDisk;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.remote.ClusterConnection;
import io.concordat.remote.Protocols;
import io.concordat.runtime.ThreadRuntime;
import io.concordat.transport.InProcessNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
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
 * <p>The cluster compares what its members write. If they differ, {@link #close} fails and names the first key. A call
 * that fails in the state machine names the exception.
 *
 * <p>Thread-safe. For crashes, lost messages and many seeds use the simulator, {@code concordat-simulation}.
 */
public final class TestCluster implements AutoCloseable {
    private static final Duration ELECTION = Duration.ofSeconds(20);
    private static final Duration CATCH_UP = Duration.ofSeconds(5);

    private final LocalCluster cluster;
    private final LocalMember.Options options;
    private final InProcessNetwork network;
    private final SortedMap<Integer, InMemoryDisk> disks = new TreeMap<>();
    private final SortedMap<Integer, Node> running = new TreeMap<>();
    private final SortedMap<String, GroupDiagnosis> diagnoses = new TreeMap<>();
    private final ThreadRuntime runtime = new ThreadRuntime("concordat-test-client");
    private final NodeShutdown shutdown = new NodeShutdown(runtime);
    private final ExecutorService callbacks = Executors.newCachedThreadPool(ClusterConnection::callbackThread);
    private final LocalClients clients = new LocalClients(runtime, callbacks);
    private final AtomicBoolean comparesAtClose = new AtomicBoolean();
    private boolean closed;

    private TestCluster(LocalCluster cluster, LocalMember.Options options) {
        this.cluster = cluster;
        this.options = options;
        this.network = options.network();
        cluster.groups().forEach(group -> diagnoses.put(group, new GroupDiagnosis()));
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
        private boolean statesMayDiffer;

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

        /** For a test that makes members differ on purpose: {@link TestCluster#close} then does not fail. */
        public Builder allowDifferingStates() {
            statesMayDiffer = true;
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
            try {
                started.cluster.members().forEach(started::start);
                started.clients.connect(started.cluster, started.network, started.options);
            } catch (RuntimeException | Error e) {
                started.close();
                throw e;
            }
            started.comparesAtClose.set(!statesMayDiffer);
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

    /** The group through a client of the cluster's own. It stays usable whichever member stops. */
    public Group group(String name) {
        return clients.group(name).mappingOutcomes(diagnosis(name)::explain);
    }

    public <Q, R> TypedGroup<Q, R> group(String name, Codec.Pair<Q, R> codec) {
        return new TypedGroup<>(group(name), codec);
    }

    /** What the group's state machines have thrown, in timers too: once for each member, the newest 1,000. */
    public List<Throwable> exceptions(String group) {
        return diagnosis(group).exceptions();
    }

    private GroupDiagnosis diagnosis(String group) {
        return Objects.requireNonNull(diagnoses.get(clients.group(group).name()));
    }

    /**
     * Gives the running members up to 5 seconds to execute what one of them has executed, and compares them.
     *
     * @throws AssertionError with the first differing key and its values
     */
    public void assertEqualStates() {
        List<Node> members = members();
        boolean majority = members.size() > cluster.members().size() / 2;
        long deadline = System.nanoTime() + CATCH_UP.toNanos();
        diagnoses.forEach((group, diagnosis) -> {
            long executed = members.stream()
                    .mapToLong(node -> node.status(group).appliedIndex())
                    .reduce(diagnosis.newestCommandIndex(), Math::max);
            while (majority
                    && diagnosis.difference() == null
                    && members.stream().anyMatch(node -> catchesUp(node.status(group), executed))
                    && System.nanoTime() - deadline < 0
                    && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(2_000_000);
            }
            if (diagnosis.difference() != null) {
                throw new AssertionError("The members of group " + group + " differ. " + diagnosis.difference());
            }
        });
        // Replies and structures outside the keyed state show only in the members' own comparison.
        members.stream()
                .flatMap(node -> node.conditions().stream())
                .filter(condition -> condition.code().equals(Condition.STATES_DIFFER))
                .findFirst()
                .ifPresent(condition -> {
                    throw new AssertionError(condition.toString());
                });
    }

    private static boolean catchesUp(GroupStatus status, long index) {
        return status.appliedIndex() < index
                && !status.role().equals("failed")
                && !status.role().equals("closed");
    }

    private synchronized List<Node> members() {
        return List.copyOf(running.values());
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
        if (closed) {
            throw new IllegalStateException("the cluster is closed");
        }
        if (!cluster.members().contains(member)) {
            throw new IllegalArgumentException("no member " + member + "; there are " + cluster.members());
        }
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
            running.put(member, LocalMember.start(cluster, member, network, disk, watched(member)));
        } catch (StartRefused | io.concordat.engine.disk.StorageException e) {
            throw new IllegalStateException("member " + member + " does not start: " + e.getMessage(), e);
        }
    }

    private LocalMember.Options watched(int member) {
        SortedMap<String, Supplier<StateMachine>> machines = new TreeMap<>();
        diagnoses.forEach((group, diagnosis) -> machines.put(
                group,
                diagnosis.watch(
                        member, Objects.requireNonNull(options.machines().get(group)))));
        return new LocalMember.Options(
                options.protocol(), machines, options.settings(), options.limits(), options.failed());
    }

    /** Stops all members. Throws as {@link #assertEqualStates} does, unless the builder has allowed differences. */
    @Override
    public void close() {
        try {
            if (comparesAtClose.getAndSet(false)) {
                assertEqualStates();
            }
        } finally {
            shutdown.close(clients, runtime, callbacks::shutdown);
            stopAll();
        }
    }

    private synchronized void stopAll() {
        closed = true;
        running.values().forEach(Node::close);
        running.clear();
    }
}
