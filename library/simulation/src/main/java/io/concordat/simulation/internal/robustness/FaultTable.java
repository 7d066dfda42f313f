package io.concordat.simulation.internal.robustness;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.byzantine.ByzantineKind;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lasting faults of the manual's table, and further ones by their names or from a seed. */
public final class FaultTable {
    private static final String TRANSIT = "+transit";
    private static final List<Integer> PRIMARY = List.of(1);
    private static final long SLOW_SYNC_NANOS = 100_000_000;
    private static final int SLOW_CPU_FACTOR = 20;

    /** The behaviours that attack the service and not the safety. A flood of valid commands rightly takes a share. */
    private static final List<ByzantineKind> COMBINABLE = ByzantineKind.parse(
            "selectively-silent,slow-primary,censor,false-clock,hidden-certificate,old-bundles,false-complaints,"
                    + "replayed-complaints,late-proposals,stalled-proposals,late-quorums,late-views,padded-batches,"
                    + "only-forwards,pretended-loss,hoarding,starved-successor");

    public static final List<LastingFault> ROWS = List.of(
            broken("none", List.of(), cluster -> {}),
            broken("crash", PRIMARY, cluster -> cluster.node(1).crash()),
            broken("hang", PRIMARY, cluster -> hang(cluster, 1)),
            broken("slow-disk", PRIMARY, cluster -> cluster.node(1).disk.faults().delayNanos = SLOW_SYNC_NANOS),
            broken(
                    "slow-cpu",
                    PRIMARY,
                    cluster -> cluster.node(1).cpu().orElseThrow().slowDown(SLOW_CPU_FACTOR)),
            byzantine("late-proposals"),
            byzantine("late-proposals+transit"),
            byzantine("stalled-proposals+transit"),
            byzantine("padded-batches"),
            byzantine("late-quorums"),
            byzantine("only-forwards"),
            byzantine("censor"),
            byzantine("starved-successor+transit"),
            byzantine("3:pretended-loss+late-views+padded-batches"),
            byzantine("4:unwanted-batches").under(Traffic.LARGE),
            byzantine("4:log-requests").under(Traffic.MEDIUM),
            byzantine("4:hoarding").under(Traffic.AMONG_TENANTS),
            byzantine("4:forward-flood").under(Traffic.SATURATING),
            ofClient("flood-to-backup", cluster -> FloodingClient.withCommands(cluster, List.of(2))),
            ofClient("flood-to-all", cluster -> FloodingClient.withCommands(cluster, List.of(1, 2, 3, 4))),
            ofClient("invented-sessions", cluster -> FloodingClient.withInventedSessions(cluster, List.of(2, 3, 4))),
            byzantine("stuffed-batches").under(Traffic.SATURATING),
            broken("two-hang", List.of(1, 2), cluster -> List.of(1, 2).forEach(node -> hang(cluster, node))),
            byzantine("1,2:pretended-loss+stalled-proposals+transit"));

    private FaultTable() {}

    /** A row of the table, or {@code [MEMBERS:]BEHAVIOUR+…[+transit]}. Throws {@link IllegalArgumentException}. */
    public static LastingFault named(String name) {
        return ROWS.stream().filter(row -> row.name().equals(name)).findFirst().orElseGet(() -> byzantine(name));
    }

    /** One member of four with up to four behaviours. Its name repeats it. */
    public static LastingFault combination(long seed) {
        RandomSource random = new SeededRandom(seed);
        String behaviours = Stream.generate(
                        () -> COMBINABLE.get(random.below(COMBINABLE.size())).word())
                .limit(random.between(2, 4))
                .distinct()
                .collect(Collectors.joining("+"));
        return byzantine(random.between(1, 4) + ":" + behaviours + (random.chance(0.5) ? TRANSIT : ""));
    }

    private static LastingFault byzantine(String name) {
        if (name.endsWith(TRANSIT)) {
            return byzantine(name.substring(0, name.length() - TRANSIT.length()))
                    .claimingTransit();
        }
        int colon = name.indexOf(':');
        List<ByzantineKind> behaviours =
                ByzantineKind.parse(name.substring(colon + 1).replace('+', ','));
        return new LastingFault(
                name,
                colon < 0 ? PRIMARY : members(name.substring(0, colon)),
                behaviours,
                Traffic.LIGHT,
                cluster -> {});
    }

    private static List<Integer> members(String list) {
        if (!list.matches("[1-4]|([1-7]),(?!\\1)[1-7]")) {
            throw new IllegalArgumentException(
                    "'" + list + "' is neither one member of four, nor two members of seven");
        }
        return Stream.of(list.split(",", -1)).map(Integer::valueOf).toList();
    }

    private static LastingFault broken(String name, List<Integer> members, Consumer<SimulatedCluster> onset) {
        return new LastingFault(name, members, List.of(), Traffic.LIGHT, onset);
    }

    private static LastingFault ofClient(String name, Consumer<SimulatedCluster> onset) {
        return new LastingFault(name, List.of(), List.of(), Traffic.SATURATING, onset);
    }

    private static void hang(SimulatedCluster cluster, int node) {
        cluster.network.silence(node);
        cluster.node(node).crash();
    }
}
