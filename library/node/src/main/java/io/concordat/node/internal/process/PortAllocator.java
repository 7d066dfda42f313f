package io.concordat.node.internal.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds runs of free ports on loopback, below 32768: above, the kernel gives ports to outgoing connections, and a node
 * that restarts could find its port taken. Processes that run side by side get different ports.
 */
public final class PortAllocator {
    private static final int LOWEST = 10_000;
    private static final int HIGHEST = 32_000;
    private static final int TRIES = 400;
    private static final PortClaims CLAIMS = new PortClaims();

    /** Runs follow each other, because the ports of the last one may not be bound yet. */
    private static int next = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST);

    private PortAllocator() {}

    /** The first of {@code count} consecutive ports that are all free now. */
    public static synchronized int freeRun(int count) {
        for (int i = 0; i < TRIES; i++) {
            int base = next + count <= HIGHEST ? next : LOWEST;
            next = base + count;
            if (!CLAIMS.claim(base, count)) {
                next = PortClaims.nextBlock(base);
            } else if (allFree(base, count)) {
                return base;
            }
        }
        throw new IllegalStateException("no " + count + " consecutive free ports below 32768");
    }

    private static boolean allFree(int base, int count) {
        for (int port = base; port < base + count; port++) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }
}
