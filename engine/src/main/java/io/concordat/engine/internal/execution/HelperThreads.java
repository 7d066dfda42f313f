package io.concordat.engine.internal.execution;

import io.concordat.change.internal.UpgradeRisks;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.execution.MachineCalls.Call;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.locks.LockSupport;

/**
 * Tells the helpers of a call from readers, when another thread freezes a store. Java does not record whom a thread
 * works for, so the thread is held until the call shows it: a call that ends meanwhile has not needed it.
 *
 * <p>A reader that is taken for a helper sees a part of a batch, but the opposite mistake makes the members differ. So
 * the passing of time never proves a reader, and a doubt counts for the helper. The one exception is a lock that
 * the call waits for. A reader may hold it, but so may a helper, and whether they collide is chance. So the kind of
 * thread decides there, which is the same on all members.
 */
final class HelperThreads {
    /** A call may poll for its helper, or wait on a socket. This is less than the time that counts as blocked. */
    private static final long PATIENCE_NANOS = 2_000_000_000L;

    private static final long FIRST_PAUSE_NANOS = 20_000;
    private static final long LONGEST_PAUSE_NANOS = 2_000_000;

    private HelperThreads() {}

    /**
     * Whether the current thread, which makes no call itself, may work for the running one. Blocks.
     *
     * @param written whether the present batch has changed the store so far
     */
    static boolean includeCurrent(MachineCalls calls, boolean written, int revision) {
        Call call = calls.running();
        if (call == null || !(written || call.mayWrite())) {
            return false;
        }
        if (revision < Revisions.HELPER_VIEWS) {
            calls.warn("another thread has frozen the durable store during a command. " + UpgradeRisks.OF_FREEZING);
            return false;
        }
        CallActivity activity = watch(calls, call);
        if (!call.equals(calls.running())) {
            return false;
        }
        calls.warn("another thread has frozen the durable store while the state machine was waiting or slow, so"
                + " Concordat had to guess whether it is a helper or a reader. A reader may then see a part of a batch,"
                + " and members can diverge. Let readers call store.freezeLastBatch(), and let a command hand its own"
                + " view to its helpers: see \"Open a store by hand\" in docs/use/low-level.md.");
        return activity != CallActivity.AWAITS_OUR_LOCK || runsTask(call);
    }

    /** Until the call has ended, or cannot be expected to end without the current thread. */
    private static CallActivity watch(MachineCalls calls, Call call) {
        CallActivity activity = look(call, 0);
        boolean interrupted = false;
        long waited = 0;
        while (activity == CallActivity.PROCEEDS && waited < PATIENCE_NANOS && call.equals(calls.running())) {
            long pause = Math.min(FIRST_PAUSE_NANOS + waited / 2, LONGEST_PAUSE_NANOS);
            interrupted |= Thread.interrupted();
            // With a blocker, because this thread may be in a call of another machine, whose helpers watch it in turn.
            LockSupport.parkNanos(call, pause);
            waited += pause;
            activity = look(call, waited);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return activity;
    }

    private static CallActivity look(Call call, long waitedNanos) {
        // Most calls end within microseconds, and their readers should not pause the JVM.
        if (waitedNanos < LONGEST_PAUSE_NANOS
                && call.thread().getState() == Thread.State.RUNNABLE
                && !ForkJoinTask.inForkJoinPool()) {
            return CallActivity.PROCEEDS;
        }
        CallActivity activity = CallActivity.of(call.thread());
        return activity == CallActivity.AWAITS_TASK && !runsTask(call) ? CallActivity.PROCEEDS : activity;
    }

    /** Whether the current thread belongs to an executor, or the call has created it. */
    private static boolean runsTask(Call call) {
        return MachineCalls.hasCreatedThisThread(call)
                || StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getClassName().startsWith("java.util.concurrent.")));
    }
}
