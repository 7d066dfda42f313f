package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.log.RecordLog;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The parts of one group at one node that outlast its epochs. */
final class GroupParts {
    final NodeParts node;
    final int id;
    final String name;
    final RecordLog log;
    final Loop loop;
    final Conditions conditions = new Conditions();
    final GroupCounters counters = new GroupCounters();
    final PeerTraffic peers;
    final KeptSnapshots snapshots;

    /** Called after each change of role, term, leader or readiness. They must not block. */
    final List<Runnable> roleListeners = new CopyOnWriteArrayList<>();

    private final Map<String, Loop> loops = new TreeMap<>();

    GroupParts(NodeParts node, OpenedGroup opened) {
        this.node = node;
        this.id = opened.definition().id();
        this.name = opened.definition().name();
        this.log = opened.log().log();
        this.loop = loop("group");
        this.peers = new PeerTraffic(node, opened.known());
        this.snapshots = new KeptSnapshots(node, opened, (to, message) -> loop.execute(() -> peers.send(to, message)));
        conditions.onReadinessChange(this::roleChanged);
    }

    /** One thread for each purpose, made at its first use. */
    synchronized Loop loop(String purpose) {
        return loops.computeIfAbsent(purpose, same -> node.setup().runtime().newLoop(purpose + "-" + name));
    }

    void roleChanged() {
        roleListeners.forEach(Runnable::run);
    }

    /** Stops the whole node. Any thread, any number of times. */
    void fail(String reason) {
        peers.stop();
        node.failed().accept("group " + name + ": " + reason);
    }
}
