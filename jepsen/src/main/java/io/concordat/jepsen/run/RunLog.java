package io.concordat.jepsen.run;

import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import io.concordat.jepsen.workload.OperationRecorder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What happened in a run, by the clock of this process. Thread-safe. */
final class RunLog implements OperationRecorder.Log {
    private final long origin = System.nanoTime();
    private final List<HistoryEvent> events = new ArrayList<>();
    private final List<FaultSpan> faults = new ArrayList<>();
    private final List<String> defects = new ArrayList<>();
    private final TreeMap<String, Integer> clientErrors = new TreeMap<>();

    /** By process: when its last operation began. */
    private final Map<Long, Long> invoked = new HashMap<>();

    private final Runnable endRun;
    private long newestAnswered = -1;
    private @Nullable String difference;
    private boolean workloadFailed;

    /** @param endRun called when the run can no longer become valid; must not block */
    RunLog(Runnable endRun) {
        this.endRun = endRun;
    }

    @Override
    public long now() {
        return System.nanoTime() - origin;
    }

    @Override
    public synchronized void event(HistoryEvent event) {
        events.add(event);
        if (event.type() == HistoryEvent.Type.INVOKE) {
            invoked.put(event.process(), event.nanos());
        } else if (event.type() == HistoryEvent.Type.OK) {
            newestAnswered = Math.max(newestAnswered, invoked.getOrDefault(event.process(), -1L));
        }
    }

    /** Whether an operation that began at {@code nanos} or later was answered. */
    synchronized boolean answeredSince(long nanos) {
        return newestAnswered >= nanos;
    }

    @Override
    public synchronized void clientError(String reason) {
        // Numbers differ between two cases of one kind.
        clientErrors.merge(reason.replaceAll("[0-9]+", "N"), 1, Integer::sum);
    }

    synchronized void fault(FaultSpan span) {
        faults.add(span);
    }

    /** The test program itself failed, so the run cannot be valid. */
    synchronized void defect(String what) {
        defects.add(what);
    }

    /** Keeps only the first exception, because all clients usually meet the same mistake. */
    synchronized void workloadThrew(Throwable thrown) {
        if (!workloadFailed) {
            workloadFailed = true;
            defect(WorkloadFailures.describe(thrown));
            endRun.run();
        }
    }

    synchronized void statesDiffered(String how) {
        difference = how;
        endRun.run();
    }

    synchronized Optional<String> difference() {
        return Optional.ofNullable(difference);
    }

    /** Whether states have differed or the workload has thrown. Nothing is worth waiting for after that. */
    synchronized boolean aborted() {
        return workloadFailed || difference != null;
    }

    synchronized List<String> defects() {
        return List.copyOf(defects);
    }

    synchronized int eventCount() {
        return events.size();
    }

    /** In the order of time. Events of one process at one moment keep the order in which they were recorded. */
    synchronized List<HistoryEvent> history() {
        List<HistoryEvent> sorted = new ArrayList<>(events);
        sorted.sort(Comparator.comparingLong(HistoryEvent::nanos));
        return sorted;
    }

    synchronized List<FaultSpan> faults() {
        return List.copyOf(faults);
    }

    /** Why operations failed or had no answer, and how often. */
    synchronized Map<String, Integer> clientErrors() {
        return new TreeMap<>(clientErrors);
    }
}
