package io.concordat.api;

import java.util.Objects;

/**
 * Work that only the leader of a group does: see {@link Node#whileLeading}.
 *
 * <p>Each start adds an empty entry to the group's log. A running task does not keep an idle group awake. A task that
 * ignores its interrupt is interrupted again every 10 s, and its stack is logged. Until it returns, this member does
 * not start it anew, even for a later group with the same name.
 */
@FunctionalInterface
public interface LeaderTask {
    /**
     * Runs on a thread of its own, which is interrupted when this member no longer leads. It should then return or
     * throw soon. On this thread, {@link Node#group} never returns a later group with the name of the task's group.
     *
     * @param fence greater than the fence of every earlier leader of the group, and of every earlier run of this task.
     *     Pass it to whatever the task writes to, which should refuse a fence below the greatest it has seen
     *     from this task. Two tasks of one leader may have different fences
     */
    void run(long fence) throws Exception;

    /**
     * Whether a run continues the work of an interrupted one, even that of another member. Under PBFT, the primaries
     * take turns of a few seconds, in which a task that always starts from the beginning might never finish. So a node
     * refuses such a task, unless {@code pbft.rotation-exempt} lists its group.
     */
    default boolean canResume() {
        return false;
    }

    /** Declares that {@code task} {@linkplain #canResume can resume}. */
    static LeaderTask resumable(LeaderTask task) {
        Objects.requireNonNull(task, "task");
        return new LeaderTask() {
            @Override
            public void run(long fence) throws Exception {
                task.run(fence);
            }

            @Override
            public boolean canResume() {
                return true;
            }
        };
    }
}
