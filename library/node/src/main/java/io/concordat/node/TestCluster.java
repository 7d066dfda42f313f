package io.concordat.node;

import io.concordat.api.Codec;
import io.concordat.api.Condition;
import io.concordat.api.DateTimers;
import io.concordat.api.Group;
import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedGroup;
import io.concordat.batch.internal.BatchDate;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.ClientNames;
import io.concordat.change.internal.RemovedGroup;
import io.concordat.client.ClientException;
import io.concordat.client.ClusterChanges;
import io.concordat.client.MemberAddress;
import io.concordat.client.UpgradeOption;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.config.Settings;
import io.concordat.config.internal.FaultModel;
import io.concordat.config.internal.HostSettings;
import io.concordat.engine.internal.snapshot.DamagedStateException;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.machine.internal.MachineOfType;
import io.concordat.machine.internal.MachineVersions;
import io.concordat.memory.internal.Consequences;
import io.concordat.memory.internal.KeyShare;
import io.concordat.memory.internal.LimitLog;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.LocalCluster;
import io.concordat.node.internal.local.GroupDiagnosis;
import io.concordat.node.internal.local.LocalClients;
import io.concordat.node.internal.local.LocalSetup;
import io.concordat.node.internal.local.TestMember;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.remote.internal.Protocols;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.runtime.internal.ThreadRuntime;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * A whole cluster inside a unit test: real replicas, in memory, without ports. Only the stores of {@link
 * io.concordat.Concordat#onDisk} are files, in a temporary directory that {@link #close} deletes.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.pbft(4).host("ledger", Ledger::new).start()) {
 *     cluster.group("ledger", Ledger.CODEC).call(new Ledger.Add("alice", 5)).get();
 *     cluster.stop(cluster.leader("ledger"));
 * }
 * }</pre>
 *
 * <p>The cluster compares what its members write. If they differ, {@link #close} fails and names the first key. A call
 * that fails in the state machine names the exception.
 *
 * <p>It can change while it runs: {@link #deploy} and {@link #upgrade} test a new version of a machine. A change
 * returns when all running members have made it. A refusal is a {@link ClientException} with the reason.
 *
 * <p>Thread-safe. For crashes, lost messages and many seeds use the simulator, {@code concordat-simulation}.
 */
public final class TestCluster implements AutoCloseable {
    private static final Logger LOG = Logs.of(TestCluster.class);
    /** Enough for two million timers. Timers that keep setting themselves would never end. */
    private static final int MOST_TIMER_ROUNDS = 1_000;

    private static final Duration ELECTION = Duration.ofSeconds(20);
    private static final Duration CATCH_UP = Duration.ofSeconds(5);

    private static final Duration CHANGE = Duration.ofSeconds(60);

    private final LocalSetup setup;
    private final SortedMap<Integer, TestMember> members = new TreeMap<>();
    /** What an added member hosts, by its number. */
    private final SortedMap<String, IntFunction<Supplier<StateMachine>>> program;

    private final Set<String> types = new TreeSet<>();
    private final SortedMap<Integer, Node> running = new TreeMap<>();
    /** By the numbers of the groups, because a name may be used again. */
    private final SortedMap<Integer, GroupDiagnosis> diagnoses = new ConcurrentSkipListMap<>();

    private final ThreadRuntime runtime = new ThreadRuntime("concordat-test-client");
    private final NodeShutdown shutdown = new NodeShutdown(runtime);
    private final ExecutorService callbacks = Executors.newCachedThreadPool(ClusterConnection::callbackThread);
    private final LocalClients clients;
    private final Set<String> enrolledCallers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean comparesAtClose = new AtomicBoolean();
    /** The rest of what {@link #advanceTime} may add. Cluster time counts nanoseconds in a long. */
    private Duration skippable = Duration.ofDays(36_525);

    /** How far the machines' date is ahead of the real one. Written under the lock of this. */
    private volatile Duration dateAhead = Duration.ZERO;

    private boolean closed;

    private TestCluster(LocalSetup setup, SortedMap<String, IntFunction<Supplier<StateMachine>>> program) {
        this.setup = setup;
        this.program = new TreeMap<>(program);
        this.clients = new LocalClients(setup, setup.first().history(), runtime, callbacks);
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
        private final int members;
        private final SortedMap<String, IntFunction<Supplier<StateMachine>>> machines = new TreeMap<>();
        private final SortedMap<String, String> settings = new TreeMap<>();
        private final SortedMap<String, Supplier<StateMachine>> types = new TreeMap<>();
        private List<String> services = List.of();
        private boolean statesMayDiffer;

        private Builder(String protocol, int members) {
            if (members < 1 || members > 63) {
                throw new IllegalArgumentException("a cluster has 1 to 63 members, not " + members);
            }
            settings.put("protocol", protocol);
            this.members = members;
        }

        /**
         * Mounts a state machine as the group {@code name}; every member gets machines of its own. Further versions
         * come with {@link TestCluster#deploy}.
         */
        public Builder host(String name, Supplier<StateMachine> machine) {
            return hostPerMember(name, member -> machine);
        }

        /**
         * As {@link #host}, for a machine that opens its own {@link io.concordat.api.DurableStore}; {@link
         * io.concordat.Concordat#onDisk} needs only {@code host}. {@code members} is called once with the number of
         * each member, also of added ones. It opens that member's store, which the test closes after the cluster, and
         * returns the supplier of the machines that use it.
         */
        public Builder hostPerMember(String name, IntFunction<Supplier<StateMachine>> members) {
            replace(name);
            machines.put(name, members);
            return this;
        }

        /**
         * Hosts a type, as {@link io.concordat.NodeBuilder#hostType} does, for {@link TestCluster#createGroups}. A
         * cluster with nothing else gets a group {@code main} with counters.
         */
        public Builder hostType(String type, Function<String, StateMachine> ofGroup) {
            types.merge(type, new MachineOfType(type, ofGroup), MachineVersions::append);
            return this;
        }

        /** Mounts services as the group {@code main}: {@code services("counter", "lock", "limiter")}. */
        public Builder services(String... names) {
            replace("main");
            services = List.copyOf(new TreeSet<>(List.of(names)));
            return this;
        }

        private void replace(String group) {
            boolean hadServices = group.equals("main") && !services.isEmpty();
            if (machines.remove(group) != null || hadServices) {
                LOG.warn(
                        "The group {} is defined twice, and only the last call counts. Name all services in one call,"
                                + " and add versions of a machine with deploy.",
                        group);
            }
            if (hadServices) {
                services = List.of();
            }
        }

        /**
         * A setting by its name in {@code concordat config docs}. {@code protocol} replaces the builder's protocol, and
         * {@code services} adds to those of {@link #services}. A setting without an effect logs a warning at the start.
         */
        public Builder set(String key, String value) {
            try {
                ConfigKeys.named(key).check(value);
                if (key.equals("protocol")) {
                    Protocols.named(ClusterFile.protocolName(value));
                }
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
            settings.keySet().forEach(this::warnIfUnused);
            Set<String> mounted = new TreeSet<>(services);
            if (!machines.containsKey("main")) {
                mounted.addAll(listed("services"));
            }
            if (machines.isEmpty() && mounted.isEmpty() && types.isEmpty()) {
                throw new IllegalStateException("nothing to replicate: mount a state machine with host(name, machine)");
            }
            List<GroupEntry> groups = new ArrayList<>();
            if (!mounted.isEmpty() || machines.isEmpty()) {
                groups.add(new GroupEntry(0, "main", mounted.isEmpty() ? List.of("counter") : List.copyOf(mounted)));
            }
            machines.keySet().forEach(name -> groups.add(new GroupEntry(groups.size(), name, List.of())));
            LocalCluster cluster = LocalCluster.create(members, groups);
            SortedMap<String, IntFunction<Supplier<StateMachine>>> program = new TreeMap<>(machines);
            types.forEach((type, versions) -> program.merge(type, member -> versions, (group, same) -> {
                throw new IllegalStateException("'" + type + "' is hosted as a group and as a type");
            }));
            String protocol = ClusterFile.protocolName(ConfigKeys.text(Settings.of(settings), "protocol"));
            Settings withShare = Settings.of(KeyShare.following(settings, Settings.NONE));
            TestCluster started =
                    new TestCluster(LocalSetup.of(cluster, protocol, MemoryPlan.ofTestCluster(withShare)), program);
            started.types.addAll(types.keySet());
            try {
                cluster.members().forEach(member -> started.startNew(member, cluster.key(member)));
                started.clients.connect();
                LimitLog.write(Consequences.between(Settings.of(settings), withShare, List.of()));
            } catch (RuntimeException | Error e) {
                started.close();
                throw e;
            }
            started.comparesAtClose.set(!statesMayDiffer);
            return started;
        }

        private List<String> listed(String key) {
            return Arrays.stream(settings.getOrDefault(key, "").split(","))
                    .map(String::strip)
                    .filter(name -> !name.isEmpty())
                    .toList();
        }

        private void warnIfUnused(String key) {
            if (HostSettings.includes(key)) {
                LOG.warn("{} has no effect: a TestCluster always signs, and has no ports, files or processes.", key);
            } else if (key.equals("services") && machines.containsKey("main")) {
                LOG.warn("services has no effect, because a machine is hosted as the group main.");
            } else if (key.equals("groups") && !machines.keySet().containsAll(listed(key))) {
                LOG.warn("groups has no effect in a new TestCluster. Call host(name, machine) for each group.");
            }
        }
    }

    /** A running member. */
    public synchronized Node node(int member) {
        Node node = running.get(member);
        if (node == null) {
            throw new IllegalArgumentException(
                    "member " + member + " is not running; the running members are " + running.keySet());
        }
        return node;
    }

    /**
     * The group through a client of the cluster's own. It stays usable whichever member stops. The first running
     * member answers its stale reads.
     */
    public Group group(String name) {
        return explaining(name, clients.group(name));
    }

    /**
     * As {@link #group(String)}, through a key that is enrolled as {@code caller}. The machine gets that name from
     * {@link io.concordat.api.Command#clientName()}. A caller has the same key in all groups, which is unrestricted
     * until a {@link #change} restricts or revokes it; stale reads ignore that. The first use of a name changes the
     * cluster, and so waits for a quorum.
     *
     * @throws IllegalArgumentException if no client can have that name
     */
    public Group group(String name, String caller) {
        ClientNames.ofCallers(caller);
        clients.group(name); // a wrong name must not change the cluster
        if (!enrolledCallers.contains(caller)) {
            Ed25519Key key = clients.keyOf(caller);
            inForce(clients.changes()
                    .addUnrestrictedClient(new EnrolledClient(caller, key.publicKey(), false), CHANGE));
            enrolledCallers.add(caller);
        }
        return explaining(name, clients.group(name, caller));
    }

    private Group explaining(String name, ClientGroup client) {
        int number = client.client().group();
        return client.mappingOutcomes(diagnosed(number, name)::explain).withMember(firstRunning(name, number));
    }

    private ClientGroup.OwnMember firstRunning(String group, int number) {
        return (query, position, timeoutNanos) -> {
            if (clients.hasRemoved(number)) {
                return CompletableFuture.completedFuture(RemovedGroup.refusal(group));
            }
            List<Node> nodes = hosting(runningNodes(), number);
            return nodes.isEmpty()
                    ? CompletableFuture.completedFuture(
                            new Outcome.Refused(ErrorCode.NOT_READY.name(), "no member is running"))
                    : nodes.get(0)
                            .group(group)
                            .within(Duration.ofNanos(timeoutNanos))
                            .queryStale(query, position);
        };
    }

    public <Q, R> TypedGroup<Q, R> group(String name, Codec.Pair<Q, R> codec) {
        diagnosis(name).decodeWith(codec);
        return new TypedGroup<>(group(name), codec);
    }

    /** As {@link #group(String, String)}, with typed requests and replies. */
    public <Q, R> TypedGroup<Q, R> group(String name, Codec.Pair<Q, R> codec, String caller) {
        diagnosis(name).decodeWith(codec);
        return new TypedGroup<>(group(name, caller), codec);
    }

    /** What the group's state machines have thrown, in timers too: once for each member, the newest 1,000. */
    public List<Throwable> exceptions(String group) {
        return diagnosis(group).exceptions();
    }

    /**
     * Checks that the versions of the group's machine that have run here can follow their earlier releases. It covers
     * the typed maps that {@code open} creates, and the codec that was passed to {@code group(name, codec)}.
     *
     * @param formats a text file that belongs under version control. It gets the formats of each new version
     * @throws AssertionError if a version's records or keys differ from the file, or a version does not read
     *     what the one before has stored
     */
    public void assertCompatibleRecords(String group, Path formats) throws IOException {
        diagnosis(group).assertCompatibleRecords(formats);
    }

    private GroupDiagnosis diagnosis(String group) {
        return diagnosed(clients.group(group).client().group(), group);
    }

    private GroupDiagnosis diagnosed(int number, String name) {
        // The number of a group whose trial has failed goes to the next one.
        return diagnoses.compute(
                number, (same, known) -> known != null && known.name().equals(name) ? known : newDiagnosis(name));
    }

    private GroupDiagnosis newDiagnosis(String name) {
        GroupDiagnosis diagnosis = new GroupDiagnosis(name);
        diagnosis.time.skip(0, dateAheadMillis());
        return diagnosis;
    }

    /**
     * Gives the running members up to 5 seconds to execute what one of them has executed, and compares them.
     *
     * @throws AssertionError with the first differing key and its values
     */
    public void assertEqualStates() {
        List<Node> all = runningNodes();
        int size = clients.history().roster().members().size();
        boolean majority = all.size() >= FaultModel.CRASH.quorum(size);
        long deadline = System.nanoTime() + CATCH_UP.toNanos();
        diagnoses.forEach((number, diagnosis) -> {
            String group = diagnosis.name();
            List<Node> members = clients.hasRemoved(number) ? List.of() : hosting(all, number);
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
        all.stream()
                .flatMap(node -> node.conditions().stream())
                .filter(condition -> condition.code().equals(Condition.STATES_DIFFER))
                .findFirst()
                .ifPresent(condition -> {
                    throw new AssertionError(condition.toString());
                });
        all.forEach(node -> ((HostedNode) node).metrics().forEach((group, status) -> {
            if (status.getStateDamaged()) {
                throw new AssertionError("In group " + group + " " + DamagedStateException.MESSAGE);
            }
            if (status.getDifferedAt() != 0) {
                throw new AssertionError("In group " + group + " the state of node " + node.id()
                        + " has differed from that of a quorum at index " + status.getDifferedAt()
                        + ", and was repaired");
            }
        }));
    }

    private static boolean catchesUp(GroupStatus status, long index) {
        return status.appliedIndex() < index
                && !status.role().equals("failed")
                && !status.role().equals("closed");
    }

    /** A member that was stopped while a group was added learns of it later. */
    private static List<Node> hosting(List<Node> nodes, int group) {
        return nodes.stream()
                .filter(node -> ((HostedNode) node).host.groups().containsKey(group))
                .toList();
    }

    private synchronized List<Node> runningNodes() {
        return List.copyOf(running.values());
    }

    /** The member that leads; waits for an election of up to 20 seconds. */
    public int leader(String group) throws InterruptedException {
        clients.group(group); // names the groups if there is no such group
        long deadline = System.nanoTime() + ELECTION.toNanos();
        while (System.nanoTime() - deadline < 0) {
            synchronized (this) {
                for (Node node :
                        hosting(runningNodes(), clients.group(group).client().group())) {
                    int leader = node.status(group).leader();
                    if (running.containsKey(leader)) {
                        return leader;
                    }
                }
            }
            Thread.sleep(5);
        }
        throw new IllegalStateException("no leader was elected within " + ELECTION.toSeconds()
                + " s; the running members are " + running.keySet());
    }

    /**
     * Moves the cluster time and the date of all groups forward at once, so that the test of a timeout need not wait
     * for it. Returns when each group has run the timers that became due, and has filled its indexes.
     * The timers all see the new time, as after a long pause.
     *
     * <p>Sessions stay open, as if their clients had renewed them meanwhile. Election timers and the timeouts of calls
     * keep their real time.
     *
     * @throws IllegalArgumentException if {@code time} is negative, or all calls together exceed 100 years
     * @throws ClientException if a group has no quorum. The time has moved nevertheless, and the timers run later
     */
    public void advanceTime(Duration time) {
        List<String> groups = clients.groupNames();
        synchronized (this) {
            if (time.isNegative() || time.compareTo(skippable) > 0) {
                throw new IllegalArgumentException(
                        "cluster time can advance by 0 to " + skippable.toDays() + " days, not by " + time);
            }
            skip(groups, time, dateAhead.plus(time));
        }
        // Timers run at the start of a batch. Opening a session is a batch that needs no command of the machine.
        List<String> waiting = groups;
        for (int round = 0; round < MOST_TIMER_ROUNDS && !waiting.isEmpty(); round++) {
            waiting.stream()
                    .map(group -> clients.group(group).client().openSession(ELECTION, ELECTION))
                    .toList()
                    .forEach(session -> await(await(session).close(ELECTION)));
            waiting = withDueTimers(waiting);
        }
    }

    private synchronized List<String> withDueTimers(List<String> groups) {
        return groups.stream()
                .filter(group -> diagnosis(group).time.hasDueTimers())
                .toList();
    }

    /** The {@linkplain io.concordat.api.Command#date() date} that a command would get now. At first it is today's. */
    public Instant date() {
        return Instant.ofEpochMilli(System.currentTimeMillis() + dateAheadMillis());
    }

    /**
     * Sets the date of all groups, which then runs on in real time. Cluster time stands still, so a later date is like
     * the end of an outage, and an earlier one like a clock that is set back.
     *
     * <p>As in production, {@link DateTimers} notice the jump within five seconds of cluster time, and commands can
     * come before them. To run them now, call {@code advanceTime(Duration.ofSeconds(5))}.
     *
     * @throws IllegalArgumentException unless the date is after the beginning of 1970 and before the year 10000
     */
    public void setDate(Instant date) {
        List<String> groups = clients.groupNames();
        synchronized (this) {
            skip(groups, Duration.ZERO, Duration.between(Instant.ofEpochMilli(System.currentTimeMillis()), date));
        }
    }

    /** As {@link #setDate}: so much time passes in the calendar, and none in cluster time, as in an outage. */
    public void advanceDate(Duration time) {
        List<String> groups = clients.groupNames();
        synchronized (this) {
            skip(groups, Duration.ZERO, dateAhead.plus(time));
        }
    }

    private void skip(List<String> groups, Duration clusterTime, Duration ahead) {
        Duration since1970 = ahead.plusMillis(System.currentTimeMillis());
        if (since1970.abs().toSeconds() > Long.MAX_VALUE / 2_000 || !BatchDate.isDate(since1970.toMillis())) {
            throw new IllegalArgumentException("the date must be after 1970-01-01T00:00Z and before the year 10000");
        }
        skippable = skippable.minus(clusterTime);
        dateAhead = ahead;
        groups.forEach(group -> diagnosis(group).time.skip(clusterTime.toNanos(), dateAheadMillis()));
    }

    /** Rounded up, so that a date that was set has been reached. */
    private long dateAheadMillis() {
        return dateAhead.plusNanos(999_999).toMillis();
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
        TestMember stored = member(member);
        if (running.containsKey(member)) {
            throw new IllegalArgumentException("member " + member + " runs already");
        }
        running.put(member, stored.start(setup));
    }

    private TestMember member(int member) {
        TestMember found = members.get(member);
        if (found == null) {
            throw new IllegalArgumentException("no member " + member + "; there are " + members.keySet());
        }
        return found;
    }

    private synchronized void startNew(int member, Ed25519Key key) {
        TestMember added = new TestMember(member, key, clients.history(), group -> diagnosed(group.id(), group.name()));
        program.forEach((group, machines) -> added.program.put(group, machines.apply(member)));
        members.put(member, added);
        start(member);
    }

    /** The numbers of all members, also of stopped ones. */
    public synchronized List<Integer> members() {
        return List.copyOf(members.keySet());
    }

    /** The members, groups, versions and settings of the newest epoch. In epoch 0 it asks the members. */
    public Configuration configuration() {
        Configuration newest = clients.history().configuration();
        return newest == null ? await(clients.changes().configuration(CHANGE)) : newest;
    }

    /**
     * Restarts one member, or starts it, with these versions of the machine of {@code group}, oldest first. A new
     * release of your program does the same. The group need not exist yet, and the name may be that of a hosted type.
     * Nothing is activated before {@link #upgrade} or {@link #addGroup}.
     *
     * @throws IllegalStateException if the member lacks a version that it needs; it stays stopped
     */
    public synchronized void deploy(int member, String group, List<Supplier<StateMachine>> versions) {
        member(member).program.put(group, hosted(group, versions));
        if (running.containsKey(member)) {
            stop(member);
        }
        start(member);
    }

    private MachineVersions hosted(String name, List<Supplier<StateMachine>> versions) {
        return new MachineVersions(
                types.contains(name)
                        ? versions.stream()
                                .<Supplier<StateMachine>>map(version -> new MachineOfType(name, group -> version.get()))
                                .toList()
                        : versions);
    }

    /** Deploys to one member after the other, each time until it is ready again. Added members get the same. */
    public void deploy(String group, List<Supplier<StateMachine>> versions) {
        List<Integer> restarted;
        synchronized (this) {
            program.put(group, member -> hosted(group, versions));
            members.values().forEach(member -> member.program.put(group, hosted(group, versions)));
            restarted = List.copyOf(running.keySet());
        }
        for (int member : restarted) {
            deploy(member, group, versions);
            Node node = node(member);
            await("member " + member + " is ready", node::ready);
        }
    }

    /** Activates the newest versions that all voters have, as {@code concordat upgrade --no-strict} does. */
    public Configuration upgrade() {
        return inForce(clients.changes().upgrade(CHANGE, UpgradeOption.PARTIAL));
    }

    /** Adds a group whose machine was {@linkplain #deploy deployed} to all members. */
    public Configuration addGroup(String name) {
        return inForce(clients.changes().addGroups(List.of(name), CHANGE));
    }

    /** Creates groups of a type that all members {@linkplain Builder#hostType host}, in one change. */
    public Configuration createGroups(String type, List<String> names) {
        return inForce(clients.changes().createGroups(type, names, CHANGE));
    }

    /** Removes groups with their data, in one change. */
    public Configuration removeGroups(List<String> names) {
        Configuration next = inForce(clients.changes().removeGroups(names, CHANGE));
        // A difference must still fail the test at its end.
        diagnoses
                .entrySet()
                .removeIf(each ->
                        next.hasRemoved(each.getKey()) && each.getValue().difference() == null);
        return next;
    }

    /** Adds a member with an empty disk, and makes it a voter when it has caught up. Returns its number. */
    public int addMember() {
        int learner = addLearner();
        inForce(clients.changes().promote(learner, CHANGE));
        return learner;
    }

    /** Adds a member with an empty disk that does not vote, such as a read replica. Returns its number at once. */
    public int addLearner() {
        Ed25519Key key = Ed25519Key.generate(new SecureRandom());
        ClusterMember learner =
                await(clients.changes().addLearner(key.publicKey(), new MemberAddress("", 0, 0), "", CHANGE));
        startNew(learner.node(), key);
        return learner.node();
    }

    /** Removes a member, running or stopped, and discards what it has stored. */
    public void removeMember(int member) {
        Configuration without = await(clients.changes().remove(member, CHANGE));
        synchronized (this) {
            if (running.containsKey(member)) {
                stop(member);
            }
            Optional.ofNullable(members.remove(member)).ifPresent(TestMember::discard);
        }
        awaitEntered(without);
    }

    /**
     * Changes an agreed setting, as {@code concordat config set} does. {@code protocol} switches between {@code raft}
     * and {@code pbft}, and {@code services} adds to those of the group {@code main}.
     */
    public Configuration set(String key, String value) {
        try {
            ConfigKeys.check(new TreeMap<>(Map.of(key, value)), ConfigKey.Scope.CLUSTER, "a change of the cluster");
        } catch (ConfigRefused e) {
            throw e.asIllegalArgument();
        }
        ClusterChanges changes = clients.changes();
        List<String> names = List.of(value.strip().split("\\s*,\\s*"));
        return switch (key) {
            case "protocol" -> inForce(changes.setProtocol(value, CHANGE));
            case "services" -> inForce(changes.addServices("main", names, CHANGE));
            case "groups" -> inForce(changes.addGroups(names, CHANGE));
            default ->
                change(next -> next.withSettings(ConfigKeys.explicit(
                        ConfigRefused.planned(() -> MemoryPlan.changed(next.settings(), Map.of(key, value))))));
        };
    }

    /** Any other change. {@code edit} gets the present configuration, and may be called several times. */
    public Configuration change(UnaryOperator<Configuration> edit) {
        return inForce(clients.changes().change(edit, CHANGE));
    }

    private Configuration inForce(CompletableFuture<Configuration> change) {
        Configuration next = await(change);
        awaitEntered(next);
        return next;
    }

    private void awaitEntered(Configuration next) {
        await("all running members are in epoch " + next.epoch(), () -> runningNodes().stream()
                .filter(node -> next.roster().member(node.id()).isPresent())
                .allMatch(node -> ((HostedNode) node).host.failed()
                        || node.configuration().epoch() >= next.epoch()));
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private static void await(String what, BooleanSupplier holds) {
        long deadline = System.nanoTime() + CHANGE.toNanos();
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("gave up waiting until " + what);
            }
            LockSupport.parkNanos(2_000_000);
        }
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
        members.values().forEach(TestMember::discard);
    }
}
