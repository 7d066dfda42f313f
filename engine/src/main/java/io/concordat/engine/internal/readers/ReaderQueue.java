package io.concordat.engine.internal.readers;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of one kind, and their threads. An owner gets another thread only while it has fewer than are free: at most
 * half of them, and the next owner half of the rest. A group likewise leaves a quarter. Owners take turns. Not
 * thread-safe.
 */
final class ReaderQueue {
    private static final int GROUP_TO_FREE = 3;

    private final int threads;
    private final Map<ReaderJob.Owner, Deque<ReaderJob>> waiting = new LinkedHashMap<>();
    private final List<ReaderJob> running = new ArrayList<>();

    ReaderQueue(int threads) {
        this.threads = threads;
    }

    void add(ReaderJob job) {
        waiting.computeIfAbsent(job.owner, owner -> new ArrayDeque<>()).addLast(job);
    }

    /** The next job that may begin; null if there is none. */
    @Nullable
    ReaderJob peek() {
        for (Iterator<Deque<ReaderJob>> owners = waiting.values().iterator(); owners.hasNext(); ) {
            Deque<ReaderJob> jobs = owners.next();
            while (!jobs.isEmpty() && jobs.getFirst().hasEnded()) {
                jobs.removeFirst();
            }
            if (jobs.isEmpty()) {
                owners.remove();
            } else if (hasRoom(jobs.getFirst().owner)) {
                return jobs.getFirst();
            }
        }
        return null;
    }

    private boolean hasRoom(ReaderJob.Owner owner) {
        int free = threads - running.size();
        if (running.size() < free) {
            return true;
        }
        int ofOwner = 0;
        int ofGroup = 0;
        for (ReaderJob job : running) {
            ofOwner += job.owner.equals(owner) ? 1 : 0;
            ofGroup += job.owner.group().equals(owner.group()) ? 1 : 0;
        }
        return ofOwner < free && ofGroup < GROUP_TO_FREE * free;
    }

    /** As {@link #peek}, and the job has its thread until it has {@link #returned}. */
    @Nullable
    ReaderJob begin() {
        ReaderJob next = peek();
        if (next != null) {
            Deque<ReaderJob> jobs = Objects.requireNonNull(waiting.remove(next.owner));
            running.add(jobs.removeFirst());
            waiting.put(next.owner, jobs);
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
