package io.concordat;

import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.machine.internal.MachineOfType;
import io.concordat.machine.internal.MachineVersions;
import io.concordat.platform.internal.Libraries;
import io.concordat.platform.internal.Providers;
import io.concordat.text.internal.Logs;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Configures and starts a node. Not thread-safe. */
public final class NodeBuilder {
    /** Causes can form a cycle. */
    private static final int MOST_CAUSES = 100;

    private static final Logger LOG = Logs.of(NodeBuilder.class);
    private static final Pattern MEMBER = Pattern.compile("[A-Za-z0-9._-]{1,64}=\\S{1,255}:\\d{1,5}");

    private final @Nullable Path home;
    private final SortedMap<String, Supplier<StateMachine>> machines = new TreeMap<>();
    private final SortedMap<String, String> settings = new TreeMap<>();
    private Consumer<String> failed = reason -> LOG.error("the node has stopped: {}", reason);
    private boolean alone;
    private String address = "";
    private boolean opensPorts;

    NodeBuilder(@Nullable Path home) {
        this.home = home;
    }

    /**
     * Makes this a group of one member under Raft: {@code name=host:port}. Without {@link #openPorts} the address is
     * not used. Create groups of several members with {@link #peers} or {@code concordat init}.
     */
    public NodeBuilder raft(String member) {
        if (member.indexOf(',') >= 0) {
            throw new IllegalArgumentException("'" + member + "' names several members: make their directories with"
                    + " `concordat init` and start each with Concordat.node(directory), or use peers(...)");
        }
        if (!MEMBER.matcher(member).matches()) {
            throw new IllegalArgumentException("'" + member + "' is not name=host:port");
        }
        alone = true;
        address = member.substring(member.indexOf('=') + 1);
        return this;
    }

    /**
     * Lets the group of one of {@link #raft} listen on its address, and for clients on the next port, so that members
     * can be added. The directory keeps its data and becomes that of an ordinary node, with {@code cluster.toml} and
     * the administrator's identity {@code admin.toml}. There is no way back, and from then on an administrator changes
     * addresses, versions and agreed settings.
     */
    public NodeBuilder openPorts() {
        opensPorts = true;
        return this;
    }

    /**
     * Forms a cluster under Raft without {@code concordat init}, or joins it. It also needs {@link #self} and {@link
     * #secret}. Each member listens on its port and the next one.
     *
     * <p>With an empty directory, {@link #start} returns at once and the node asks its peers in the background. Until
     * it has a cluster, {@link Node#conditions} names what it waits for, and the other methods wait for at most {@code
     * form.timeout}. The hosted groups and the agreed keys of {@link #set} become the first configuration.
     *
     * @param founders the same list at every member: {@code a=h1:7400,b=h2:7400,c=h3:7400}; by default the environment
     *     variable CONCORDAT_PEERS
     */
    public NodeBuilder peers(String founders) {
        return set("form.peers", founders);
    }

    /**
     * Which of the {@link #peers} this is: {@code a}. A member that is no founder adds its address: {@code d=h4:7400}.
     * By default the environment variable CONCORDAT_SELF.
     */
    public NodeBuilder self(String name) {
        return set("form.self", name);
    }

    /**
     * A file with at least 32 random characters, equal at all {@link #peers}. It gives an administrator's power. By
     * default the environment variable CONCORDAT_SECRET_FILE names it.
     */
    public NodeBuilder secret(Path file) {
        return set("form.secret-file", file.toString());
    }

    /**
     * As {@link #host(String, Supplier)}, with a single object. {@link StateMachine#open} may be called again on it,
     * and must then discard everything that was derived from the earlier state.
     */
    public NodeBuilder host(String name, StateMachine machine) {
        return host(name, () -> machine);
    }

