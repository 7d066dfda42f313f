package io.concordat.jepsen.nemesis;

import io.concordat.change.Configuration;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.nemesis.ChangeSeries.Step;
import io.concordat.jepsen.nemesis.Nemesis.Injection;
import io.concordat.remote.ConcordatAdmin;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/** Changes of the running cluster. Each nemesis is an administrator of its own, so their changes compete. */
final class ChangeNemeses {
    static final String PROTOCOL = "protocol";
    private static final int PBFT_NODES = 4;

    private ChangeNemeses() {}

    static Nemesis members() {
        Injection injection = (context, target) -> {
            TestedCluster cluster = context.cluster();
            Random random = new Random(context.random().nextLong());
            Optional<Integer> leader = target.equals("leader") ? cluster.leader() : Optional.empty();
            return Optional.of(context.series("members").begin(target, () -> {
                int node = leader.orElse(
                        cluster.nodes().get(random.nextInt(cluster.nodes().size())));
                return target.equals("key")
                        ? List.of(change(cluster, admin -> admin.rotateKey(node)))
                        : new GuestNode(cluster).visit(target.equals("grow") ? 0 : node);
            }));
        };
        return Nemesis.of(
                        "members",
                        "lets a new node join, vote beside the others or in the place of one, and leave; rotates keys",
                        injection)
                .withTargets("leader", "one", "key", "grow");
    }

    static Nemesis settings() {
        Injection injection = (context, target) -> {
            Random random = new Random(context.random().nextLong());
            return Optional.of(context.series("settings")
                    .begin("of the cluster", () -> List.of(change(context.cluster(), setting(random)))));
        };
        return Nemesis.of("settings", "changes agreed settings and client keys, one after the other", injection);
    }

    private static Consumer<ConcordatAdmin> setting(Random random) {
        int drawn = random.nextInt(1_000);
        return switch (random.nextInt(5)) {
            case 0 -> admin -> admin.set("snapshot.every-commands", Integer.toString(100 + drawn));
            case 1 -> admin -> admin.set("pbft.checkpoint-interval", Integer.toString(16 + drawn % 49));
            case 2 -> admin -> admin.set("limits.name-bytes", Integer.toString(256 + drawn));
            case 3 -> admin -> admin.set("raft.lease", Boolean.toString(!leases(admin.configuration())));
            default -> ChangeNemeses::addOrRevokeClient;
        };
    }

    private static boolean leases(Configuration configuration) {
        return configuration.settings().flag("raft.lease", false);
    }

    private static void addOrRevokeClient(ConcordatAdmin admin) {
        String name = "visitor";
        admin.clients().stream()
                .filter(client -> client.name().equals(name))
                .findFirst()
                .ifPresentOrElse(client -> admin.revokeClient(client.key()), () -> admin.addUnrestrictedClient(name));
    }

    /** Raft tolerates no Byzantine node, so a run has either this fault or that one. */
    static Nemesis protocol() {
        Injection injection = (context, target) -> {
            if (context.nodes().size() < PBFT_NODES || context.byzantine().isPresent()) {
                return Optional.empty();
            }
            context.switchProtocols();
            Step other = change(
                    context.cluster(),
                    admin -> admin.set(PROTOCOL, admin.configuration().roster().byzantine() ? "raft" : "pbft"));
            return Optional.of(context.series(PROTOCOL).begin("raft and pbft in turn", () -> List.of(other)));
        };
        return Nemesis.of(PROTOCOL, "switches between raft and pbft again and again; needs four nodes", injection);
    }

    private static Step change(TestedCluster cluster, Consumer<ConcordatAdmin> change) {
        return () -> {
            change.accept(cluster.admin());
            return true;
        };
    }
}
