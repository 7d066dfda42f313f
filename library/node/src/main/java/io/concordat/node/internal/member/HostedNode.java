package io.concordat.node.internal.member;

import io.concordat.api.CallObserver;
import io.concordat.api.Changes;
import io.concordat.api.Condition;
import io.concordat.api.Group;
import io.concordat.api.GroupStatus;
import io.concordat.api.LeaderTask;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.Subscription;
import io.concordat.api.internal.FallbackObserver;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.MemberIdentity;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.crypto.Signer;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.node.internal.directory.NodeKeys;
import io.concordat.node.internal.meters.MeterBindings;
import io.concordat.text.internal.Logs;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A node in this process: its replicas, by the names of their groups. */
public abstract class HostedNode implements Node, MemberIdentity {
    public final HostSetup setup;
    public final ReplicaHost host;
    public final NodeUsage usage;
    public final MeterBindings meters;

    /** Close them first, while they can still use the node. */
    protected final LeaderJobs jobs;

    private final ConfigurationListeners listeners = new ConfigurationListeners(this::configuration);
    private final @Nullable Configuration fixed;
    private final NodeKeys keys;
    private final List<String> types;
    /** A name may be that of a removed group. */
    private final SortedMap<String, Integer> numbers = new ConcurrentSkipListMap<>();

    private final SortedMap<Integer, ClientGroup> views = new ConcurrentSkipListMap<>();
    private @Nullable CallObserver observer; // under views

    /**
     * Starts the replicas. After an exception, disk, transport and runtime still belong to the caller.
     *
     * @param changes false for a node that stays in the newest epoch of {@code epochs}
     */
    public HostedNode(NodeEpochs epochs, boolean changes) throws StartRefused {
        this.keys = epochs.parts.keys();
        this.types = epochs.parts.machines().hostedTypes();
        this.fixed = changes ? null : epochs.newest();
        this.setup = epochs.setup(epochs.newest());
        this.host = changes ? ReplicaHost.start(setup, epochs) : ReplicaHost.start(setup);
        this.usage = epochs.usage;
        this.meters = new MeterBindings(setup, host, usage, epochs.gauges());
        this.jobs = new LeaderJobs(host, this::configuration);
        epochs.checkChangesWith(jobs::checkChange);
    }

    /** Call it after an epoch was learned or entered. */
    protected void followEpoch() {
        jobs.followGroups();
        numbers.values().removeIf(this::isRemoved);
        views.keySet().removeIf(this::isRemoved);
        listeners.changed();
    }

    /** Why a node does not start; throws what is a defect and no reason. */
    public static StartRefused refused(Exception e) {
        if (e instanceof StartRefused known) {
            return known;
        } else if (e instanceof ConfigRefused config) {
            String expected = config.expected().isEmpty() ? "" : "; expected: " + config.expected();
            return new StartRefused(config.code(), config.getMessage() + expected, config);
        } else if (e instanceof MachineFailure machine) {
            return machine.refusal();
        } else if (e instanceof RuntimeException defect && !(e instanceof UncheckedIOException)) {
            throw defect;
        }
        ErrorCode code = e instanceof StorageException storage ? storage.code() : ErrorCode.STORAGE_FAILED;
        return new StartRefused(code, FileErrors.describe(e) + FileErrors.ownership(e), e);
    }

    /** Throws {@link IllegalArgumentException} with the names of all groups if there is no such group. */
    public final int number(String group) {
        Integer number = numbers.get(group);
        if (number == null || isRemoved(number)) {
            numbers.values().removeIf(this::isRemoved);
            host.groups().forEach((id, name) -> numbers.put(name, id));
            number = numbers.get(group);
        }
        if (number == null) {
            throw new IllegalArgumentException("no group '" + group + "'; there are " + numbers.keySet());
        }
        return number;
    }

    /** The task of a removed group must not reach a later group of its name. */
    private int numberForCaller(String group) {
        int number = number(group);
        if (jobs.callerLeadsNamesakeOf(group, number)) {
            throw new IllegalArgumentException("the group '" + group + "' of this task was removed");
        }
        return number;
    }

    /** Lets the node's {@code client} of a group read this member. */
    protected final Group withOwnMember(ClientGroup client) {
        if (jobs.callerLeadsNamesakeOf(client.name(), client.client().group())) {
            return new RemovedGroupView(client.name());
        }
        ClientGroup known = views.get(client.client().group());
        return known == null ? newView(client) : known;
    }

