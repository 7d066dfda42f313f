package io.concordat.jepsen.workload;

import io.concordat.error.ErrorCode;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.LockModels.OwnedMutex;
import io.concordat.jepsen.model.internal.LockModels.ReadWriteLock;
import io.concordat.jepsen.model.internal.LockModels.Semaphore;
import io.concordat.jepsen.workload.ClusterWorkload.WorkloadClient;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.lock.FencedResource;
import io.concordat.services.lock.FencedResource.StaleFenceException;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockFailedException;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Acquires locks, changes a resource that checks fences, and releases the locks. Shared locks and permits guard no
 * resource: their history alone is checked.
 *
 * <p>With leases, a client holds a lock exclusively from the answer to its acquire until its release, or until the
 * lease has expired by the client's clock. When the lease expires first, the history gets a release without an answer
 * at that moment: another client may acquire the lock at any later time.
 */
final class LockWorkload implements ClusterWorkload {
    private static final int LOCKS = 8;
    private static final int PERMITS = 3;
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration ACQUIRE_TIMEOUT = Duration.ofMillis(1_500);
    private static final long LONGEST_WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(15);
    /** After these errors the lock is certainly not acquired; after all others it may be. */
    private static final Set<ErrorCode> NOT_ACQUIRED = Set.of(
            ErrorCode.LOCK_BUSY, ErrorCode.NO_QUORUM, ErrorCode.DEADLOCK, ErrorCode.LOCK_MISMATCH, ErrorCode.BUSY);

    private final Kind kind;
    private final List<GuardedResource> resources = new ArrayList<>();
    private final FenceOrder fences = new FenceOrder();

    /** What clients acquire. */
    public enum Kind {
        EXCLUSIVE("lock", "fenced-mutex", new OwnedMutex(true)),
        /** Alone or together with others. */
        SHARED("shared-lock", "rw-lock", new ReadWriteLock()),
        /** One or more of a few. */
        PERMITS("permits", "semaphore", new Semaphore(LockWorkload.PERMITS));

        private final String word;
        private final String modelName;
        private final Model<?> model;

        Kind(String word, String modelName, Model<?> model) {
            this.word = word;
            this.modelName = modelName;
            this.model = model;
        }
    }

    /**
     * What a client asks for, and how the history records it.
     *
     * @param value the value of the calls: the owner, or the number of permits
     */
    private record LockCall(String f, Object value, LockRequest request) {}

    public LockWorkload(Kind kind) {
        this.kind = kind;
        for (int lock = 0; lock < LOCKS; lock++) {
            resources.add(new GuardedResource(name(lock)));
        }
    }

    private static String name(int lock) {
        return "jepsen-" + lock;
    }

    @Override
    public String name() {
        return kind.word;
    }

    @Override
    public List<String> services() {
        return List.of(LockMessages.SERVICE);
    }

    @Override
    public Model<?> model() {
        return kind.model;
    }

    @Override
    public String modelName() {
        return kind.modelName;
    }

    @Override
    public WorkloadClient open(ClusterConnection connection) throws InterruptedException {
        LockOptions options = LockOptions.ofTtl(TTL).withTimeout(CallWorkload.OPERATION_TIMEOUT);
        LockClient client = new LockClient(connection.client(), options);
        CallWorkload.await(client.sessionId());
        return new LockUser(client);
    }

    @Override
    public Optional<String> violation() {
        return resources.stream()
                .map(GuardedResource::violation)
                .flatMap(Optional::stream)
                .findFirst()
                .or(fences::violation);
    }

    private final class LockUser implements WorkloadClient {
        private final LockClient locks;
        /** By lock: when this client first asked for a lock that it has not acquired yet. */
        private final Map<Integer, Long> requested = new HashMap<>();

        LockUser(LockClient locks) {
            this.locks = locks;
        }

