package io.concordat.net.internal.client;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.handshake.ServerHandshake;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.Transport.ClientReceiver;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets the clients of this JVM that have the member's own client key reach it without a socket. They take no file
 * descriptor, so the limits on connections do not count them. Thread-safe.
 */
public final class DirectPort {
    private static final Map<Address, DirectPort> OPEN = new ConcurrentHashMap<>();

    private final Endpoint endpoint;
    private final ClientReceiver receiver;
    private final IoLoops loops;
    private final Address address;
    private final Set<DirectConnection> connections = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    private record Address(Bytes cluster, int node, Bytes key) {}

    public DirectPort(Endpoint endpoint, ClientPort sockets, IoLoops loops, Bytes key) {
        this.endpoint = endpoint;
        this.receiver = sockets.receiver();
        this.loops = loops;
        this.address = new Address(endpoint.cluster(), endpoint.self(), key);
    }

    public void open() {
        OPEN.put(address, this);
    }

    /** Null if the client must use a socket. That is also how it learns why a member does not admit it. */
    public static @Nullable DirectPort find(Bytes cluster, int node, Bytes key) {
        DirectPort port = OPEN.get(new Address(cluster, node, key));
        return port != null && port.admitsKey() ? port : null;
    }

    private boolean admitsKey() {
        return !endpoint.tls() || endpoint.enrolment().client(address.key);
    }

    public DirectConnection connect(ClientDialer.Listener listener) {
        DirectConnection connection = new DirectConnection(endpoint, address.key, receiver, listener, loops.next());
        connection.open();
        connection.keepIn(connections);
        // An epoch or the end of the port may have come in between.
        review();
        return connection;
    }

    /** Applies a new epoch to the open connections. */
    public void review() {
        if (closed) {
            connections.forEach(connection -> connection.close("the member has stopped"));
        } else if (!admitsKey()) {
            connections.forEach(connection -> connection.end(ServerHandshake.NOT_ENROLLED));
        }
    }

    public void close() {
        closed = true;
        OPEN.remove(address, this);
        review();
    }
}
