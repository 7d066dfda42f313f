package io.concordat.jepsen.nemesis;

import io.concordat.config.internal.FaultModel;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.cluster.Network;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The cluster as faults see it: which nodes and links are free, and the tools. Used by the scheduler's thread only. */
public final class NemesisContext {
    /** A process may start slowly on a busy machine. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);

    private final TestedCluster cluster;
    private final Random random;
    private final FaultTools tools;
    private final Clients clients;
    private final TreeSet<Integer> taken = new TreeSet<>();
    private final DamagedNodes damaged = new DamagedNodes();
    /** A node that was started again counts towards a quorum only after it has caught up. */
    private final DamagedNodes restarted = new DamagedNodes();
    /** Nodes that cannot reach a quorum because links are cut. */
    private final TreeSet<Integer> cutOff = new TreeSet<>();

    private final Set<Integer> corrupted = ConcurrentHashMap.newKeySet();
    private final Map<String, ChangeSeries> series = new TreeMap<>();

    private boolean switchesProtocols;
    private boolean linksTaken;
    /** Whether the next fault may leave the cluster without a quorum. */
    private boolean mayStopAll;

    private boolean targetGiven;
    private boolean allHadATurn;

    private @Nullable Integer byzantine;

    /** The clients of a run. Thread-safe. */
    public interface Clients {
        int count();

        /** The client loses its connection and its state, and starts again. */
        void crash(int client);

        void pause(int client, Duration time);
    }

    public NemesisContext(TestedCluster cluster, Random random, FaultTools tools, Clients clients) {
        this.cluster = cluster;
        this.random = random;
        this.tools = tools;
        this.clients = clients;
    }

    /** Which nodes a fault takes. */
    enum NodeChoice {
        ONE,
        LEADER,
        MINORITY,
        MAJORITY,
        ALL;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    TestedCluster cluster() {
        return cluster;
    }

    Random random() {
        return random;
    }

    NodeProcesses processes() {
        return cluster.processes();
    }

    Network network() {
        return cluster.network();
    }

    FaultTools tools() {
        return tools;
    }

    Clients clients() {
        return clients;
    }

    List<Integer> nodes() {
        return cluster.nodes();
    }

    /**
     * Takes nodes that no other fault holds, until {@link #release}. May be fewer than {@code target} says, or none.
     */
    List<Integer> take(String target) throws InterruptedException {
        NodeChoice choice = NodeChoice.valueOf(target.toUpperCase(Locale.ROOT));
        List<Integer> free = new ArrayList<>(nodes());
        free.removeAll(taken);
        Collections.shuffle(free, random);
        int all = nodes().size();
        int wanted =
                switch (choice) {
                    case ONE, LEADER -> 1;
                    // Less than a third, as PBFT tolerates, but at least one.
                    case MINORITY -> Math.max(1, FaultModel.BYZANTINE.tolerated(all));
                    case MAJORITY -> FaultModel.CRASH.quorum(all);
                    case ALL -> all;
                };
        if (choice == NodeChoice.LEADER) {
            free.retainAll(cluster.leader().map(List::of).orElse(List.of()));
        }
        List<Integer> chosen = new ArrayList<>(free.subList(0, Math.min(wanted, free.size())));
        if (hidesPartition(cutOff, chosen) || !mayLose(chosen)) {
            return List.of();
        }
        Collections.sort(chosen);
        taken.addAll(chosen);
        return chosen;
    }

    /**
     * Whether a quorum remains without {@code more} and all nodes that are down or cut off. A target that the user
     * gave may exceed that when it strikes alone. So may one fault in four, after each has had a turn: then the cluster
     * stops, and must recover later.
     */
    boolean mayLose(List<Integer> more) {
        // Later faults may meet a node that still catches up.
        Set<Integer> away = away(!allHadATurn);
        boolean alone = away.isEmpty();
        away.addAll(more);
        boolean may = away.size() <= spareNodes()
                || spareNodes() == 0
                || (targetGiven && alone)
                || (mayStopAll && allHadATurn);
        if (may && !more.isEmpty()) {
            mayStopAll = random.nextInt(4) == 0;
        }
        return may;
    }

    /** A partition tests nothing if other faults hold all the nodes that it cuts off. */
    private boolean hidesPartition(Collection<Integer> isolated, List<Integer> alsoTaken) {
        return !isolated.isEmpty()
                && isolated.stream().allMatch(node -> taken.contains(node) || alsoTaken.contains(node));
    }

    private Set<Integer> away(boolean withRestarted) {
        Set<Integer> away = new TreeSet<>(taken);
        away.addAll(cutOff);
        if (withRestarted) {
            away.addAll(restarted.nodes());
        }
        return away;
    }

    private int spareNodes() {
        boolean byzantine = switchesProtocols
                || ProtocolTraits.of(cluster.facts().protocol()).isByzantine();
        return FaultModel.of(byzantine).tolerated(nodes().size());
    }

    /**
     * @param targetGiven whether the user gave its target; else it was drawn
     * @param allHadATurn whether every fault that the user named has struck and was healed
     */
    void nextFault(boolean targetGiven, boolean allHadATurn) throws InterruptedException {
        if (catchingUp()) {
            restarted.allRecovered(cluster.status(), taken);
        }
        this.targetGiven = targetGiven;
        this.allHadATurn = allHadATurn;
    }