    private ClientGroup newView(ClientGroup client) {
        int number = client.client().group();
        ClientGroup view = client.withMember(new ClientGroup.OwnMember() {
            @Override
            public CompletableFuture<Outcome> queryStale(Bytes query, long position, long timeoutNanos) {
                return host.queryStale(number, query, position, timeoutNanos, ChangeFeed.LISTENERS);
            }

            @Override
            public int node() {
                return id();
            }

            @Override
            public boolean isUpToDateFollower() {
                return host.isUpToDateFollower(number);
            }
        });
        synchronized (views) {
            if (observer != null) {
                view.observeCalls(observer);
            }
            return views.computeIfAbsent(number, same -> view);
        }
    }

    @Override
    public void observeCalls(CallObserver next) {
        synchronized (views) {
            CallObserver chosen = FallbackObserver.choose(observer, Objects.requireNonNull(next, "observer"));
            observer = chosen;
            views.values().forEach(view -> view.observeCalls(chosen));
        }
    }

    private boolean isRemoved(int group) {
        Configuration newest = host.history().configuration();
        return newest != null && newest.hasRemoved(group);
    }

    @Override
    public int id() {
        return setup.self();
    }

    @Override
    public Configuration configuration() {
        return fixed == null ? host.configuration() : fixed;
    }

    @Override
    public final @Nullable Signer memberSigner() {
        return configuration()
                .roster()
                .member(id())
                .map(member -> keys.find(member.key()))
                .map(key -> new Signer.Ed25519Signer(key.seed()))
                .orElse(null);
    }

    @Override
    public final Bytes clientKey() {
        return keyOfClient();
    }

    /** The public key with which {@link #group} connects. */
    protected abstract Bytes keyOfClient();

    @Override
    public AutoCloseable onConfigurationChange(Consumer<Configuration> listener) {
        return listeners.add(Objects.requireNonNull(listener, "listener"));
    }

    @Override
    public GroupStatus status(String group) {
        return host.status(numberForCaller(group));
    }

    @Override
    public List<Condition> conditions() {
        return host.conditions();
    }

    @Override
    public AutoCloseable onStatusChange(String group, Consumer<GroupStatus> listener) {
        return host.onStatusChange(numberForCaller(group), listener);
    }

    @Override
    public AutoCloseable whileLeading(String group, LeaderTask task) {
        Objects.requireNonNull(task, "task");
        return jobs.ofGroup(numberForCaller(group), task);
    }

    @Override
    public AutoCloseable whileLeadingEach(String type, Function<String, LeaderTask> tasks) {
        return whileLeadingEach(type, tasks, false);
    }

    @Override
    public AutoCloseable whileLeadingEachResumable(String type, Function<String, LeaderTask> tasks) {
        return whileLeadingEach(type, tasks, true);
    }

    private AutoCloseable whileLeadingEach(String type, Function<String, LeaderTask> tasks, boolean resumable) {
        Objects.requireNonNull(tasks, "tasks");
        if (!types.contains(Objects.requireNonNull(type, "type"))) {
            throw new IllegalArgumentException("this node hosts no type '" + type + "'; it hosts " + types);
        }
        return jobs.ofType(type, tasks, resumable);
    }

    @Override
    public CompletableFuture<GroupStatus> transferLeadership(String group, int node) {
        if (node != 0 && configuration().roster().member(node).isEmpty()) {
            Logs.of(HostedNode.class).warn("group {}: the leader stays, because node {} is not a member", group, node);
        }
        return host.transferLeadership(numberForCaller(group), node);
    }

    @Override
    public Subscription listen(String group, long afterIndex, Changes.Listener listener) {
        return host.listen(numberForCaller(group), afterIndex, listener);
    }

    /** The metrics of the groups by their names, for any thread. */
    public final SortedMap<String, StatusReply> metrics() {
        SortedMap<String, StatusReply> metrics = new TreeMap<>();
        host.groups().forEach((number, name) -> metrics.put(name, host.metrics(number)));
        // The host leaves them out, because every gauge of every group reads its metrics.
        setup.facts()
                .certificates()
                .ifPresent(own -> metrics.replaceAll((name, status) ->
                        status.toBuilder().setCertificates(own).build()));
        return metrics;
    }
}
