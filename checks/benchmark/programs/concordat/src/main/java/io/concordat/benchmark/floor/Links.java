package io.concordat.benchmark.floor;

import io.concordat.benchmark.load.Loopback;
import io.concordat.benchmark.load.SharedKey;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** The TLS connections of one process, all on one thread. */
final class Links {
    private static final int LONGEST_MESSAGE = 64 << 20;
    private static final boolean EPOLL = Epoll.isAvailable();

    final EventLoop loop =
            new MultiThreadIoEventLoopGroup(1, EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory()).next();

    private final SSLContext tls;

    Links(SharedKey key) throws IOException, GeneralSecurityException {
        tls = key.context();
    }

    void listen(int port, BiConsumer<Channel, Message> receiver) throws InterruptedException {
        var unused = new ServerBootstrap()
                .group(loop)
                .channel(EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .childHandler(pipeline(false, receiver))
                .bind(Loopback.ADDRESS, port)
                .sync();
    }

    Channel connect(int port, BiConsumer<Channel, Message> receiver) throws InterruptedException {
        return new Bootstrap()
                .group(loop)
                .channel(EPOLL ? EpollSocketChannel.class : NioSocketChannel.class)
                .handler(pipeline(true, receiver))
                .connect(Loopback.ADDRESS, port)
                .sync()
                .channel();
    }

    static void send(Channel to, Message message) {
        ByteBuf frame = to.alloc().directBuffer(Integer.BYTES + message.length());
        frame.writeInt(message.length()).writeBytes(message.header()).writeBytes(message.payload());
        var unused = to.writeAndFlush(frame, to.voidPromise());
    }

    private ChannelInitializer<Channel> pipeline(boolean client, BiConsumer<Channel, Message> receiver) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                SSLEngine engine = tls.createSSLEngine();
                engine.setUseClientMode(client);
                engine.setEnabledCipherSuites(new String[] {"TLS_AES_128_GCM_SHA256"});
                channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
                channel.pipeline()
                        .addLast(new SslHandler(engine))
                        .addLast(new LengthFieldBasedFrameDecoder(LONGEST_MESSAGE, 0, Integer.BYTES, 0, Integer.BYTES))
                        .addLast(new SimpleChannelInboundHandler<ByteBuf>() {
                            @Override
                            protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
                                int payload = frame.readableBytes() - Message.HEADER_BYTES;
                                receiver.accept(
                                        channel,
                                        new Message(
                                                ByteBufUtil.getBytes(frame, 0, Message.HEADER_BYTES),
                                                ByteBufUtil.getBytes(frame, Message.HEADER_BYTES, payload)));
                            }
                        });
            }
        };
    }
}