        @Override
        public void act(OperationRecorder recorder, Random random) throws InterruptedException {
            recorder.pausePoint();
            int lock = random.nextInt(LOCKS);
            LockCall wanted = wanted(recorder.process(), lock, random.nextBoolean(), 1 + random.nextInt(PERMITS));
            hold(recorder, lock, wanted, ACQUIRE_TIMEOUT, (long) (random.nextDouble() * LONGEST_WORK_NANOS));
        }

        @Override
        public boolean readBack(OperationRecorder recorder) throws InterruptedException {
            boolean all = true;
            for (int lock = 0; lock < LOCKS; lock++) {
                // A client that crashed holds its lease until it expires, and its session for longer than that.
                LockCall wanted = wanted(recorder.process(), lock, false, PERMITS);
                all &= hold(recorder, lock, wanted, CallWorkload.SESSION_TIMEOUT, 0);
            }
            return all;
        }

        @Override
        public void close() {
            locks.close();
        }

        private LockCall wanted(long owner, int lock, boolean shared, int permits) {
            return switch (kind) {
                case EXCLUSIVE -> new LockCall("acquire", owner, LockRequest.exclusive(name(lock)));
                case SHARED ->
                    shared
                            ? new LockCall("acquire-shared", owner, LockRequest.shared(name(lock)))
                            : new LockCall("acquire", owner, LockRequest.exclusive(name(lock)));
                case PERMITS ->
                    new LockCall("acquire", (long) permits, LockRequest.permits(name(lock), permits, PERMITS));
            };
        }

        /** Whether the lock was held. */
        private boolean hold(OperationRecorder recorder, int lock, LockCall wanted, Duration timeout, long workNanos)
                throws InterruptedException {
            long owner = recorder.process();
            long called = recorder.now();
            requested.putIfAbsent(lock, called);
            OperationRecorder.Open acquire = recorder.invoke(wanted.f(), (long) lock, wanted.value());
            HeldLock held;
            try {
                held = locks.acquire(wanted.request().within(timeout).as("process-" + owner));
            } catch (LockFailedException e) {
                if (NOT_ACQUIRED.contains(e.code())) {
                    acquire.fail(e.code().name());
                } else {
                    requested.clear();
                    acquire.unknown(String.valueOf(e.getMessage()));
                }
                return false;
            } catch (CompletionException | IllegalStateException e) {
                requested.clear();
                acquire.unknown(String.valueOf(e.getMessage()));
                return false;
            }
            CertainHold hold = new CertainHold(recorder, held);
            if (hold.lost) {
                // This process was paused until after the lease: others may have held the lock since.
                requested.remove(lock);
                acquire.unknown("the lease has expired");
                return false;
            }
            acquire.okAt(hold.checked, kind == Kind.EXCLUSIVE ? List.of(owner, held.fence()) : wanted.value());
            long first = Objects.requireNonNull(requested.remove(lock));
            // With several holds, the lock was granted after an earlier request had timed out, and keeps that fence.
            long asked = held.holds() > 1 ? first : called;
            if (kind == Kind.EXCLUSIVE) {
                fences.granted(new Grant(name(lock), owner, held.fence(), asked, recorder.now()));
                work(recorder, resources.get(lock), hold, workNanos);
            } else {
                TimeUnit.NANOSECONDS.sleep(workNanos);
            }
            release(recorder, lock, wanted.value(), hold);
            return true;
        }

        private void work(OperationRecorder recorder, GuardedResource resource, CertainHold hold, long nanos)
                throws InterruptedException {
            try {
                if (hold.check()) {
                    long value = resource.read(hold.lock.fence());
                    TimeUnit.NANOSECONDS.sleep(nanos);
                    if (hold.check()) {
                        // A client that is paused here has just checked its lease, and writes after it has expired.
                        recorder.pausePoint();
                        resource.write(hold.lock.fence(), value + 1);
                    }
                }
            } catch (StaleFenceException e) {
                // The lock has a new holder, and the resource has rejected this one, as it must.
                hold.check();
            }
        }

