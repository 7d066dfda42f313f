package io.concordat;

import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts nodes. The artifact {@code concordat-node} implements it. Found through {@link java.util.ServiceLoader}. */
public interface NodeProvider {
    /**
     * Starts the member whose directory {@code home} was created by {@code concordat init}.
     *
     * @param machines one for each group of the cluster that is not a service
     * @param settings keys of {@code node.toml}; they override that file
     * @param failed called once, on any thread, when the node has stopped because of a failure
     */
    Node start(
            Path home,
            SortedMap<String, Supplier<StateMachine>> machines,
            SortedMap<String, String> settings,
            Consumer<String> failed)
            throws StartRefused;

    /**
     * Starts a group of one member under Raft, which needs no {@code init}.
     *
     * @param home for keys and log, created at the first start; null keeps everything in memory
     * @param machines at least one
     */
    Node startAlone(
            @Nullable Path home,
            SortedMap<String, Supplier<StateMachine>> machines,
            SortedMap<String, String> settings,
            Consumer<String> failed)
            throws StartRefused;

    /**
     * As {@link #startAlone}, but turns {@code home} into the directory of a member with ports.
     *
     * @param address {@code host:port}; clients use the next port
     */
    default Node startAloneWithPorts(
            Path home,
            String address,
            SortedMap<String, Supplier<StateMachine>> machines,
            SortedMap<String, String> settings,
            Consumer<String> failed)
            throws StartRefused {
        throw new StartRefused(ErrorCode.WRONG_VERSION, getClass().getName() + " opens no ports for a group of one");
    }
}
