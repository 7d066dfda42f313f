package io.concordat.transport.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.config.Settings;
import io.concordat.engine.conformance.DrivenLoop;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import io.concordat.transport.Transport.PeerReceiver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The network within a process keeps the promises of the one outside. */
class InProcessNetworkTest {
    private static final int BOUND = 1_000;

    private final DrivenLoop loop = new DrivenLoop();
    private final InProcessNetwork network = new InProcessNetwork(BOUND);
    private final Recorder one = new Recorder("1");
    private final Recorder two = new Recorder("2");
    private final Transport first = network.transport(1, loop);
    private final Transport second = network.transport(2, loop);

    /** Notes what a node or a client receives. */
    private static final class Recorder implements PeerReceiver, ClientReceiver, ClientDialer.Listener {
        final String name;
        final List<String> received = new ArrayList<>();
        Flow flow;
        ClientConnection client;
        ClientDialer.Link link;
        boolean pauses;

        Recorder(String name) {
            this.name = name;
        }

        @Override
        public PeerHello hello(int node) {
            return new PeerHello(new SignedStart(node, Long.parseLong(name), Bytes.EMPTY), SignedStart.NONE);
        }

        @Override
        public void connected(int node, PeerHello theirs) {
            received.add("connected " + node + " " + theirs.incarnation());
        }

        @Override
        public void disconnected(int node, boolean reset) {
            received.add("disconnected " + node);
        }

        @Override
        public void received(int node, Lane lane, Frame frame, Flow from) {
            flow = from;
            received.add(node + " " + lane + " " + frame.joinedPayload().toUtf8());
            if (pauses) {
                from.pause();
            }
        }

        @Override
        public void opened(ClientConnection connection) {
            client = connection;
            received.add("client " + connection.clientKey().toUtf8());
        }

        @Override
        public void received(ClientConnection connection, Frame frame) {
            received.add("asked " + frame.joinedPayload().toUtf8());
        }

        @Override
        public void closed(ClientConnection connection) {
            received.add("client gone");
        }

        @Override
        public void opened(ClientDialer.Link opened) {
            link = opened;
            received.add("opened");
        }

        @Override
        public void received(Frame frame) {
            received.add("answer " + frame.joinedPayload().toUtf8());
        }

        @Override
        public void closed(String code, String message) {
            received.add("closed " + code);
        }
    }

    private void start() {
        first.start(one, one);
        second.start(two, two);
        loop.runAll();
        assertThat(one.received).containsExactly("connected 2 2");
        assertThat(two.received).containsExactly("connected 1 1");
        one.received.clear();
        two.received.clear();
    }

    @Test
    void framesArriveInOrderPerLaneAndNothingAfterADeparture() {
        start();
        first.send(2, Lane.CONTROL, frame("a"));
        first.send(2, Lane.CONTROL, frame("b"));
        loop.runAll();
        assertThat(two.received).containsExactly("1 CONTROL a", "1 CONTROL b");
        first.send(2, Lane.BULK, frame("lost"));
        first.close();
        first.send(2, Lane.BULK, frame("lost too"));
        loop.runAll();
        assertThat(two.received).endsWith("disconnected 1").doesNotContain("1 BULK lost", "1 BULK lost too");
    }

    @Test
    void aPausedLaneKeepsABoundedNumberOfBytesAndHoldsUpNoOther() {
        start();
        two.pauses = true;
        for (int i = 0; i < 100; i++) {
            first.send(2, Lane.REPLICATION, frame("entry " + i));
            loop.runAll();
        }
        assertThat(two.received).containsExactly("1 REPLICATION entry 0");
        PeerReceiver.Flow replication = two.flow;
        first.send(2, Lane.CONTROL, frame("heartbeat"));
        loop.runAll();
        assertThat(two.received).contains("1 CONTROL heartbeat");
        two.pauses = false;
        replication.resume();
        loop.runAll();
        assertThat(two.received).contains("1 REPLICATION entry 1").hasSizeBetween(20, 40);
    }

    @Test
    void aClientTalksToANodeUntilEitherLeaves() {
        start();
        ClientDialer dialer = network.dialer(Bytes.utf8("key"), true, loop);
        Recorder client = new Recorder("9");
        dialer.dial(1, client);
        loop.runAll();
        client.link.send(frame("question"));
        loop.runAll();
        one.client.send(frame("42"));
        loop.runAll();
        assertThat(one.received).containsExactly("client key", "asked question");
        assertThat(client.received).containsExactly("opened", "answer 42");
        first.close();
        loop.runAll();
        assertThat(client.received).endsWith("closed CONNECTION_LOST");
        assertThat(one.received).endsWith("client gone");
        dialer.dial(1, client);
        loop.runAll();
        assertThat(client.received.subList(3, 4)).containsExactly("closed CONNECTION_LOST");
    }

    @Test
    void aClientThatDoesNotReadIsCutOff() {
        start();
        Recorder client = new Recorder("9");
        network.dialer(Bytes.utf8("key"), false, loop).dial(1, client);
        loop.runAll();
        for (int i = 0; i < 100; i++) {
            one.client.send(frame("flood"));
        }
        loop.runAll();
        assertThat(client.received).endsWith("closed CONNECTION_LOST");
    }

    @Test
    void nodesAndClientKeysComeAndGoWhileItRuns() {
        start();
        Bytes revoked = Bytes.utf8("r".repeat(32));
        Bytes promoted = Bytes.utf8("p".repeat(32));
        Recorder client = new Recorder("9");
        network.dialer(revoked, true, loop).dial(1, client);
        network.dialer(promoted, false, loop).dial(2, new Recorder("8"));
        Recorder three = new Recorder("3");
        network.transport(3, loop).start(three, three);
        loop.runAll();
        assertThat(three.received).containsExactlyInAnyOrder("connected 1 1", "connected 2 2");
        assertThat(two.client.admin()).isFalse();

        Roster roster = new Roster("raft", List.of(new ClusterMember(1, Bytes.wrap(new byte[32]), true, "", 0, 0, "")));
        network.follow(Configuration.first(
                        roster, List.of(new EnrolledClient("", promoted, true)), List.of(), Settings.of(Map.of()), 2)
                .next());
        network.dialer(revoked, true, loop).dial(3, client);
        loop.runAll();
        assertThat(client.received).containsExactly("opened", "closed WRONG_IDENTITY", "closed WRONG_IDENTITY");
        assertThat(two.client.admin()).isTrue();
        assertThat(two.received).doesNotContain("client gone");
    }

    private static Frame frame(String text) {
        return Frame.of(Frame.Kind.PEER, 0, Bytes.EMPTY, Bytes.utf8(text));
    }
}
