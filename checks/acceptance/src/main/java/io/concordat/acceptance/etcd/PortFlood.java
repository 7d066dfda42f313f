package io.concordat.acceptance.etcd;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.internal.Release;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.net.internal.frame.FrameCodec.FrameDecoder;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.net.internal.tls.TlsIdentity;
import io.concordat.net.internal.trust.Hello;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.Services;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.counter.CounterClient.CounterResult;
import io.concordat.services.counter.CounterMessages;
import io.concordat.transport.Frame;
import io.concordat.transport.wire.ClientWire;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Loads the native port and the HTTP port of a cluster of one node, for etcd-large.sh: PortFlood DIRECTORY SCALE. It
 * prints "connected", and floods when it has read a line. A correct client with another key writes meanwhile. At the
 * end of its input it prints what all clients saw, as JSON.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The node may close any of these connections.
public final class PortFlood {
    private static final int REQUEST_BYTES = 1_500_000;
    private static final int COUNTERS = 500;
    private static final int LISTS_EACH = 20;

    private final ClusterFile cluster;
    private final ClientFile client;
    private final TlsIdentity identity;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Map<String, Object> seen = new ConcurrentSkipListMap<>();

    private PortFlood(Path directory) {
        cluster = ClusterFile.read(directory.resolve(ClusterFile.NAME));
        client = ClientFile.read(directory.resolve(ClientFile.NAME));
        identity = new TlsIdentity(client.key());
    }

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        int each = (int) Math.max(40, 350 * Double.parseDouble(args[1]));
        PortFlood flood = new PortFlood(directory);
        try (ConcordatClient correct = ConcordatClient.connect(directory.resolve(ClientFile.ADMIN))) {
            CounterClient counters = correct.counters();
            IntStream.range(0, COUNTERS)
                    .mapToObj(i -> counters.add(i + "x".repeat(250), 1))
                    .toList()
                    .forEach(CompletableFuture::join);
            List<Channel> senders = flood.connect(each);
            List<Channel> readers = flood.connect(each);
            System.out.println("connected");
            System.in.read();

            CompletableFuture<Void> ended = CompletableFuture.runAsync(() -> {
                try {
                    flood.beginRequests(senders);
                    flood.askWithoutReading(readers);
                    flood.scrapeWithoutReading(3 * each);
                    System.in.readAllBytes();
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            while (!ended.isDone()) {
                CounterResult result = counters.add("correct", 1).join();
                flood.count(result instanceof CounterResult.Value ? "correctWrites" : "wrong: " + result);
                TimeUnit.MILLISECONDS.sleep(100);
            }
            ended.join();
        }
        System.out.println(Json.of(flood.seen));
        System.exit(0);
    }

    private void count(String what) {
        seen.merge(what, 1, (sum, one) -> (int) sum + (int) one);
    }

    /** One after the other, because the port takes only so many handshakes in a second. */
    private List<Channel> connect(int count) {
        ClusterFile.NodeEntry node = cluster.node(1);
        Hello hello = new Hello(
                1,
                1,
                cluster.id(),
                Hello.ConnectionRole.CLIENT,
                0,
                1,
                null,
                0,
                Hello.NO_FACTS,
                new TreeMap<>(),
                client.key().publicKey(),
                0,
                Bytes.EMPTY,
                Release.NUMBER);
        List<Channel> channels = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            CompletableFuture<Channel> greeted = new CompletableFuture<>();
            new Bootstrap()
                    .group(loops)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.SO_RCVBUF, 4_096)
                    .handler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            channel.pipeline()
                                    .addLast(new SslHandler(identity.diallingAnyKey()))
                                    .addLast(new FrameDecoder(4 << 20, 64 << 10), new Answers(greeted));
                        }
                    })
                    .connect(node.host(), node.clientPort())
                    .syncUninterruptibly()
                    .channel()
                    .writeAndFlush(wire(hello.toFrame()));
            channels.add(greeted.join());
            count("connections");
        }
        return channels;
    }

    private static ByteBuf wire(Frame frame) {
        return FrameEncoder.encode(UnpooledByteBufAllocator.DEFAULT, frame);
    }

    /** Each sends all of a large request but its last byte. */
    private void beginRequests(List<Channel> senders) {
        ByteBuf whole = wire(Frame.of(Frame.Kind.BUNDLE, 0, Bytes.EMPTY, Bytes.wrap(new byte[REQUEST_BYTES])));
        ByteBuf begun = Unpooled.unreleasableBuffer(Unpooled.copiedBuffer(whole.slice(0, whole.readableBytes() - 1)));
        senders.forEach(sender -> sender.writeAndFlush(begun.duplicate()));
    }

    /**
     * Each asks for lists of all counters, and then for one more every second. The node notices nothing until the
     * kernel's buffer for the socket is full, and it refuses most of the first burst as BUSY.
     */
    private void askWithoutReading(List<Channel> readers) {
        Bytes list = Bytes.concat(
                Services.prefix("counter"),
                CounterMessages.encode(new CounterMessages.CounterList.Request(Bytes.EMPTY, Bytes.EMPTY)));
        for (Channel reader : readers) {
            reader.config().setAutoRead(false);
            AtomicInteger ids = new AtomicInteger();
            Runnable ask = () -> {
                Bytes header = Protobuf.encode(ClientWire.Query.newBuilder().setId(ids.incrementAndGet()));
                reader.writeAndFlush(wire(Frame.of(Frame.Kind.QUERY, 0, header, list)));
            };
            for (int i = 0; i < LISTS_EACH; i++) {
                ask.run();
            }
            reader.eventLoop().scheduleWithFixedDelay(ask, 1, 1, TimeUnit.SECONDS);
        }
    }

    private void scrapeWithoutReading(int count) throws IOException {
        ClusterFile.NodeEntry node = cluster.node(1);
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket(node.host(), node.peerPort() + 2);
            sockets.add(socket);
            socket.getOutputStream().write("GET /metrics HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        for (Socket socket : sockets) {
            try (socket) {
                String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
                count(status.isEmpty() ? "scrapesEvicted" : "scrapes" + status.substring(9));
            } catch (IOException reset) {
                count("scrapesEvicted");
            }
        }
    }

    private final class Answers extends SimpleChannelInboundHandler<Frame> {
        private final CompletableFuture<Channel> greeted;

        Answers(CompletableFuture<Channel> greeted) {
            this.greeted = greeted;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Frame frame) throws MalformedException {
            if (frame.kind() == Frame.Kind.HELLO) {
                greeted.complete(context.channel());
            } else if (frame.kind() == Frame.Kind.REJECT) {
                count("refused" + Hello.RejectReason.decode(frame.header()).code());
                context.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            greeted.completeExceptionally(new IOException("the node has closed the connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            count("connectionsReset");
            context.close();
        }
    }
}
