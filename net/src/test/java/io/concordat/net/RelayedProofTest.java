package io.concordat.net;

import static io.concordat.net.internal.certificate.TlsCertificates.Required.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.net.TestAuthority.Issued;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.frame.FrameCodec.FrameDecoder;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.tls.TlsIdentity;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.platform.internal.DescriptorBudget.Port;
import io.concordat.transport.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.ImmediateExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The hardest case for the proof of the enrolled key: the node, the client and a third party all have the same
 * wildcard certificate and its private key. The third party speaks TLS with the JDK's sockets.
 */
@Timeout(60)
class RelayedProofTest {
    private static final String REFUSED = "WRONG_IDENTITY: the proof of its key was not made for this connection";

    private static TlsCertificates wildcard;
    private static SSLContext third;

    private final CertifiedCluster cluster = new CertifiedCluster();
    private final Recorder two = new Recorder(22);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private NettyTransport node;

    @BeforeAll
    static void shareOneCertificate(@TempDir Path home) throws Exception {
        TestAuthority company = TestAuthority.named("company");
        Issued issued = company.issue("*.example.com", "EC");
        wildcard = issued.ofMember(home, ALL, company);
        KeyStore store = issued.store("");
        store.setCertificateEntry("root", company.root());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        third = SSLContext.getInstance("TLSv1.3");
        third.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    }

    @BeforeEach
    void start() {
        node = cluster.start(2, wildcard, two);
    }

    @AfterEach
    void close() throws Exception {
        threads.shutdownNow();
        cluster.close();
    }

    @Test
    void aRelayThatTerminatesTlsOnBothSidesIsRefused() throws Exception {
        try (ServerSocket relay = listen()) {
            Future<?> unused = threads.submit(() -> {
                try (SSLSocket client = accept(relay);
                        SSLSocket server = connect(node.clientAddress())) {
                    Future<?> back =
                            threads.submit(() -> server.getInputStream().transferTo(client.getOutputStream()));
                    client.getInputStream().transferTo(server.getOutputStream());
                    return back.cancel(true);
                }
            });

            assertThat(dial(relay)).startsWith(REFUSED);
        }
        assertThat(two.quiet()).isTrue();
        assertThat(cluster.dial(wildcard)).isEqualTo(CertifiedCluster.WELCOME);
    }

    @Test
    void theRecordedProofOfANodeConvincesNoClient() throws Exception {
        byte[] recorded;
        try (SSLSocket earlier = connect(node.clientAddress())) {
            recorded = readFrame(earlier);
        }
        try (ServerSocket impostor = listen()) {
            Future<byte[]> heard = threads.submit(() -> {
                try (SSLSocket client = accept(impostor)) {
                    client.getOutputStream().write(recorded);
                    return readFrame(client);
                }
            });

            assertThat(dial(impostor)).startsWith(REFUSED);
            assertThat(heard.get()).as("neither a proof nor a hello").isEmpty();
        }
    }

    /** Node 3 is a member, so the client rightly proves its key to it. */
    @Test
    void aMemberCannotPassOnTheProofOfItsClientToAnotherMember() throws Exception {
        CompletableFuture<Frame> proof = new CompletableFuture<>();
        IoLoops loops = new IoLoops("member", 1);
        try (SSLSocket toNode = connect(node.clientAddress())) {
            readFrame(toNode);
            cluster.dial(cluster.plain.client, wildcard, 3, listenAsThird(loops, proof));
            send(toNode, encoded(proof.get()), hello(0, ConnectionRole.CLIENT));

            assertThat(readFrame(toNode)).isEmpty();
        } finally {
            loops.close();
        }
        assertThat(two.quiet()).isTrue();
        assertThat(node.counters().refused.sum()).isEqualTo(1);
    }

    /** The node's own key would be entitled to the epochs. */
    @Test
    void aNodeDoesNotAcceptItsOwnProofBack() throws Exception {
        try (SSLSocket toNode = connect(node.peerAddress())) {
            send(toNode, readFrame(toNode), hello(1, ConnectionRole.EPOCHS));

            assertThat(readFrame(toNode)).isEmpty();
        }
        assertThat(node.counters().refused.sum()).isEqualTo(1);
    }