        private void release(OperationRecorder recorder, int lock, Object value, CertainHold hold) {
            boolean holds = hold.check();
            // A crashed client reports its locks as lost. Its release may reach a node that has joined without a link.
            long until = locks.isClosed() ? hold.checked : hold.until();
            OperationRecorder.Open release = recorder.invokeAt(until, "release", (long) lock, value);
            if (holds && hold.lock.release()) {
                release.ok(value);
            } else {
                release.unknown(holds ? "no answer, or lost meanwhile" : "the lease has expired");
            }
        }
    }

    /** A hold, and until when it was certainly exclusive. */
    private static final class CertainHold {
        private final OperationRecorder recorder;
        private final HeldLock lock;
        private long checked;
        private long expiry;
        private boolean lost;

        CertainHold(OperationRecorder recorder, HeldLock lock) {
            this.recorder = recorder;
            this.lock = lock;
            checked = recorder.now();
            check();
        }

        /** Whether the lock is still held. */
        boolean check() {
            long now = recorder.now();
            long remaining = lock.remaining().toNanos();
            lost |= remaining <= 0;
            if (!lost) {
                checked = now;
                expiry = now + remaining;
            }
            return !lost;
        }

        /** The last check if the lock is still held, else when the lease expired as of that check. */
        long until() {
            return lost ? Math.max(checked, expiry) : checked;
        }
    }

    /**
     * A resource that a lock protects: a number that its holders read, and write back incremented. It rejects fences
     * smaller than the greatest it has seen. If fences are unique and rise, no increment is lost, wherever a client is
     * paused. Thread-safe.
     */
    static final class GuardedResource {
        private final String name;
        private final FencedResource<long[]> number = new FencedResource<>(new long[1]);
        private final AtomicLong accepted = new AtomicLong();

        GuardedResource(String name) {
            this.name = name;
        }

        /** Throws {@link StaleFenceException} after an access with a greater fence. */
        long read(long fence) {
            return number.use(fence, cell -> cell[0]);
        }

        /** As {@link #read}. */
        void write(long fence, long value) {
            number.use(fence, cell -> cell[0] = value);
            accepted.incrementAndGet();
        }

        /** Call it when all clients have ended. */
        Optional<String> violation() {
            long value = read(Long.MAX_VALUE);
            return value == accepted.get()
                    ? Optional.empty()
                    : Optional.of("the resource that lock " + name + " guards accepted " + accepted
                            + " increments and holds " + value + ": two clients held the lock at the same time");
        }
    }

    /**
     * One grant of a lock.
     *
     * @param asked when the lock was requested, in nanoseconds
     * @param answered when the client received the grant
     */
    record Grant(String lock, long owner, long fence, long asked, long answered) {
        @Override
        public String toString() {
            return "fence " + fence + " of lock " + lock + " to process " + owner;
        }
    }

    /**
     * Checks that the fences of a group, over all its locks, are unique and rise: a grant that was answered before
     * another one was requested has the smaller fence. Thread-safe.
     */
    static final class FenceOrder {
        private final List<Grant> grants = new ArrayList<>();

        synchronized void granted(Grant grant) {
            grants.add(grant);
        }

        synchronized Optional<String> violation() {
            Map<Long, Grant> byFence = new HashMap<>();
            for (Grant grant : grants) {
                Grant other = byFence.put(grant.fence(), grant);
                if (other != null) {
                    return Optional.of(other + " was given again: " + grant);
                }
            }
            List<Grant> byAnswer = new ArrayList<>(grants);
            byAnswer.sort(Comparator.comparingLong(Grant::answered));
            List<Grant> byRequest = new ArrayList<>(grants);
            byRequest.sort(Comparator.comparingLong(Grant::asked));
            Grant greatest = null;
            int next = 0;
            for (Grant grant : byRequest) {
                for (; next < byAnswer.size() && byAnswer.get(next).answered() < grant.asked(); next++) {
                    if (greatest == null || byAnswer.get(next).fence() > greatest.fence()) {
                        greatest = byAnswer.get(next);
                    }
                }
                if (greatest != null && greatest.fence() > grant.fence()) {
                    return Optional.of(grant + " came after " + greatest);
                }
            }
            return Optional.empty();
        }
    }
}
