package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.change.internal.Dismissal;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.client.Leadership;
import io.concordat.client.internal.change.Administration;
import io.concordat.pbft.PbftFactory;
import io.concordat.pbft.PbftMessage;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.time.Incarnation;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An administrator, or the rotation, replaces a PBFT primary that gives the backups no reason to suspect it. */
@Tag("slow")
class PrimaryChangeTest {
    private static final Duration SHORT = Duration.ofSeconds(1);

    private ScriptedChanges world;
    /** The member whose proposals leave late; 0 for none. */
    private int stalling;

    @Test
    void aPrimaryThatServesJustInTimeIsReplacedWithoutItsHelp() {
        start(new Stalling(), Map.of("pbft.request-timeout", "2s", Rotation.KEY, "off"));
        SimulatedNode slow = world.leader();
        long usual = batchesIn(1_000);
        stalling = slow.number;
        world.pass(1_000);
        assertThat(batchesIn(3_000) / 3).isLessThan(usual / 4);
        assertThat(world.leader()).isSameAs(slow);
        world.cluster.network.link(operatorMachine(), slow.number).faults().cut = true;

        Leadership next = world.await(operator().transferLeadership(0, SHORT));

        assertThat(next.leader()).isNotEqualTo(slow.number).isEqualTo(world.leader().number);
        assertThat(next.term()).isEqualTo(1);
        world.pass(500);
        assertThat(batchesIn(1_000)).isGreaterThan(usual / 2);
    }

    @Test
    void theNamedVoterBecomesThePrimaryAndStaysIt() {
        start(new PbftFactory(), Map.of());
        for (int node : List.of(4, 4, 2)) {
            Leadership now = world.await(operator().transferLeadership(node, TIMEOUT));
            world.pass(700);
            assertThat(List.of(now.leader(), world.leader().number)).containsOnly(node);
            assertThat(view()).isEqualTo(now.term());
        }
    }

    @Test
    void aSleepingGroupWakesUpForADismissal() {
        CrowdedCluster crowded = new CrowdedCluster("pbft", 2, Map.of());
        crowded.millisUntilReady();
        crowded.pass(5_000);
        int before = crowded.member(1).host.status(1).leader();

        Leadership next =
                crowded.await(Administration.through(crowded.client(1)).transferLeadership(0, SHORT));

        assertThat(next.leader()).isNotEqualTo(before);
        assertThat(crowded.member(1).term(0)).as("the other group").isZero();
    }

    @Test
    void aReplayedDismissalDeposesNoPrimaryOfALaterViewOrEpoch() {
        start(new PbftFactory(), Map.of());
        Dismissal first = new Dismissal(world.leader().monitor.status().epoch(), 0);
        for (int replay = 0; replay < 2; replay++) {
            sendToAll(first);
            assertThat(view()).isEqualTo(1);
        }
        world.renew();
        world.pass(500);
        assertThat(view()).isZero();

        sendToAll(first);
        assertThat(view()).isZero();
    }

    @Test
    void onlyAnAdministratorDismissesAPrimary() {
        start(new PbftFactory(), Map.of());
        world.cluster.network.denyAdministration(operatorMachine());
        assertThatThrownBy(() -> world.await(operator().transferLeadership(0, SHORT)))
                .hasMessageContaining("WRONG_IDENTITY: this key is not an administrator's");
        world.pass(700);
        assertThat(view()).isZero();
    }

    @Test
    void noViewEndsForAMemberThatCannotLeadWhateverItReports() {
        start(new PbftFactory(), Map.of());
        SimulatedNode former = world.leader();
        world.isolate(former, true);
        Leadership next = world.await(operator().transferLeadership(0, TIMEOUT));
        world.pass(3_500);

        assertThatThrownBy(() -> world.await(operator().transferLeadership(former.number, SHORT)))
                .hasMessageContaining("TRANSFER_FAILED")
                .hasMessageContaining("node " + former.number + " does not answer or is not ready");
        assertThatThrownBy(() -> world.await(operator().transferLeadership(9, SHORT)))
                .hasMessageContaining("NO_SUCH_NODE");
        assertThat(world.cluster.node(next.leader()).monitor.status().term()).isEqualTo(next.term());
    }

