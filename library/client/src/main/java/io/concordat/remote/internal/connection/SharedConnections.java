package io.concordat.remote.internal.connection;

import io.concordat.error.ErrorCode;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One connection to each node for the clients of several groups. Each frame names its group. When one client closes a
 * connection that it has used, all reconnect, because only that makes the node send missed events again. Thread-safe.
 */
final class SharedConnections {
    /** The buffers of a connection are bounded, and must hold what all its groups have in flight. */
    private static final int GROUPS = 8;

    private final ClientDialer network;
    private final Map<Integer, Wire> byNode = new HashMap<>();
    private final Set<Integer> groups = new TreeSet<>();
    private final Set<Integer> retired = new TreeSet<>();

    private final IntPredicate removed;

    /** The client of a group that is {@code removed} from the cluster leaves without disturbing the others. */
    SharedConnections(ClientDialer network, IntPredicate removed) {
        this.network = network;
        this.removed = removed;
    }

    synchronized boolean hasRoom() {
        return groups.size() < GROUPS;
    }

    /** The client of this group is about to close. It needs no more events, so the connections stay open for others. */
    synchronized void retire(int group) {
        retired.add(group);
    }

    synchronized boolean hasServed(int group) {
        return groups.contains(group) || isRetired(group);
    }

    private synchronized boolean isRetired(int group) {
        return retired.contains(group);
    }

    /** Closing the result leaves the network open. */
    synchronized ClientDialer dialer(int group) {
        groups.add(group);
        return new ClientDialer() {
            @Override
            public void dial(int node, Listener listener) {
                join(node, group, listener);
            }

            @Override
            public void close() {
                leave(group);
            }
        };
    }

    private synchronized void join(int node, int group, ClientDialer.Listener listener) {
        Wire known = byNode.get(node);
        Wire wire = known == null ? new Wire(node) : known;
        ClientDialer.Listener earlier = wire.listeners.put(group, listener);
        if (earlier != null) {
            earlier.closed(ErrorCode.CONNECTION_LOST.name(), "dialled again");
        }
        if (known == null) {
            byNode.put(node, wire);
            network.dial(node, wire);
        } else if (wire.link != null) {
            listener.opened(wire.share(wire.link, group, listener));
        }
    }

    private synchronized void leave(int group) {
        groups.remove(group);
        for (Wire wire : List.copyOf(byNode.values())) {
            wire.listeners.remove(group);
            if (groups.isEmpty() && !isRetired(group)) {
                wire.cut();
            }
        }
    }

    /** One connection of the network. Guarded by the outer object; frames pass without the lock. */
    private final class Wire implements ClientDialer.Listener {
        private final int node;
        private final Map<Integer, ClientDialer.Listener> listeners = new ConcurrentHashMap<>();
        private ClientDialer.@Nullable Link link;
        private boolean cut;

        Wire(int node) {
            this.node = node;
        }

        @Override
        public void opened(ClientDialer.Link opened) {
            synchronized (SharedConnections.this) {
                link = opened;
                if (cut) {
                    opened.close();
                } else {
                    listeners.forEach((group, listener) -> listener.opened(share(opened, group, listener)));
                }
            }
        }

        @Override
        public void received(Frame frame) {
            ClientDialer.Listener listener = listeners.get(frame.group());
            if (listener != null) {
                listener.received(frame);
            }
        }

        @Override
        public void closed(String code, String message) {
            synchronized (SharedConnections.this) {
                byNode.remove(node, this);
                listeners.values().forEach(listener -> listener.closed(code, message));
                listeners.clear();
            }
        }

        void cut() {
            synchronized (SharedConnections.this) {
                cut = true;
                byNode.remove(node, this);
                if (link != null) {
                    link.close();
                }
            }
        }

        ClientDialer.Link share(ClientDialer.Link open, int group, ClientDialer.Listener listener) {
            return new ClientDialer.Link() {
                private volatile boolean used;

                @Override
                public void send(Frame frame) {
                    used = true;
                    open.send(frame);
                }

                @Override
                public boolean inTransit() {
                    return open.inTransit();
                }

                @Override
                public void close() {
                    if (used && !isRetired(group) && !removed.test(group)) {
                        cut();
                    } else if (listeners.remove(group, listener)) {
                        listener.closed(ErrorCode.CONNECTION_LOST.name(), "closed by this side");
                    }
                }
            };
        }
    }
}
