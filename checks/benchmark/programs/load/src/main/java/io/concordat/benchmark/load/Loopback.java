package io.concordat.benchmark.load;

import java.net.InetAddress;

/** The only address that the benchmark binds or connects to. */
public final class Loopback {
    public static final String HOST = "127.0.0.1";
    public static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

    private Loopback() {}

    public static String at(int port) {
        return HOST + ":" + port;
    }
}
