package example.parts;

import static example.parts.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.parts.Shipping.Order;
import example.parts.Shipping.Parcel;
import io.concordat.api.Node;
import io.concordat.node.TestCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Request ids and an outbox when the state of one member differs. */
@Tag("slow")
@Timeout(300)
class DifferingPartsTest {
    private final AtomicInteger wrongMember = new AtomicInteger();
    private final Set<String> received = new CopyOnWriteArraySet<>();

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aLeaderWithAWrongStateLosesNoMessage(String protocol) throws Exception {
        TestCluster.Builder members = protocol.equals("raft") ? TestCluster.raft(3) : TestCluster.pbft(4);
        members.allowDifferingStates()
                .hostPerMember(
                        "shop",
                        member -> () -> new Shipping() {
                            @Override
                            List<Parcel> pack(Order order) {
                                return wrongMember.compareAndSet(member, 0)
                                        ? Collections.nCopies(5, new Parcel("wrong"))
                                        : super.pack(order);
                            }
                        });
        try (TestCluster cluster = members.start()) {
            List<Node> nodes = cluster.members().stream().map(cluster::node).toList();
            nodes.forEach(node -> Shipping.RELAY.start(node, "shop", this::receive));
            ship(cluster, "a");
            ship(cluster, "b");

            int first = cluster.leader("shop");
            for (String id : List.of("c", "d")) {
                // Under Raft the same member errs twice, so what it noted before its repair must not count.
                cluster.node(cluster.leader("shop"))
                        .transferLeadership("shop", first)
                        .get();
                wrongMember.set(cluster.leader("shop"));
                ship(cluster, id);
                for (Node node : nodes) {
                    eventually("the member has the right state", () -> isDrained(node));
                }
            }
            cluster.set("snapshot.every-commands", "77777");
            ship(cluster, "e");
            cluster.stop(cluster.leader("shop"));
            ship(cluster, "f");

            assertThat(received).containsExactly("1 a", "2 b", "3 c", "4 d", "5 e", "6 f");
        }
    }

    @Test
    void aSwitchToPbftIsRefusedUntilTheOutboxTrustsTheMembers() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(4).host("shop", Shipping.Distrusting::new).start()) {
            assertThatThrownBy(() -> cluster.set("protocol", "pbft")).hasMessageContaining("trustingMembers()");
        }
        try (TestCluster cluster =
                TestCluster.raft(4).host("shop", Shipping::new).start()) {
            cluster.members().forEach(member -> Shipping.RELAY.start(cluster.node(member), "shop", this::receive));
            cluster.set("protocol", "pbft");
            ship(cluster, "a");
            assertThat(received).containsExactly("1 a");
        }
    }

    private boolean isDrained(Node node) {
        return wrongMember.get() == 0
                && node.ready()
                && node.group("shop", Shipping.CODEC)
                        .queryStale(new Shipping.Unsent(), 0)
                        .handle((reply, refusal) -> reply instanceof Shipping.Waiting waiting
                                && waiting.parcels().isEmpty())
                        .join();
    }

    private void receive(String origin, long number, Parcel parcel) {
        received.add(number + " " + parcel.id());
    }

    private void ship(TestCluster cluster, String id) throws Exception {
        int before = received.size();
        order(cluster, id);
        eventually("the message arrives", () -> received.size() > before);
        assertThat(received).last().isEqualTo((before + 1) + " " + id);
    }

    private static void order(TestCluster cluster, String id) throws Exception {
        cluster.group("shop", Shipping.CODEC)
                .within(Duration.ofMinutes(2))
                .call(new Order(id))
                .get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReportShowsTheDifferingMessageOrTheIdWithItsReply(boolean messageDiffers) {
        TestCluster.Builder members = TestCluster.raft(3)
                .hostPerMember(
                        "shop",
                        member -> () -> new Shipping() {
                            @Override
                            List<Parcel> pack(Order order) {
                                return List.of(new Parcel(messageDiffers && member == 2 ? "wrong" : "right"));
                            }

                            @Override
                            Accepted accept(long number) {
                                return new Accepted(!messageDiffers && member == 2 ? -1 : number);
                            }
                        });
        String[] expected = messageDiffers
                ? new String[] {"key '1' of map 'out'", "Parcel[id=wrong]", "Parcel[id=right]"}
                : new String[] {"key '7f3a' of map 'ids'", "Accepted[number=-1]", "Accepted[number=1]"};

        assertThatThrownBy(() -> {
                    try (TestCluster cluster = members.start()) {
                        order(cluster, "7f3a");
                        cluster.assertEqualStates();
                    }
                })
                .hasMessageContainingAll(expected);
    }
}
