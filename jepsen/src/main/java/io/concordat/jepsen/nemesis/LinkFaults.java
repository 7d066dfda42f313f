package io.concordat.jepsen.nemesis;

import io.concordat.config.internal.ProtocolTraits;
import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.nemesis.FaultTools.Tool;
import io.concordat.jepsen.nemesis.Nemesis.Fault;
import io.concordat.jepsen.nemesis.Nemesis.Injection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Faults of the links between nodes. Clients reach all nodes all the time, except when connections are reset. */
final class LinkFaults {
    private LinkFaults() {}

    private interface LinkInjection {
        /** Returns what was struck, as text; empty when the target is not free. */
        Optional<String> begin(NemesisContext context, String target) throws IOException, InterruptedException;
    }

    /** Only one fault holds the links at a time, so that its effect can be distinguished from that of others. */
    private static Nemesis links(String name, String description, LinkInjection injection) {
        return Nemesis.of(name, description, (context, target) -> {
            if (context.nodes().size() < 2 || !context.takeLinks()) {
                return Optional.empty();
            }
            Optional<String> struck = injection.begin(context, target);
            if (struck.isEmpty()) {
                context.releaseLinks();
            }
            return struck.map(affected -> new Fault(affected, context::releaseLinks));
        });
    }

    /** Links that are slow, lossy or corrupt what passes. */
    static Nemesis impaired(String name, String description, LinkConditions conditions) {
        LinkInjection injection = (context, target) -> {
            List<Integer> struck = chosen(context, target);
            for (int from : struck) {
                for (int to : context.nodes()) {
                    context.setLink(from, to, conditions);
                    context.setLink(to, from, conditions);
                }
            }
            return Optional.of("links of " + NemesisContext.names(struck));
        };
        return links(name, description, injection).withTargets("leader", "one", "all");
    }

    private static List<Integer> chosen(NemesisContext context, String target) throws InterruptedException {
        List<Integer> nodes = context.nodes();
        int one = nodes.get(context.random().nextInt(nodes.size()));
        return switch (target) {
            case "all" -> nodes;
            case "leader" -> List.of(context.cluster().leader().orElse(one));
            default -> List.of(one);
        };
    }

    /** Breaks connections of clients, too. They can be made again at once. */
    static Nemesis reset() {
        Injection injection = (context, target) -> {
            List<Integer> struck = chosen(context, target);
            int connections = 0;
            for (int node : struck) {
                for (int other : context.nodes()) {
                    connections += context.network().reset(TestedCluster.node(node), TestedCluster.node(other));
                }
                for (int client = 0; client < context.clients().count(); client++) {
                    connections += context.network().reset(TestedCluster.client(client), TestedCluster.node(node));
                }
            }
            return Optional.of(Fault.momentary(connections + " connections of " + NemesisContext.names(struck)));
        };
        return Nemesis.of("reset", "resets the connections between nodes, and of clients", injection)
                .withTargets("all", "leader", "one");
    }

    /** Bytes arrive when the partition is over. */
    static Nemesis partition() {
        return partition(
                "partition",
                "cuts links between nodes",
                (context, from, to) -> context.setLink(from, to, LinkConditions.CUT));
    }

    /** The kernel drops packets, and retransmits them in its own time when the partition is over. */
    static Nemesis droppedPackets() {
        return partition(
                        "packets",
                        "drops the packets of nodes, each in a network namespace of its own",
                        (context, from, to) -> context.tools().namespaces().cut(from, to))
                .with(Tool.NAMESPACES);
    }

    private static Nemesis partition(String name, String description, Cut cut) {
        return links(
                        name,
                        description + ": one off, halves, a bridge, a ring, one direction",
                        (context, target) -> new Partition(context, cut).begin(target))
                .withTargets("one", "leader", "halves", "one-way", "bridge", "ring");
    }

    /** Cuts one direction between two different nodes. */
    private interface Cut {
        void cut(NemesisContext context, int from, int to) throws IOException;
    }

    private record Partition(NemesisContext context, Cut cut) {
        /** Empty when the nodes that would be cut off are needed. */
        Optional<String> begin(String target) throws IOException, InterruptedException {
            List<Integer> nodes = new ArrayList<>(context.nodes());
            Collections.shuffle(nodes, context.random());
            int one = target.equals("leader") ? context.cluster().leader().orElse(nodes.get(0)) : nodes.get(0);
            boolean pbft =
                    ProtocolTraits.of(context.cluster().facts().protocol()).isByzantine();
            List<Integer> half = nodes.subList(0, nodes.size() / 2);
            List<Integer> cutOff =
                    switch (target) {
                        case "halves" -> half;
                        // Two halves that share one node.
                        case "bridge" -> nodes.subList(1, nodes.size() / 2 + 1);
                        // In a ring of three nodes, each reaches one and is reached by the other: no two can talk. With
                        // PBFT the node opposite the primary gets no proposals.
                        case "ring" -> nodes.size() <= 3 || pbft ? nodes : List.of();
                        default -> List.of(one);
                    };
            if (!context.mayCutOff(cutOff)) {
                return Optional.empty();
            }
            return Optional.of(
                    switch (target) {
                        case "halves" -> halves(nodes);
                        case "bridge" ->
                            halves(nodes.subList(1, nodes.size())) + ", bridged by " + TestedCluster.node(one);
                        case "ring" -> ring(nodes);
                        case "one-way" -> oneWay(one);
                        default -> isolated(one);
                    });
        }

        private void cut(int from, int to) throws IOException {
            if (from != to) {
                cut.cut(context, from, to);
            }
        }

        private String isolated(int node) throws IOException {
            for (int other : context.nodes()) {
                cut(node, other);
                cut(other, node);
            }
            return TestedCluster.node(node) + " alone";
        }

        private String halves(List<Integer> nodes) throws IOException {
            List<Integer> here = nodes.subList(0, nodes.size() / 2);
            List<Integer> there = nodes.subList(nodes.size() / 2, nodes.size());
            for (int one : here) {
                for (int other : there) {
                    cut(one, other);
                    cut(other, one);
                }
            }
            return NemesisContext.names(here) + " from " + NemesisContext.names(there);
        }

        /** Each node reaches its two neighbours only. */
        private String ring(List<Integer> nodes) throws IOException {
            int n = nodes.size();
            for (int i = 0; i < n; i++) {
                for (int j = 0; j < n; j++) {
                    int steps = Math.floorMod(j - i, n);
                    if (n <= 3 ? steps != 1 : steps != 1 && steps != n - 1) {
                        cut(nodes.get(i), nodes.get(j));
                    }
                }
            }
            return "ring of " + NemesisContext.names(nodes);
        }

        private String oneWay(int node) throws IOException {
            boolean sending = context.random().nextBoolean();
            for (int other : context.nodes()) {
                cut(sending ? node : other, sending ? other : node);
            }
            return TestedCluster.node(node) + (sending ? " cannot send" : " cannot receive");
        }
    }
}
