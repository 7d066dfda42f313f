package io.concordat.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** Passes connections on to one address, in small packets. */
final class TcpProxy implements AutoCloseable {
    static final int PLENTY = 1_000_000;
    private static final int PACKET_BYTES = 100;

    /** Each packet towards the target takes one permit. */
    final Semaphore packets = new Semaphore(PLENTY);

    final Semaphore packetsBack = new Semaphore(PLENTY);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> dead = ConcurrentHashMap.newKeySet();

    TcpProxy(InetSocketAddress target) throws IOException {
        var unused = threads.submit(() -> accept(target));
    }

    InetSocketAddress address() {
        return TestCluster.loopback(server.getLocalPort());
    }

    /** The present connections stay open, but pass on nothing more, not even their end. New ones work. */
    void silenceConnections() {
        dead.addAll(sockets);
    }

    private Void accept(InetSocketAddress target) throws IOException {
        while (true) {
            Socket near = server.accept();
            sockets.add(near);
            Socket far = new Socket(target.getAddress(), target.getPort());
            sockets.add(far);
            var unusedThere = threads.submit(() -> pass(near, far, packets));
            var unusedBack = threads.submit(() -> pass(far, near, packetsBack));
        }
    }

    private Void pass(Socket from, Socket to, Semaphore allowed) throws IOException, InterruptedException {
        try (from) {
            to.setTcpNoDelay(true);
            byte[] packet = new byte[PACKET_BYTES];
            int length;
            while ((length = from.getInputStream().read(packet)) > 0) {
                if (!dead.contains(to)) {
                    allowed.acquire();
                    to.getOutputStream().write(packet, 0, length);
                }
            }
            return null;
        } finally {
            if (!dead.contains(to)) {
                to.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
