package io.concordat.engine.internal.execution.readers;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one kind, and their threads. Owners take turns. Not thread-safe.
 *
 * <ul>
 *   <li>An owner gets another thread only while it has fewer than are free: at most half of them, and the next owner
 *       half of the rest. A group likewise leaves a quarter.
 *   <li>An owner's long jobs get an eighth of the threads, and those of all owners and groups half. Further ones wait
 *       in a line of their own.
 *   <li>A group may always run one query, as it may without readers, even if no thread is free. So each group may also
 *       run one long query. Beyond the half, that one takes no thread from the short queries.
 * </ul>
 */
final class ReaderQueue {
    private static final int GROUP_TO_FREE = 3;
    private static final int THREADS_PER_LONG_JOB = 8;

    private final int threads;
    private final int mostLongOfOwner;
    private final int mostLong;
    private final Map<Line, Deque<ReaderJob>> waiting = new LinkedHashMap<>();
    private final List<ReaderJob> running = new ArrayList<>();

    private record Line(ReaderJob.Owner owner, boolean isLong) {
        static Line of(ReaderJob job) {
            return new Line(job.owner, job.isLong());
        }
    }

    ReaderQueue(int threads) {
        this.threads = threads;
        this.mostLongOfOwner = Math.max(1, threads / THREADS_PER_LONG_JOB);
        this.mostLong = Math.max(1, threads / 2);
    }

    void add(ReaderJob job) {
        waiting.computeIfAbsent(Line.of(job), line -> new ArrayDeque<>()).addLast(job);
    }

    /** The next job that may begin; null if there is none. */
    @Nullable
    ReaderJob peek() {
        for (Iterator<Deque<ReaderJob>> lines = waiting.values().iterator(); lines.hasNext(); ) {
            Deque<ReaderJob> jobs = lines.next();
            while (!jobs.isEmpty() && jobs.getFirst().hasEnded()) {
                jobs.removeFirst();
            }
            if (jobs.isEmpty()) {
                lines.remove();
            } else if (hasRoom(jobs.getFirst())) {
                return jobs.getFirst();
            }
        }
        return null;
    }

    private boolean hasRoom(ReaderJob next) {
        int ofGroup = running(next::isInGroupOf);
        if (ofGroup == 0 && next.isQuery()) {
            return true;
        }
        int free = threads - running.size() + Math.max(0, running(ReaderQueue::runsLong) - mostLong);
        return ofGroup < GROUP_TO_FREE * free
                && running(next::hasOwnerOf) < free
                && (!next.isLong() || hasRoomAsLong(next));
    }

    boolean hasRoomAsLong(ReaderJob job) {
        Predicate<ReaderJob> otherLong = other -> !other.equals(job) && runsLong(other);
        return running(otherLong.and(job::isInGroupOf)) == 0
                || (running(otherLong) < mostLong && running(otherLong.and(job::hasOwnerOf)) < mostLongOfOwner);
    }

    private static boolean runsLong(ReaderJob job) {
        return job.isLong() && !job.hasEnded();
    }

    private int running(Predicate<ReaderJob> counts) {
        int count = 0;
        for (ReaderJob job : running) {
            count += counts.test(job) ? 1 : 0;
        }
        return count;
    }

    /** As {@link #peek}, and the job has its thread until it has {@link #returned}. */
    @Nullable
    ReaderJob begin() {
        ReaderJob next = peek();
        if (next != null) {
            Line line = Line.of(next);
            Deque<ReaderJob> jobs = Objects.requireNonNull(waiting.remove(line));
            running.add(jobs.removeFirst());
            waiting.put(line, jobs);
        }
        return next;
    }

    void returned(ReaderJob job) {
        running.remove(job);
    }

    Stream<ReaderJob> all() {
        return Stream.concat(waiting.values().stream().flatMap(Deque::stream), running.stream());
    }
}