    @Test
    void withRotationEveryVoterLeadsInTurnEvenIfOneStalls() {
        start(new Stalling(), Map.of("pbft.request-timeout", "2s"));
        world.change(next -> next.withSetting(Rotation.KEY, "1s"));
        world.pass(200);
        stalling = world.leader().number;
        Set<Integer> led = new TreeSet<>();

        world.until("all have led", () -> {
            world.cluster.nodes.stream().filter(node -> node.monitor.leads()).forEach(node -> led.add(node.number));
            return led.size() == 4;
        });

        assertThat(view()).isEqualTo(3);
    }

    private void start(ProtocolFactory protocol, Map<String, String> settings) {
        SimulationPlan usual = ScriptedChanges.plan("pbft", 4, settings);
        SimulationPlan plan = new SimulationPlan(protocol).with(own -> {
            own.nodes = usual.nodes;
            own.clients = usual.clients;
            own.faults = usual.faults;
            own.onlyFaults = usual.onlyFaults;
            own.changes = usual.changes;
            own.changesInEverySeed = true;
            own.settings = usual.settings;
        });
        world = new ScriptedChanges(
                plan,
                cluster -> cluster.changes.groups() == 1 && cluster.first().revision() >= 5);
    }

    private int operatorMachine() {
        return world.cluster.machines.administrator(0);
    }

    private Administration operator() {
        SimulatedCluster cluster = world.cluster;
        return Administration.through(cluster.newClient(
                new Incarnation(operatorMachine(), 1, "operator"),
                cluster.plan.signatures.signer(operatorMachine()),
                SimulatedCluster.GROUP,
                cluster.random.split()));
    }

    private void sendToAll(Dismissal dismissal) {
        Administration operator = operator();
        for (SimulatedNode node : world.cluster.nodes) {
            CompletableFuture<?> unused =
                    operator.operation(node.number, Dismissal.OPERATION, dismissal.encode(), SHORT);
        }
        world.pass(1_000);
    }

    private long view() {
        return world.leader().monitor.status().term();
    }

    private long batchesIn(long millis) {
        long before = world.leader().monitor.status().commitIndex();
        world.pass(millis);
        return world.leader().monitor.status().commitIndex() - before;
    }

    /** PBFT in which the {@link #stalling} member holds its proposals for 400 ms, and ignores administrators. */
    private final class Stalling extends ProtocolFactory.Forwarding {
        private static final long HELD_NANOS = 400_000_000;

        private record Held(long until, Effect send) {}

        Stalling() {
            super(new PbftFactory());
        }

        @Override
        public Protocol start(ProtocolStart start) {
            Protocol real = super.start(start);
            Deque<Held> held = new ArrayDeque<>();
            return (Protocol) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Protocol.class}, (proxy, method, arguments) -> {
                        boolean stalls = start.self() == stalling;
                        if (stalls && method.getName().equals("dismissLeader")) {
                            return true;
                        }
                        Object result = method.invoke(real, arguments);
                        if (method.getName().equals("step")) {
                            long now = (Long) arguments[0];
                            List<Effect> effects = ((Protocol.Effects) arguments[2]).list();
                            effects.removeIf(effect -> stalls
                                    && effect instanceof Effect.Send send
                                    && send.message() instanceof PbftMessage.PrePrepare
                                    && held.add(new Held(now + HELD_NANOS, effect)));
                            while (!held.isEmpty() && held.getFirst().until() <= now) {
                                effects.add(held.removeFirst().send());
                            }
                        }
                        return result;
                    });
        }
    }
}