    /**
     * Runs a state machine as the group {@code name}: {@code host("ledger", Ledger::new)}. The supplier is called at
     * the start, when a snapshot replaces the state, and after a failed command. The names of a group of one are fixed
     * at its first start. Those of a cluster are in {@code cluster.toml} ({@code concordat init DIR --group NAME}), so
     * that all members run the same groups. A machine for a group that the cluster lacks is unused until the group is
     * added.
     *
     * <p>A further call with the same name adds a newer {@linkplain StateMachine#version version}. The cluster runs its
     * present version until an administrator upgrades it; a new cluster begins with the oldest, and a group that is
     * added later with the newest. A group of one without ports activates the newest version when it starts.
     */
    public NodeBuilder host(String name, Supplier<StateMachine> machines) {
        if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
            throw new IllegalArgumentException("'" + name + "' is not a group's name: letters, digits, . _ -");
        }
        this.machines.merge(name, machines, MachineVersions::append);
        return this;
    }

    /**
     * Hosts a type of state machine: {@code hostType("tenant", name -> new Tenant())}. An administrator then creates
     * and removes groups of this type while the node runs, with {@code ConcordatAdmin.createGroups}. A member of a
     * cluster in which the type is registered does not start without it.
     *
     * <p>A further call with the same type adds a newer {@linkplain StateMachine#version version}. All groups of a
     * type run the same version.
     *
     * @param machines gets the name of a group and returns a new machine, whenever the supplier of {@link
     *     #host(String, Supplier)} would be called. At the start it also gets the name of the type, for a machine that
     *     is asked only for its version
     */
    public NodeBuilder hostType(String type, Function<String, StateMachine> machines) {
        this.machines.merge(type, new MachineOfType(type, machines), MachineVersions::append);
        return this;
    }

    /**
     * Sets a setting by its name in {@code concordat config docs}, such as {@code client.timeout}. For a member of a
     * cluster, only settings of {@code node.toml} are allowed; those of {@code cluster.toml} must be equal on all
     * members. With {@link #peers} they are allowed too, and apply only to the cluster's first configuration.
     */
    public NodeBuilder set(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /**
     * Called once, on any thread, when the node has stopped because storage or an invariant failed. Close the node and
     * start a new one.
     */
    public NodeBuilder onFailure(Consumer<String> listener) {
        Objects.requireNonNull(listener, "listener");
        failed = reason -> {
            try {
                listener.accept(reason);
            } catch (RuntimeException | Error e) {
                LOG.error("The failure listener has thrown an exception. The node has stopped: {}", reason, e);
            }
        };
        return this;
    }

    /**
     * Starts the node. Blocks while the log is read. A group of one also executes its log again, for at most {@code
     * client.timeout}. Members of a cluster do this when a quorum runs, and report failures to {@link #onFailure}.
     *
     * @throws StartRefused if the directory belongs to another node, is damaged or in use, if settings or groups are
     *     invalid, or if a command of the log stops the state machine
     * @throws IllegalStateException if an artifact is missing on the class path, is there twice or is too old
     */
    public Node start() throws StartRefused {
        Path member = alone ? null : home;
        if (member == null && MachineOfType.groupsAmong(machines).isEmpty()) {
            throw new IllegalStateException("nothing to replicate: mount a state machine with host(name, machine)"
                    + (machines.isEmpty() ? "" : "; a group of one needs one beside its types"));
        }
        if (opensPorts && (!alone || home == null)) {
            throw new IllegalStateException(
                    "openPorts() is for a group of one with a directory: node(directory).raft(…)");
        }
        // A file channel closes itself in an interrupted thread, also one that a class loader reads from.
        boolean interrupted = Thread.interrupted();
        try {
            Libraries.check();
            NodeProvider provider =
                    provider(Providers.find(NodeBuilder.class, from -> ServiceLoader.load(NodeProvider.class, from)));
            if (opensPorts && home != null) {
                return provider.startAloneWithPorts(home, address, machines, settings, failed);
            }
            return member == null
                    ? provider.startAlone(home, machines, settings, failed)
                    : provider.start(member, machines, settings, failed);
        } catch (StartRefused e) {
            // A call of a state machine or its store clears the flag.
            if (Thread.currentThread().isInterrupted() || isCausedByInterrupt(e)) {
                interrupted = true;
                throw new StartRefused(ErrorCode.NOT_READY, "the start was interrupted; start the node again", e);
            }
            throw e;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static boolean isCausedByInterrupt(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .anyMatch(cause ->
                        cause instanceof ClosedByInterruptException || cause instanceof FileLockInterruptionException);
    }

    /** Returns the only provider; the exception names the artifact to add or remove. */
    static NodeProvider provider(Iterable<NodeProvider> found) {
        List<NodeProvider> all = new ArrayList<>();
        found.forEach(all::add);
        if (all.isEmpty()) {
            throw new IllegalStateException("the class path has no node: add the artifact io.concordat:concordat-node");
        }
        if (all.size() > 1) {
            throw new IllegalStateException("the class path has concordat-node more than once: "
                    + all.stream().map(NodeBuilder::location).sorted().collect(Collectors.joining(" and ")));
        }
        return all.get(0);
    }

    private static String location(Object provider) {
        String name = provider.getClass().getName();
        CodeSource source = provider.getClass().getProtectionDomain().getCodeSource();
        return source == null ? name : name + " in " + source.getLocation();
    }
}
