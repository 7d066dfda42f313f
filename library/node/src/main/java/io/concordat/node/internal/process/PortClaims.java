package io.concordat.node.internal.process;

import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps processes from choosing the same ports. A TCP port looks free before its node starts and while it restarts,
 * so a process claims a whole block by binding the block's first UDP port. The claim ends with the process at the
 * latest. Not thread-safe.
 */
public final class PortClaims {
    private static final int BLOCK = 100;

    /** Older claims are given up, so that a long-lived process leaves ports for others. */
    private static final int MOST = 20;

    private final Map<Integer, DatagramSocket> held = new LinkedHashMap<>();

    /** The first port of the block after that of {@code port}. */
    public static int nextBlock(int port) {
        return port - port % BLOCK + BLOCK;
    }

    /** False if one of the ports lies in a block of another process. */
    public boolean claim(int first, int count) {
        for (int block = first - first % BLOCK; block < first + count; block += BLOCK) {
            if (!held.containsKey(block) && !bind(block)) {
                return false;
            }
        }
        return true;
    }

    private boolean bind(int block) {
        try {
            held.put(block, new DatagramSocket(block, InetAddress.getLoopbackAddress()));
        } catch (SocketException e) {
            // On a host that forbids UDP, no other process has a claim either.
            return !(e instanceof BindException);
        }
        if (held.size() > MOST) {
            Iterator<DatagramSocket> oldest = held.values().iterator();
            oldest.next().close();
            oldest.remove();
        }
        return true;
    }
}
