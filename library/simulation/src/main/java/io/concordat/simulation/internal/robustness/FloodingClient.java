package io.concordat.simulation.internal.robustness;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.simulation.ByzantineBehaviour.ColludingClient;
import io.concordat.simulation.internal.byzantine.FloodBundles;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** An enrolled client of the first group that ignores its share and all answers, and chooses whom it sends to. */
final class FloodingClient {
    private static final long ROUND_NANOS = 10_000_000;

    /** One refused bundle leaves a gap, after which the commands of that session would cost nothing. */
    private static final int ROUNDS_PER_SESSION = 100;

    private static final int COMMANDS_PER_ROUND = 50;
    private static final int INVENTED_PER_ROUND = 10;

    private final SimulatedCluster cluster;
    private final ColludingClient client;
    private final Incarnation process;
    private final ClientDialer dialer;
    private final Function<FloodBundles, List<Bundle>> round;
    private final SortedMap<Integer, ClientDialer.Link> links = new TreeMap<>();

    private FloodingClient(SimulatedCluster cluster, Function<FloodBundles, List<Bundle>> round) {
        int machine = cluster.machines.hostile();
        this.cluster = cluster;
        this.round = round;
        this.client = new ColludingClient(cluster.plan.signatures.signer(machine), cluster.byzantine::command);
        this.process = new Incarnation(machine, 1, "flooding-client");
        this.dialer = cluster.network.dialer(machine, process, client.key().publicKey());
        cluster.network.denyAdministration(machine);
    }

    static void withCommands(SimulatedCluster cluster, List<Integer> members) {
        new FloodingClient(cluster, session -> List.of(session.commands(COMMANDS_PER_ROUND))).start(members);
    }

    static void withInventedSessions(SimulatedCluster cluster, List<Integer> members) {
        new FloodingClient(cluster, session -> Stream.generate(() -> session.ofInventedSession(1))
                        .limit(INVENTED_PER_ROUND)
                        .toList())
                .start(members);
    }

    private void start(List<Integer> members) {
        members.forEach(this::dial);
        later(5, this::useNewSession);
    }

    private void dial(int member) {
        dialer.dial(member, new ClientDialer.Listener() {
            @Override
            public void opened(ClientDialer.Link link) {
                links.put(member, link);
            }

            @Override
            public void received(Frame frame) {}

            @Override
            public void closed(String code, String message) {
                links.remove(member);
                later(1, () -> dial(member));
            }
        });
    }

    private void useNewSession() {
        Bytes nonce = Bundle.nonce(cluster.invariants.execution.applied(1), cluster.time.now());
        FloodBundles session = new FloodBundles(client, cluster.context, nonce);
        send(session.open());
        for (int i = 0; i < ROUNDS_PER_SESSION; i++) {
            later(i, () -> round.apply(session).forEach(this::send));
        }
        later(ROUNDS_PER_SESSION, this::useNewSession);
    }

    private void send(Bundle bundle) {
        Frame frame = Frame.of(Frame.Kind.BUNDLE, SimulatedCluster.GROUP, Bytes.EMPTY, bundle.encoded());
        List.copyOf(links.values()).forEach(link -> link.send(frame));
    }

    private void later(int rounds, Runnable task) {
        cluster.time.after(rounds * ROUND_NANOS, process, Activity.WORKLOAD, task);
    }
}
