package io.concordat.client.internal.link;

import io.concordat.error.ErrorCode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** At most one connection to each node, for all sessions and requests of a client. Confined to the client's loop. */
public final class NodeConnections {
    private final ClientContext context;
    private final NodeConnection.Events events;
    private final SortedMap<Integer, NodeConnection> connections = new TreeMap<>();

    public NodeConnections(ClientContext context, NodeConnection.Events events) {
        this.context = context;
        this.events = events;
    }

    /** An open connection to {@code node}. Returns null after dialling a new one. */
    public @Nullable GroupConnection to(int node) {
        GroupConnection existing = connections.get(node);
        if (existing != null) {
            return existing.open() ? existing : null;
        }
        NodeConnection dialled = new NodeConnection(node, context, events);
        connections.put(node, dialled);
        context.setup.dialer().dial(node, dialled);
        long usual = context.setup.timeouts().attempt() * (context.errors.startsSlowly() ? 3 : 1);
        context.loop.schedule(Math.max(usual, context.patience.attempt()), () -> {
            if (!dialled.open()) {
                if (dialled.equals(connections.get(node))) {
                    context.errors.dialTimedOut();
                }
                dialled.drop(
                        ErrorCode.CONNECTION_LOST.name(), "node " + node + " has not accepted the connection in time");
            }
        });
        return null;
    }

    /** The queries that {@code sending} sends leave when it ends, and share their frames. */
    public void together(Runnable sending) {
        List<NodeConnection> open = all();
        open.forEach(connection -> connection.collectQueries(true));
        try {
            sending.run();
        } finally {
            open.forEach(connection -> connection.collectQueries(false));
        }
    }

    public boolean isOpen(int node) {
        GroupConnection existing = connections.get(node);
        return existing != null && existing.open();
    }

    /** A copy, with the connections that are not open yet. */
    public List<NodeConnection> all() {
        return List.copyOf(connections.values());
    }

    /** As {@link #all}, for some nodes. */
    public List<GroupConnection> of(List<Integer> nodes) {
        return connections.values().stream()
                .filter(connection -> nodes.contains(connection.node()))
                .map(GroupConnection.class::cast)
                .toList();
    }

    public void remove(NodeConnection connection) {
        connections.remove(connection.node(), connection);
        // The transport has a limit of its own, which may end a long attempt first.
        if (!connection.wasOpened()
                && context.now() - connection.dialledAt
                        > context.setup.timeouts().attempt()) {
            context.errors.dialTimedOut();
        }
    }
}