    /** Whether enough nodes run and reach each other to serve clients. */
    boolean hasQuorum() {
        return away(true).size() <= spareNodes();
    }

    /** Whether a node that was started again had not caught up before the last attempt of a fault. */
    boolean catchingUp() {
        return !restarted.nodes().isEmpty();
    }

    /** Takes this node, if no other fault holds it. */
    List<Integer> takeNode(int node) {
        return taken.add(node) ? List.of(node) : List.of();
    }

    void release(List<Integer> nodes) {
        taken.removeAll(nodes);
    }

    /** The administrator of a nemesis that makes changes. */
    ChangeSeries series(String nemesis) {
        return series.computeIfAbsent(nemesis, name -> new ChangeSeries(cluster.administrators()));
    }

    boolean awaitsChange() {
        return series.values().stream().anyMatch(ChangeSeries::awaitsChange);
    }

    /** From now on either protocol may be in force. */
    void switchProtocols() {
        switchesProtocols = true;
    }

    boolean switchesProtocols() {
        return switchesProtocols;
    }

    /** The node that is or was Byzantine in this run. */
    Optional<Integer> byzantine() {
        return Optional.ofNullable(byzantine);
    }

    void makeByzantine(int node) {
        byzantine = node;
        corrupts(node);
    }

    /** Must be called before a node gets wrong data or a wrong program. An empty disk holds nothing wrong. */
    void corrupts(int node) {
        corrupted.add(node);
    }

    /** The nodes that have had wrong data or a wrong program at some time in this run. Any thread. */
    public Set<Integer> corrupted() {
        return Set.copyOf(corrupted);
    }

    /** Must be called before the disk of a node is damaged. */
    void damages(int node) throws InterruptedException {
        damaged.add(node, cluster.status());
    }

    /** Whether every node with a damaged disk has recovered. */
    boolean allRecovered() throws InterruptedException {
        return damaged.allRecovered(cluster.status(), taken);
    }

    /** Whether every node runs with its complete state and none was Byzantine: only then may a disk be damaged. */
    boolean allIntact() throws InterruptedException {
        Map<Integer, StatusReply> status = cluster.status();
        return taken.isEmpty()
                && byzantine == null
                && damaged.allRecovered(status, taken)
                && status.size() == nodes().size()
                && status.values().stream().allMatch(s -> s.getRecovery().isEmpty());
    }

    /** Takes all links between nodes until {@link #releaseLinks}; false when another fault holds them. */
    boolean takeLinks() {
        boolean free = !linksTaken;
        linksTaken = true;
        return free;
    }

    /** Call it before links are cut; false when these nodes may not be cut off now. */
    boolean mayCutOff(List<Integer> nodes) {
        boolean may = !hidesPartition(nodes, List.of()) && mayLose(nodes);
        if (may) {
            cutOff.addAll(nodes);
        }
        return may;
    }

    /** Repairs all links between nodes. */
    void releaseLinks() throws IOException {
        linksTaken = false;
        cutOff.clear();
        tools.restorePackets();
        for (int from : nodes()) {
            for (int to : nodes()) {
                setLink(from, to, LinkConditions.GOOD);
            }
        }
    }

    /** One direction between two nodes; nothing happens when they are the same. */
    void setLink(int from, int to, LinkConditions conditions) {
        if (from != to) {
            network().set(TestedCluster.node(from), TestedCluster.node(to), conditions);
        }
    }

    /** Starts those of {@code nodes} that do not run; throws when one does not come up. */
    void start(List<Integer> nodes) throws IOException, InterruptedException {
        try {
            processes().startAll(nodes, START_TIMEOUT);
        } catch (TimeoutException e) {
            throw new IOException(e.getMessage(), e);
        }
        Map<Integer, StatusReply> status = cluster.status();
        nodes.forEach(node -> restarted.add(node, status));
    }

    static String names(List<Integer> nodes) {
        return String.join(", ", nodes.stream().map(TestedCluster::node).toList());
    }

    /**
     * The nodes that may have lost state. A node with an empty disk looks new, and reports no recovery, until another
     * node reports that it existed before. So it counts as recovered only when it has also executed an entry newer
     * than everything executed before the damage.
     */
    static final class DamagedNodes {
        private final Map<Integer, Long> executedBefore = new TreeMap<>();

        /** @param status the status of all nodes that answer, before the damage is done */
        void add(int node, Map<Integer, StatusReply> status) {
            long executed = status.values().stream()
                    .mapToLong(StatusReply::getAppliedIndex)
                    .max()
                    .orElse(0);
            executedBefore.merge(node, executed, Math::max);
        }

        Set<Integer> nodes() {
            return executedBefore.keySet();
        }

        /** @param down nodes whose status may be outdated */
        boolean allRecovered(Map<Integer, StatusReply> status, Set<Integer> down) {
            executedBefore.entrySet().removeIf(damaged -> {
                StatusReply own = status.get(damaged.getKey());
                return own != null
                        && !down.contains(damaged.getKey())
                        && own.getRecovery().isEmpty()
                        && own.getAppliedIndex() > damaged.getValue();
            });
            return executedBefore.isEmpty();
        }
    }
}
