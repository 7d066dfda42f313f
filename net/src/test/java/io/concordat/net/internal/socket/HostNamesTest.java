package io.concordat.net.internal.socket;

import static java.net.InetSocketAddress.createUnresolved;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.net.NettyTransport;
import io.concordat.net.Recorder;
import io.concordat.net.TestCluster;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes that know each other by names, with a name service that the test controls. */
@Timeout(60)
class HostNamesTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final TestCluster cluster = new TestCluster(false, 3);
    private final Map<String, List<InetAddress>> records = new ConcurrentHashMap<>();
    private final Semaphore slowAnswers = new Semaphore(0);
    private final AtomicInteger slowLookups = new AtomicInteger();
    private final Recorder one = new Recorder(1);

    @AfterEach
    void close() throws Exception {
        slowAnswers.release(1000);
        cluster.close();
    }

    @Test
    void aNameThatDoesNotResolveYetIsReportedAndLookedUpAgain() throws Exception {
        NettyTransport first = dialling("two", listening(2, LOOPBACK, 0));
        TestCluster.await(() -> first.refusal(2).isPresent());
        assertThat(first.refusal(2).orElseThrow().message()).isEqualTo("the host name 'two' does not resolve");
        records.put("two", List.of(LOOPBACK));
        one.await("connected 2");
    }

    @Test
    void aNodeIsFoundAtItsNewAddressAndAlsoWhileTheNameServiceFails() throws Exception {
        records.put("two", List.of(LOOPBACK));
        NettyTransport before = listening(2, LOOPBACK, 0);
        int port = before.peerAddress().getPort();
        NettyTransport first = dialling("two", before);
        one.await("connected 2");

        NettyTransport moved = listening(2, TestCluster.secondLoopback(), port);
        records.put("two", List.of(TestCluster.secondLoopback()));
        before.close();
        one.await("connected 2");

        records.clear();
        first.locate(2, named("two", listening(2, TestCluster.secondLoopback(), 0)));
        moved.close();
        one.await("connected 2");
        TestCluster.await(() -> first.refusal(2).isEmpty());
    }

    @Test
    void aNodeIsFoundBehindAnAddressWhereNothingListens() throws Exception {
        records.put("two", List.of(TestCluster.secondLoopback(), LOOPBACK));
        dialling("two", listening(2, LOOPBACK, 0));
        assertThat(one.next().what()).isEqualTo("connected 2");
    }

    @Test
    void aNodeIsFoundBehindAnAddressWhereAnotherNodeListens() throws Exception {
        NettyTransport second = listening(2, LOOPBACK, 0);
        listening(3, TestCluster.secondLoopback(), second.peerAddress().getPort());
        records.put("two", List.of(TestCluster.secondLoopback(), LOOPBACK));
        NettyTransport first = dialling("two", second);
        one.await("connected 2");
        TestCluster.await(() -> first.refusal(2).isEmpty());
    }

    @Test
    void aSlowNameDelaysNoOtherAndHasOneLookup() throws Exception {
        records.put("slow", List.of(LOOPBACK));
        records.put("three", List.of(LOOPBACK));
        NettyTransport first = dialling("slow", listening(2, LOOPBACK, 0));
        TestCluster.await(() -> slowLookups.get() > 0);
        first.locate(3, named("three", listening(3, LOOPBACK, 0)));
        assertThat(one.next().what()).isEqualTo("connected 3");
        assertThat(slowLookups).hasValue(1);
        slowAnswers.release();
        one.await("connected 2");
    }

    @Test
    void anIpv6AddressIsAcceptedWithAndWithoutBrackets() throws Exception {
        // Where IPv6 is switched off, as in many containers, only the mapped form reaches a socket.
        boolean ipv6 = NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null;
        String literal = ipv6 ? "::1" : "::ffff:127.0.0.1";
        NettyTransport first = dialling(literal, listening(2, InetAddress.getByName(literal), 0));
        assertThat(one.next().what()).isEqualTo("connected 2");
        first.locate(3, named("[" + literal + "]", listening(3, InetAddress.getByName(literal), 0)));
        assertThat(one.next().what()).isEqualTo("connected 3");
    }

    @Test
    void aPortThatCannotBeOpenedNamesTheCause() {
        assertThatThrownBy(() -> bound(1, createUnresolved("one", 7400)))
                .hasMessageStartingWith("cannot listen on one:7400: the host name 'one' does not resolve")
                .hasCauseInstanceOf(BindException.class);
        InetSocketAddress taken = listening(2, LOOPBACK, 0).peerAddress();
        assertThatThrownBy(() -> bound(1, taken)).hasMessageContainingAll(":" + taken.getPort(), "has this port");
    }

    @Test
    void aNodeChoosesTheAddressOfItsNameThatThisHostHas() throws Exception {
        records.put("one", List.of(InetAddress.getByName("192.0.2.1"), LOOPBACK));
        assertThat(ListenAddress.resolve(createUnresolved("one", 7400), this::lookUp))
                .isEqualTo(TestCluster.loopback(7400));
    }

    @Test
    void socketsWithoutEpollHaveTheSameKeepAlive() {
        SocketKind nio = SocketKind.nio();
        try (IoLoops loops = new IoLoops("nio", 1, nio, this::lookUp)) {
            Channel channel = loops.client()
                    .handler(new ChannelInboundHandlerAdapter())
                    .register()
                    .syncUninterruptibly()
                    .channel();
            assertThat(nio.keepAlive().keySet())
                    .map(option -> channel.config().getOption(option))
                    .containsExactlyInAnyOrder(5, 2, 3);
        }
    }

    private NettyTransport dialling(String name, NettyTransport second) {
        NettyTransport first = bound(1, TestCluster.loopback(0));
        first.locate(2, named(name, second));
        first.start(one, one);
        return first;
    }

    private NettyTransport listening(int node, InetAddress address, int port) {
        NettyTransport transport = bound(node, new InetSocketAddress(address, port));
        Recorder recorder = new Recorder(node);
        transport.start(recorder, recorder);
        return transport;
    }

    /** The other tests use epoll where there is one. */
    private NettyTransport bound(int node, InetSocketAddress address) {
        return cluster.bound(cluster.config(node, address), SocketKind.nio(), this::lookUp);
    }

    private static InetSocketAddress named(String name, NettyTransport transport) {
        return createUnresolved(name, transport.peerAddress().getPort());
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        if (host.equals("slow")) {
            slowLookups.incrementAndGet();
            slowAnswers.acquireUninterruptibly();
        }
        List<InetAddress> found = records.get(host);
        if (found == null) {
            throw new UnknownHostException(host);
        }
        return found.toArray(InetAddress[]::new);
    }
}
