package io.concordat.api;

import io.concordat.change.Configuration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** A running node. Thread-safe. */
public interface Node extends AutoCloseable {
    int id();

    /**
     * Returns a group by its name. Throws {@link IllegalArgumentException} if this node has no such group; the message
     * lists those it has.
     */
    Group group(String name);

    /** As {@link #group(String)}, for a group whose state machine is typed. */
    default <Q, R> TypedGroup<Q, R> group(String name, Codec.Pair<Q, R> codec) {
        return new TypedGroup<>(group(name), codec);
    }

    /** Who leads the group, as this node sees it now. Throws like {@link #group}. */
    GroupStatus status(String group);

    /**
     * The members, client keys, groups, versions and settings with which this node runs now. A node that is catching up
     * may be in an earlier epoch than the others. Never blocks.
     *
     * @throws UnsupportedOperationException for a node that this library did not make
     */
    default Configuration configuration() {
        throw new UnsupportedOperationException(getClass().getName() + " has no configuration");
    }

    /**
     * Calls {@code listener} with the newest {@link #configuration} after a change of the cluster: changes in quick
     * succession may be reported as one. The groups that it names can be used by then.
     *
     * @return a handle; closing it removes the listener
     */
    default AutoCloseable onConfigurationChange(Consumer<Configuration> listener) {
        return () -> {};
    }

    /**
     * If this member is the group's Raft leader, it hands over to {@code node}. Completes within five seconds with the
     * status after the attempt, which shows who leads. Throws like {@link #group}.
     */
    default CompletableFuture<GroupStatus> transferLeadership(String group, int node) {
        return CompletableFuture.completedFuture(status(group));
    }

    /**
     * Runs {@code task} each time that this member becomes the leader of {@code group}, or its primary under PBFT, and
     * interrupts it when that ends. It starts when this member has executed every command that was acknowledged before
     * its election and before this call. A change of the cluster that keeps the leader does not interrupt it.
     *
     * <p>A task that returns runs again at the next election of this member. One that throws is logged, and runs again
     * after a pause. Two runs on one member never overlap. A run may overlap with one on the next leader, until this
     * member has noticed the loss and the task has obeyed its interrupt, so guard its effects with the fence.
     *
     * <p>A group whose primaries take turns needs a task that {@linkplain LeaderTask#resumable can resume}. While
     * another task is registered, this member refuses each change that would make its group rotate.
     *
     * @return a handle; closing it, or the node, interrupts the task and waits up to five seconds for it
     * @throws IllegalArgumentException as {@link #group} does
     * @throws IllegalStateException if the node is closed, or if the task lacks a declaration that the group needs
     * @throws UnsupportedOperationException for a node that this library did not make
     */
    default AutoCloseable whileLeading(String group, LeaderTask task) {
        throw new UnsupportedOperationException(getClass().getName() + " runs no tasks");
    }

    /** From now on, {@code observer} gets the commands and queries of all groups, in place of an earlier one. */
    default void observeCalls(CallObserver observer) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot observe its calls");
    }

    /**
     * As {@link #whileLeading}, for every group of {@code type}, including those that are created later. The removal of
     * a group interrupts its task.
     *
     * @param tasks gets the name of the group before each run, on the thread of that run
     * @throws IllegalArgumentException if this node does not host the type
     * @throws IllegalStateException if the groups rotate, which needs {@link #whileLeadingEachResumable}
     */
    default AutoCloseable whileLeadingEach(String type, Function<String, LeaderTask> tasks) {
        throw new UnsupportedOperationException(getClass().getName() + " runs no tasks");
    }

    /** As {@link #whileLeadingEach}, and declares that all these tasks {@linkplain LeaderTask#canResume can resume}. */
    default AutoCloseable whileLeadingEachResumable(String type, Function<String, LeaderTask> tasks) {
        throw new UnsupportedOperationException(getClass().getName() + " runs no tasks");
    }

    /** Why this node is not ready, and its {@linkplain Condition#isWarning warnings}, for all groups. Never blocks. */
    default List<Condition> conditions() {
        return List.of();
    }

    /** Whether this node is able to serve all its groups. Never blocks. */
    default boolean ready() {
        return conditions().stream().allMatch(Condition::isWarning);
    }

    /**
     * Calls {@code listener} after a change of role, term, leader or readiness, with the newest status: changes in
     * quick succession may be reported as one. There is no call for the present status, so ask {@link #status} after
     * this call. A new leader may still be executing earlier commands: start its work with {@link #whileLeading}.
     *
     * @return a handle; closing it removes the listener
     */
    AutoCloseable onStatusChange(String group, Consumer<GroupStatus> listener);

    /**
     * Hands everything that this member executes in {@code group} to {@code listener}: for caches, live updates and
     * exports. The newest changes are kept in memory ({@code changes.kept-bytes}), also those that a start executes
     * again from its log, so that a program can continue after the last index it has seen.
     *
     * <p>When that memory is full, the group that uses the most drops its oldest changes. A batch in which a call
     * of the machine has failed waits until a quorum has confirmed the state, because it may have failed only here.
     *
     * @param afterIndex the last index that the caller has processed; 0 for all from the beginning
     * @return a handle, whose {@link Subscription#ended} tells when and why the listener has ended
     */
    Subscription listen(String group, long afterIndex, Changes.Listener listener);

    /**
     * Stops the node. When this returns, the log is synced and sealed, and all ports and files are free: also in an
     * interrupted thread, in a callback, and for a second caller. Only a call from the node's own state machine returns
     * before that.
     *
     * <p>Listeners get a second for the remaining changes, and are then interrupted. A state machine that blocks is
     * interrupted too; if that does not help, its stack is logged and its thread is left behind. Netty's shared {@code
     * globalEventExecutor} thread ends a second later.
     */
    @Override
    void close();
}
