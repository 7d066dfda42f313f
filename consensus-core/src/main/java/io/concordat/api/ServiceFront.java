package io.concordat.api;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.error.StartRefused;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.SortedMap;

/**
 * The part of a service that runs beside its state machine on each node, such as a port for another protocol. It reads
 * what the node's own machine hands over in {@link StateMachine#settled}, and writes through {@link Node#group}.
 */
public interface ServiceFront {
    /**
     * Called with each machine that the node gets from {@link ServiceProvider#create} for this group, on any thread and
     * before {@link StateMachine#open}. Some machines are never opened.
     */
    void attach(StateMachine machine);

    /**
     * Called before the node agrees to add the service to a running cluster; it may block. A service cannot be removed
     * again, and a node does not start without its fronts. So throw here what {@link #start} would throw.
     */
    default void check(Context context) throws StartRefused {}

    /**
     * As {@link #check}, before the node agrees to another address on its machine. The front still runs in {@code now},
     * and would then be started in {@code moved}.
     */
    default void checkMove(Context now, Context moved) throws StartRefused {}

    /**
     * Called when the node runs and its group mounts the service. The node closes the result before it stops, and when
     * it is removed. After a change of its address it closes the result and calls this again.
     *
     * @throws StartRefused for a setting that cannot be used, or a port that is taken
     */
    AutoCloseable start(Context context) throws StartRefused;

    /** The node around a front. Thread-safe. Each call answers with the present configuration. */
    interface Context {
        Node node();

        /** The group that mounts the service. */
        String group();

        /** The id of the cluster, 16 bytes. */
        Bytes cluster();

        /** {@code raft} or {@code pbft}. */
        String protocol();

        /** The host and the base port of each member, by its number. The addresses are not resolved. */
        SortedMap<Integer, InetSocketAddress> members();

        /** False for a learner, which may not run yet. */
        default boolean votes(int member) {
            return true;
        }

        /** The agreed settings and those of this node, as far as they differ from their defaults. */
        Settings settings();

        Limits limits();

        /** Relative paths in the settings begin here. */
        Path directory();
    }
}
