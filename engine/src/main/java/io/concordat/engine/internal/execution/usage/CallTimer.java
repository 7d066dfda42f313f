package io.concordat.engine.internal.execution.usage;

import io.concordat.api.internal.ServedRequest;
import io.concordat.bytes.Bytes;
import io.concordat.runtime.HostRuntime.Clock;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the calls into one instance of a state machine, one at a time. Pauses for garbage collection are left out,
 * because they hit any call. CPU throttling and suspensions cannot be told from work.
 */
public final class CallTimer {
    /** The resolution of the collectors' counters. */
    private static final long MILLI = 1_000_000;

    /** The cycles of ZGC and Shenandoah run beside the program. */
    private static final List<GarbageCollectorMXBean> PAUSING = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> !collector.getName().endsWith("Cycles"))
            .toList();

    private final LongSupplier clock;
    private final LongSupplier pausedMillis;
    private final Consumer<TimedCall> finished;
    private final ReadSampling staleReads = new ReadSampling();
    private ServedRequest served = new ServedRequest();
    private CallKind kind = CallKind.STORE_WRITE;
    /** The sender of the last call, if that was a command. */
    private @Nullable Bytes lastWriter;

    private long began;
    private long pausedBefore;
    private long pausesReadAt;

    /** {@code finished} runs on the thread of the call, and must not throw. */
    public CallTimer(Clock clock, Consumer<TimedCall> finished) {
        this(clock::monotonicNanos, CallTimer::collectionMillis, finished);
    }

    CallTimer(LongSupplier clock, LongSupplier pausedMillis, Consumer<TimedCall> finished) {
        this.clock = clock;
        this.pausedMillis = pausedMillis;
        this.finished = finished;
        readPauses();
    }

    /**
     * Reading the clock is the main cost, so a session's next command begins when its last one has ended. No idle time
     * lies between them, because each batch ends with other calls.
     *
     * @param writer the sender, if the call is a command
     */
    @SuppressWarnings("ReferenceEquality") // only a shortcut
    public void begin(@Nullable Bytes writer) {
        if (writer == null || writer != lastWriter) {
            lastWriter = writer;
            served = new ServedRequest();
            served.clear();
            began = clock.getAsLong();
        }
        if (began - pausesReadAt >= MILLI) {
            readPauses();
            began = pausesReadAt;
        }
    }

    /** In this order, a pause between the two readings is never charged to a call. */
    private void readPauses() {
        pausedBefore = pausedMillis.getAsLong();
        pausesReadAt = clock.getAsLong();
    }

    /** {@code storeNanos}: how long the store has written during the call, in real time. */
    @SuppressWarnings("ReferenceEquality") // LOCAL is a constant
    public void end(String method, @Nullable Bytes client, boolean failed, long storeNanos) {
        int weight = client == TimedCall.LOCAL ? staleReads.weightOf(served.requestKind(), began) : 1;
        if (weight == 0) {
            served.clear();
            return;
        }
        long now = clock.getAsLong();
        long took = now - began;
        began = now;
        if (took >= MILLI) {
            took = Math.max(0, took - (pausedMillis.getAsLong() - pausedBefore) * MILLI);
        }
        if (storeNanos > 0) {
            long written = Math.min(took, storeNanos);
            took -= written;
            finished.accept(new TimedCall(CallKind.STORE_WRITE, null, written, 1));
        }
        if (!kind.method().equals(method)
                || kind.request() != served.requestKind()
                || kind.reply() != served.replyKind()
                || kind.failed() != failed) {
            kind = new CallKind(method, served.requestKind(), served.replyKind(), failed);
        }
        served.clear();
        finished.accept(new TimedCall(kind, client, took, weight));
    }

    private static long collectionMillis() {
        long millis = 0;
        for (GarbageCollectorMXBean collector : PAUSING) {
            millis += collector.getCollectionTime();
        }
        return millis;
    }
}
