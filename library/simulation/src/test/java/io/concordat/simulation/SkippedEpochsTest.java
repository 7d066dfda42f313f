package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.Messages;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.crypto.Signer;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.protocol.ForwardingProtocol;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Group 1 stays in epoch 1 while other groups are created. */
@Tag("slow")
class SkippedEpochsTest {
    // Commands of the simulator's registers.
    private static final int ADD = 2;
    private static final int EMIT = 4;

    private ScriptedChanges script;
    private SimulatedCluster cluster;

    private void start(SimulationPlan plan) {
        script = new ScriptedChanges(
                plan,
                each -> each.changes.groups() == 1
                        && each.changes.idleGroups()
                        && each.changes.revision() == Revisions.NEWEST);
        cluster = script.cluster;
        createGroup();
        awaitRunningMembers();
    }

    private void createGroup() {
        script.change(next -> next.withType(Configurations.TYPE, "0")
                .withGroups(
                        List.of(Configurations.group(next.lastGroup() + 1, 0, next.epoch())), Configurations.TYPE, 0));
    }

    private void awaitRunningMembers() {
        script.until("the members follow", () -> cluster.nodes.stream()
                .allMatch(node -> !node.up() || node.runsIn(script.epoch())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aReturningMemberCompletesTheQuorumForHandoversFromOlderEpochs(String protocol) {
        start(ScriptedChanges.plan(protocol));
        cluster.node(3).cutPower();
        createGroup();
        createGroup();
        script.atFirst(
                HandoverStep.SWITCHING,
                first -> cluster.time.after(0, null, Activity.FAULT, () -> cluster.node(first.number == 1 ? 2 : 1)
                        .cutPower()));
        CompletableFuture<Configuration> renewed = script.administrator.renew(TIMEOUT);
        script.until("the change is certified", () -> cluster.epochs.history().epoch() == 4);
        cluster.node(3).start();
        script.until(
                "it has heard of the change",
                () -> cluster.node(3).files.history().epoch() == 4);
        cluster.node(3).cutPower();
        assertThat(cluster.decisions.present(1).epoch()).isEqualTo(1);
        assertThat(cluster.decisions.present(2).epoch()).isEqualTo(2);

        cluster.node(3).start();

        assertThat(script.await(renewed).epochOf(1)).isEqualTo(4);
        script.heals();
    }

    @Test
    void aRunningReplicaGivesCacheToANewGroup() {
        List<Integer> sizes = new ArrayList<>();
        ProtocolFactory recording = new ProtocolFactory.Forwarding(new RaftFactory()) {
            @Override
            public Protocol start(ProtocolStart start) {
                Protocol real = super.start(start);
                return start.context().group() != 1
                        ? real
                        : new ForwardingProtocol() {
                            @Override
                            protected Protocol delegate() {
                                return real;
                            }

                            @Override
                            public void resizeCache(int bytes) {
                                sizes.add(bytes);
                            }
                        };
            }
        };
        start(ScriptedChanges.plan(recording, 3, Map.of()));
        assertThat(sizes).containsOnly(cluster.limits.entryCacheBytes() / 2);
        sizes.clear();

        createGroup();
        awaitRunningMembers();

        assertThat(cluster.decisions.present(1).epoch()).isOne();
        assertThat(sizes).hasSize(3).containsOnly(cluster.limits.entryCacheBytes() / 3);
    }

    @Test
    void noChangeOvertakesTheHandoverOfAGroup() {
        start(ScriptedChanges.plan("raft"));
        // The change reaches group 1 only through its leader, which group 0 must not need.
        Predicate<SimulatedNode> leadsOnlyGroupOne = node -> node.monitor(1).leads() && !node.monitor.leads();
        for (SimulatedNode node : cluster.nodes) {
            if (node.monitor(1).leads() && node.monitor.leads()) {
                CompletableFuture<?> unused = node.host().orElseThrow().transferLeadership(1, 0);
            }
        }
        script.until("the groups have different leaders", () -> cluster.nodes.stream()
                .anyMatch(leadsOnlyGroupOne));
        SimulatedNode leader =
                cluster.nodes.stream().filter(leadsOnlyGroupOne).findFirst().orElseThrow();
        script.atFirst(HandoverStep.SIGNING, first -> script.isolate(leader, true));
        CompletableFuture<?> unused = script.administrator.renew(TIMEOUT);
        script.until("group 0 has handed over", () -> cluster.epochs.history().epoch() == 2);

        script.renew();

        assertThat(cluster.decisions.lastIndex(1, 2))
                .as("group 1 has run in epoch 2")
                .isLessThan(Long.MAX_VALUE);
    }

    @Test
    void onlyAChangeOfItsOwnEndsTheStateLossOfAGroup() {
        start(ScriptedChanges.plan("raft", 5, Map.of()));
        SimulatedNode wiped = cluster.node(5);
        cluster.node(4).crash();
        wiped.crash();
        wiped.disk.wipe();
        wiped.lostState();
        wiped.start();
        awaitRunningMembers();
        script.pass(1_000);

        createGroup();
        awaitRunningMembers();
        wiped.crash();
        wiped.start();

        script.until("it votes in group 0", () -> wiped.monitor(0).intact());
        script.pass(1_000);
        assertThat(wiped.monitor(1).intact()).isFalse();
        script.renew();
        script.until("it votes in all groups", wiped::intact);
    }

    @Test
    void answersNameTheNewestEpochAndEventsComeAgainForOlderClients() {
        start(ScriptedChanges.plan("raft"));
        List<Long> heard = new ArrayList<>();
        List<Messages.Received> results = new ArrayList<>();
        ClientCore client = clientOfGroup(received -> {
            if (received.answer() instanceof Messages.Answer.Results) {
                results.add(received);
            }
            // As release 0.5 does when it has verified an epoch before the member has.
            return !(received.answer() instanceof Messages.Answer.SessionEvents) || received.epoch() == 2;
        });
        ClientSession session = script.await(client.openSession(TIMEOUT, TIMEOUT, new SessionListener() {
            @Override
            public void event(long number, Bytes event) {
                heard.add(number);
            }

            @Override
            public void lost(String code) {}
        }));
        script.await(session.submit(command(1, EMIT), TIMEOUT)).orThrow();
        createGroup();
        awaitRunningMembers();
        results.clear();

        script.await(session.submit(command(2, ADD), TIMEOUT)).orThrow();

        assertThat(results)
                .as("the first answer counts")
                .map(Messages.Received::epoch)
                .containsExactly(2L);
        script.until("the event arrives", () -> heard.equals(List.of(1L)));
        script.until("the client learns of the new group", () -> client.epoch() == 2);
    }

    private static Bytes command(long number, int kind) {
        return new ByteWriter(21)
                .u64(Long.MAX_VALUE / 2 + number)
                .u8(kind)
                .u32(0)
                .u64(1)
                .toBytes();
    }

    /** It gets only the answers that {@code passes} accepts. */
    private ClientCore clientOfGroup(Predicate<Messages.Received> passes) {
        Incarnation process = new Incarnation(cluster.machines.guest(), 1, "older");
        Signer key = cluster.plan.signatures.signer(cluster.machines.client(0));
        ClientDialer real = cluster.network.dialer(process.process(), process, key.publicKey());
        ClientDialer filtering = new ClientDialer() {
            @Override
            public void close() {
                real.close();
            }

            @Override
            public void dial(int node, Listener listener) {
                real.dial(node, new Listener() {
                    @Override
                    public void opened(Link link) {
                        listener.opened(link);
                    }

                    @Override
                    public void received(Frame frame) {
                        if (assertDoesNotThrow(() -> Messages.Answer.decodeAll(frame, cluster.limits)).stream()
                                .allMatch(passes)) {
                            listener.received(frame);
                        }
                    }

                    @Override
                    public void closed(String code, String message) {
                        listener.closed(code, message);
                    }
                });
            }
        };
        return cluster.newClient(
                filtering,
                key,
                1,
                new SimulatedRuntime(
                        cluster.time, process, new SimulatedRuntime.NodeClock(cluster.time, 0), cluster.random.split()),
                task -> cluster.time.after(1_000, process, Activity.WORKLOAD, task));
    }
}
