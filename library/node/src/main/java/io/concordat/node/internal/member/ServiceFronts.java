package io.concordat.node.internal.member;

import io.concordat.api.Node;
import io.concordat.api.ServiceFront;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.net.NettyTransport;
import io.concordat.net.internal.certificate.CertificateWatch;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.pacing.internal.PortBudget;
import io.concordat.services.Services;
import io.concordat.services.internal.catalog.ServiceCatalog;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The fronts of a node's services. Each runs while its group mounts the service. Thread-safe. */
public final class ServiceFronts implements AutoCloseable {
    private final Path home;
    private final Settings own;
    private final NettyTransport transport;
    private final Map<Mount, Optional<ServiceFront>> known = new ConcurrentHashMap<>();
    private final Map<Mount, AutoCloseable> running = new HashMap<>();
    /** By the name of the group; null until the node runs. */
    private @Nullable Function<String, Around> contexts;

    private List<Mount> mounted = List.of();
    private boolean closed;

    /** A later group with the same name gets a front of its own. */
    private record Mount(int id, String group, String service) {}

    ServiceFronts(Path home, Settings own, NettyTransport transport) {
        this.home = home;
        this.own = own;
        this.transport = transport;
    }

    /** Shows the new machines of a group to their fronts. Returns {@code services}. */
    Services attach(GroupDefinition group, Services services) {
        services.forEach((name, machine) ->
                front(new Mount(group.id(), group.name(), name)).ifPresent(front -> front.attach(machine)));
        return services;
    }

    private Optional<ServiceFront> front(Mount mount) {
        return known.computeIfAbsent(mount, key -> ServiceCatalog.onClassPath().front(key.service()));
    }

    /** Starts and stops fronts so that they match the services that {@code cluster} names now. */
    public synchronized void follow(Node node, Supplier<ClusterFile> cluster, IntPredicate voters) throws StartRefused {
        Function<String, Around> around = group -> new Around(node, group, cluster, voters, this);
        contexts = around;
        List<GroupEntry> groups = closed ? List.of() : cluster.get().groups();
        mounted = groups.stream()
                .flatMap(
                        group -> group.services().stream().map(service -> new Mount(group.id(), group.name(), service)))
                .toList();
        for (Mount mount : List.copyOf(running.keySet())) {
            if (!mounted.contains(mount)) {
                NodeShutdown.closeEach(running.remove(mount));
            }
        }
        known.keySet().removeIf(mount -> node.configuration().hasRemoved(mount.id()));
        for (Mount mount : mounted) {
            Optional<ServiceFront> front = front(mount);
            if (front.isPresent() && !running.containsKey(mount)) {
                running.put(mount, front.get().start(around.apply(mount.group())));
            }
        }
    }

    /** Refuses {@code next} if it adds a service whose front could not start here. */
    synchronized void check(Configuration next) throws StartRefused {
        if (contexts == null) {
            throw new StartRefused(ErrorCode.NOT_READY, "it is starting");
        }
        for (GroupDefinition group : next.groups()) {
            for (String service : group.services()) {
                Mount mount = new Mount(group.id(), group.name(), service);
                Optional<ServiceFront> added = mounted.contains(mount) ? Optional.empty() : front(mount);
                try {
                    if (added.isPresent()) {
                        added.get().check(contexts.apply(group.name()));
                    }
                } catch (StartRefused e) {
                    throw new StartRefused(ErrorCode.WRONG_CONFIGURATION, String.valueOf(e.getMessage()), e);
                }
            }
        }
    }

    /** Refuses if a front that runs could not follow this node to the address of {@code moved}. */
    synchronized void checkMove(ClusterMember moved) throws StartRefused {
        for (Mount mount : running.keySet()) {
            Around now = Objects.requireNonNull(contexts).apply(mount.group());
            try {
                front(mount).orElseThrow().checkMove(now, now.with(ClusterFile.entry(moved)));
            } catch (StartRefused e) {
                throw new StartRefused(ErrorCode.USAGE, String.valueOf(e.getMessage()), e);
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        stopAll();
    }

    /** The next {@link #follow} starts them again. */
    public synchronized void stopAll() {
        running.values().forEach(NodeShutdown::closeEach);
        running.clear();
    }

    private record Around(
            Node node, String group, Supplier<ClusterFile> file, IntPredicate voters, ServiceFronts fronts)
            implements ServiceFront.Context, PortBudget.Owner, CertificateWatch.Owner {
        Around with(ClusterFile.NodeEntry moved) {
            ClusterFile now = file.get();
            List<ClusterFile.NodeEntry> nodes = now.nodes().stream()
                    .map(entry -> entry.node() == moved.node() ? moved : entry)
                    .toList();
            ClusterFile later = now.withNodes(nodes);
            return new Around(node, group, () -> later, voters, fronts);
        }

        @Override
        public Bytes cluster() {
            return file.get().id();
        }

        @Override
        public String protocol() {
            return file.get().protocol();
        }

        @Override
        public SortedMap<Integer, InetSocketAddress> members() {
            SortedMap<Integer, InetSocketAddress> members = new TreeMap<>();
            for (ClusterFile.NodeEntry entry : file.get().nodes()) {
                members.put(entry.node(), InetSocketAddress.createUnresolved(entry.host(), entry.peerPort()));
            }
            return members;
        }

        @Override
        public boolean votes(int member) {
            return voters.test(member);
        }

        @Override
        public PortBudget portBudget() {
            return fronts.transport.budget();
        }

        @Override
        public CertificateWatch certificateWatch() {
            return fronts.transport.certificateWatch();
        }

        @Override
        public Path directory() {
            return fronts.home;
        }

        @Override
        public Settings settings() {
            SortedMap<String, String> all = new TreeMap<>(file.get().settings().values());
            all.putAll(fronts.own.values());
            return Settings.of(all);
        }

        @Override
        public Limits limits() {
            return file.get().limits();
        }
    }
}