    @Test
    void aHelloWithoutAProofIsRefused() throws Exception {
        try (SSLSocket toNode = connect(node.peerAddress())) {
            readFrame(toNode);
            send(toNode, hello(1, ConnectionRole.PEER));

            assertThat(readFrame(toNode)).isEmpty();
        }
        assertThat(node.counters().malformed.sum()).isEqualTo(1);
    }

    @Test
    void whoOffersNoCertificatesSeesThatOfTheNodeAndIsRefused() throws Exception {
        InetSocketAddress port = node.peerAddress();
        try (SSLSocket plain = (SSLSocket) third.getSocketFactory().createSocket(port.getAddress(), port.getPort())) {
            send(plain, hello(1, ConnectionRole.EPOCHS));

            assertThat(plain.getSession().getPeerPrincipal().getName()).isEqualTo("CN=*.example.com");
            assertThat(readFrame(plain))
                    .asString(StandardCharsets.ISO_8859_1)
                    .contains("the node requires certificates");
        }
    }

    /** Keeps the first frame of a client, and hangs up. */
    private InetSocketAddress listenAsThird(IoLoops loops, CompletableFuture<Frame> first) {
        TlsIdentity member = new TlsIdentity(cluster.plain.keys.get(3), wildcard);
        ChannelInboundHandlerAdapter keeper = new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object frame) {
                first.complete((Frame) frame);
                Future<?> unused = ctx.close();
            }
        };
        return (InetSocketAddress) loops.server(Port.CLIENT)
                .option(ChannelOption.AUTO_READ, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        FrameDecoder frames = new FrameDecoder(4_096, 4_096);
                        member.accept(channel, ImmediateExecutor.INSTANCE, frames);
                        channel.pipeline()
                                .addAfter(channel.pipeline().context(frames).name(), null, keeper);
                    }
                })
                .bind(TestCluster.loopback(0))
                .syncUninterruptibly()
                .channel()
                .localAddress();
    }

    private String dial(ServerSocket asNodeTwo) throws Exception {
        return cluster.dial(cluster.plain.client, wildcard, 2, (InetSocketAddress) asNodeTwo.getLocalSocketAddress());
    }

    private byte[] hello(int from, ConnectionRole role) {
        return encoded(IdentityTest.hello(from, role, cluster.plain.client).toFrame());
    }

    private static ServerSocket listen() throws IOException {
        return third.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static SSLSocket accept(ServerSocket port) throws IOException {
        return secured((SSLSocket) port.accept());
    }

    private static SSLSocket connect(InetSocketAddress port) throws IOException {
        return secured((SSLSocket) third.getSocketFactory().createSocket(port.getAddress(), port.getPort()));
    }

    private static SSLSocket secured(SSLSocket socket) throws IOException {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"concordat-ca/1"});
        parameters.setNeedClientAuth(true);
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /** In one write, because the node may close after the first frame. */
    private static void send(SSLSocket socket, byte[]... frames) throws IOException {
        ByteBuffer all = ByteBuffer.allocate(4_096);
        for (byte[] frame : frames) {
            all.put(frame);
        }
        socket.getOutputStream().write(all.array(), 0, all.position());
    }

    /** Empty at the end of the connection. */
    private static byte[] readFrame(SSLSocket socket) throws IOException {
        byte[] fixed = socket.getInputStream().readNBytes(Frame.FIXED_LENGTH);
        if (fixed.length == 0) {
            return fixed;
        }
        int length = ByteBuffer.wrap(fixed).getInt(8) + ByteBuffer.wrap(fixed).getInt(12);
        return ByteBuffer.allocate(fixed.length + length)
                .put(fixed)
                .put(socket.getInputStream().readNBytes(length))
                .array();
    }

    private static byte[] encoded(Frame frame) {
        ByteBuf bytes = FrameEncoder.encode(ByteBufAllocator.DEFAULT, frame);
        try {
            return ByteBufUtil.getBytes(bytes);
        } finally {
            bytes.release();
        }
    }
}
