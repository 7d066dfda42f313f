package io.concordat.simulation.internal.cluster;

import io.concordat.simulation.internal.network.SimulatedNetwork;

/**
 * Which nodes may be connected, by the rules of the production transport: each admits the members of the epochs that
 * it knows. If one refuses, the node with the newer epoch presents its certificates. Two nodes in epoch 0 must have
 * equal files.
 */
final class Handshakes implements SimulatedNetwork.Admission {
    private final SimulatedCluster cluster;

    Handshakes(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public boolean connects(int a, int b) {
        SimulatedNode one = cluster.node(a);
        SimulatedNode other = cluster.node(b);
        if (comparesSettings(a, b) && !one.files.first(cluster.first()).equals(other.files.first(cluster.first()))) {
            return false;
        }
        if (one.admits(b) && other.admits(a)) {
            return true;
        }
        present(one, other);
        present(other, one);
        return false;
    }

    @Override
    public boolean comparesSettings(int a, int b) {
        return cluster.node(a).files.history().epoch() == 0
                && cluster.node(b).files.history().epoch() == 0;
    }

    private void present(SimulatedNode from, SimulatedNode to) {
        long known = to.files.history().epoch();
        boolean dialled = from.admits(to.number) || to.admits(from.number);
        if (dialled && from.files.history().epoch() > known && !cluster.byzantine.contains(from.number)) {
            to.learn(from.files.history().after(known));
        }
    }

    /** Closes the connections of {@code node} to those that it no longer admits. */
    void changed(SimulatedNode node) {
        for (SimulatedNode other : cluster.nodes) {
            if (other != node && !node.admits(other.number)) {
                cluster.network.reset(node.number, other.number);
            }
        }
    }
}
