package io.concordat.simulation.internal.faults;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.network.SimulatedLink;
import io.concordat.simulation.internal.network.SimulatedNetwork;
import io.concordat.simulation.internal.plan.FaultKind;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/** Faults of links and connections. */
final class NetworkFaults {
    private static final long MILLI = FaultContext.MILLI;

    private final FaultContext context;
    private final SimulatedNetwork network;
    private final RandomSource random;
    /** The highest number that a node can have. */
    private final int slots;

    NetworkFaults(FaultContext context) {
        this.context = context;
        this.network = context.cluster.network;
        this.random = context.random;
        this.slots = context.cluster.machines.nodes();
    }

    /** Whether the fault was possible. */
    boolean inject(FaultKind kind) {
        int nodes = context.cluster.nodes.size();
        return switch (kind) {
            case DROP -> disturb(kind, 1, 40, (link, percent) -> link.loss = percent / 100.0);
            case DUPLICATE -> disturb(kind, 1, 50, (link, percent) -> link.duplicate = percent / 100.0);
            case REORDER -> disturb(kind, 1, 50, (link, percent) -> link.reorder = percent / 100.0);
            case DELAY ->
                disturb(kind, 1, 300, (link, millis) -> {
                    link.delayNanos = millis * MILLI;
                    link.jitterNanos = millis * MILLI;
                });
            case SLOW_LINK -> disturb(kind, 5_000, 200_000, (link, rate) -> link.bytesPerSecond = rate);
            case CORRUPT_FRAME -> disturb(kind, 1, 20, (link, perMille) -> link.corrupt = perMille / 1_000.0);
            case PARTITION -> nodes >= 2 && partition(kind);
            case RING -> nodes >= 3 && ring(kind);
            case BRIDGE -> nodes >= 3 && bridge(kind);
            case ONE_WAY -> oneWay(kind);
            case RESET -> reset(kind);
            default -> throw new IllegalArgumentException(kind + " is not a fault of the network");
        };
    }

    private interface Disturbance {
        void apply(SimulatedLink.Faults link, long degree);
    }

    /** On all links, or on those of one node, clients included. The degree is between {@code low} and {@code high}. */
    private boolean disturb(FaultKind kind, long low, long high, Disturbance how) {
        long degree = random.between(low, high);
        boolean everywhere = random.chance(0.4);
        SimulatedNode around = context.chooseNode();
        if (everywhere) {
            context.count(kind);
        } else {
            context.count(kind, around);
        }
        BiPredicate<Integer, Integer> touched = (a, b) -> everywhere || a == around.number || b == around.number;
        forLinks(touched, (a, b) -> how.apply(network.link(a, b).faults(), degree));
        context.later(
                200, 5_000, () -> forLinks(touched, (a, b) -> network.link(a, b).heal()));
        return true;
    }

    private void forLinks(BiPredicate<Integer, Integer> which, BiConsumer<Integer, Integer> each) {
        for (int a = 1; a <= network.machines(); a++) {
            for (int b = 1; b <= network.machines(); b++) {
                if (a != b && which.test(a, b)) {
                    each.accept(a, b);
                }
            }
        }
    }

    private boolean cut(BiPredicate<Integer, Integer> severed) {
        forLinks(severed, (a, b) -> {
            network.link(a, b).faults().cut = true;
            network.linkCut(a, b);
        });
        context.later(
                100, 6_000, () -> forLinks(severed, (a, b) -> network.link(a, b).faults().cut = false));
        return true;
    }

    /** As {@link #cut}, for the positions of the present nodes, from 1. Their numbers have gaps after changes. */
    private boolean cutByPosition(BiPredicate<Integer, Integer> severed) {
        List<Integer> nodes =
                context.cluster.nodes.stream().map(node -> node.number).toList();
        return cut((a, b) ->
                nodes.contains(a) && nodes.contains(b) && severed.test(nodes.indexOf(a) + 1, nodes.indexOf(b) + 1));
    }

    /** Every machine is on one of two sides; half of the time one side is a single node. */
    private boolean partition(FaultKind kind) {
        SimulatedNode single = context.chooseNode();
        boolean alone = random.chance(0.5);
        boolean[] side = new boolean[network.machines() + 1];
        for (int machine = 1; machine < side.length; machine++) {
            side[machine] = alone && machine <= slots ? machine == single.number : random.chance(0.5);
        }
        context.count(kind, single);
        return cut((a, b) -> side[a] != side[b]);
    }

    private boolean ring(FaultKind kind) {
        context.count(kind);
        int nodes = context.cluster.nodes.size();
        if (nodes == 3) {
            // A ring of three is complete; without one edge it is a line.
            int end = 1 + random.below(3);
            return cutByPosition((a, b) -> a != end && b != end);
        }
        return cutByPosition((a, b) -> Math.abs(a - b) != 1 && Math.abs(a - b) != nodes - 1);
    }

    private boolean bridge(FaultKind kind) {
        SimulatedNode middle = context.chooseNode();
        context.count(kind, middle);
        int m = context.cluster.nodes.indexOf(middle) + 1;
        return cutByPosition((a, b) -> a != m && b != m && a % 2 != b % 2);
    }

    private boolean oneWay(FaultKind kind) {
        SimulatedNode node = context.chooseNode();
        context.count(kind, node);
        boolean incoming = random.chance(0.5);
        return cut((a, b) -> (incoming ? b : a) == node.number);
    }

    private boolean reset(FaultKind kind) {
        SimulatedNode node = context.chooseNode();
        if (!node.up()) {
            return false;
        }
        context.count(kind, node);
        for (SimulatedNode other : context.cluster.nodes) {
            if (other != node && random.chance(0.5)) {
                network.reset(node.number, other.number);
            }
        }
        network.resetClients(node.number);
        return true;
    }

    void healAll() {
        forLinks((a, b) -> true, (a, b) -> network.link(a, b).heal());
        for (int node = 1; node <= slots; node++) {
            network.limitUplink(node, 0);
            network.endSilence(node);
        }
    }
}
