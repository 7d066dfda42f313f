package io.concordat.spring;

import io.concordat.api.Group;
import io.concordat.client.ClientException;
import io.concordat.remote.ConcordatClient;
import io.concordat.spring.internal.locks.FixedLeases;
import io.concordat.spring.internal.locks.FixedLeases.Lease;
import io.concordat.spring.internal.locks.ThreadAndLock;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Keeps the locks of ShedLock in a cluster, so that a {@code @SchedulerLock} method runs in one process at a time.
 *
 * <p>The cluster measures {@code lockAtMostFor} and {@code lockAtLeastFor}, both from the grant of the lock. They also
 * apply after the holder has crashed or shut down. A job that overruns its lock is not stopped, so pass {@link #fence}
 * to the resource that the job changes. Thread-safe; it needs no closing.
 *
 * <p>The locks must outlive their process, so the provider never closes its session. That lasts for a day, or for twice
 * the {@code lockAtMostFor} for which it was opened if that is longer, within {@code limits.session-life-seconds}. A
 * job that needs more time gets a new session, but a single extension beyond the session's life throws {@link
 * IllegalArgumentException}.
 *
 * <p>An extension keeps the fence. During an outage it blocks until 5 s after the lease has ended, and then throws
 * {@link LockException}; a permanent refusal does so at once. Interrupts do not end {@code lock}, {@code unlock} or
 * {@code extend}.
 */
public final class ConcordatLockProvider implements ExtensibleLockProvider {
    private static final Log LOG = LogFactory.getLog(ConcordatLockProvider.class);

    private final FixedLeases leases;
    private final String prefix;

    /** By thread: a job that has overrun its lock must not get the fence of the next run in this process. */
    private final Map<ThreadAndLock, Long> fences = new ConcurrentHashMap<>();

    /** Uses the lock service of the client's cluster. {@code prefix}, which may be empty, precedes every name. */
    public ConcordatLockProvider(ConcordatClient client, String prefix) {
        this(() -> client.group("main"), prefix);
    }

    /** Uses a group with the lock service, such as {@code main} of a {@code Node} or a {@code TestCluster}. */
    public ConcordatLockProvider(Group group, String prefix) {
        this(() -> group, prefix);
    }

    private ConcordatLockProvider(Supplier<Group> group, String prefix) {
        this.leases = new FixedLeases(group);
        this.prefix = Objects.requireNonNull(prefix, "prefix");
    }

    /**
     * Returns an empty result if the lock is held, also by this thread.
     *
     * @throws LockException if the cluster refuses the request or does not answer; the job must not run
     * @throws IllegalArgumentException if {@code lockAtMostFor} exceeds {@code limits.session-life-seconds}
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        String name = prefix + configuration.getName();
        Optional<Lease> granted;
        try {
            granted = leases.tryAcquire(name, configuration.getLockAtMostFor());
        } catch (ClientException e) {
            throw new LockException("Cannot acquire the lock " + name + ": " + e.getMessage(), e);
        }
        ThreadAndLock holder = ThreadAndLock.current(name);
        granted.ifPresent(lease -> fences.put(holder, lease.fence()));
        return granted.map(lease -> new Granted(configuration, holder, lease));
    }

    /**
     * The fence of the lock that the calling thread has acquired: a number that is greater for every later grant.
     *
     * @param name as in {@code @SchedulerLock}, without the prefix
     * @throws IllegalStateException if this thread has not acquired the lock, or has unlocked it
     */
    public long fence(String name) {
        Long fence = fences.get(ThreadAndLock.current(prefix + name));
        if (fence == null) {
            throw new IllegalStateException("this thread does not hold the lock " + prefix + name
                    + ". In a @SchedulerLock method, check the name, and that the application has"
                    + " @EnableSchedulerLock.");
        }
        return fence;
    }

    private final class Granted extends AbstractSimpleLock {
        private final long since = System.nanoTime();
        private final ThreadAndLock holder;
        private final Lease lease;

        Granted(LockConfiguration configuration, ThreadAndLock holder, Lease lease) {
            super(configuration);
            this.holder = holder;
            this.lease = lease;
        }

        /** Does not throw, because that would replace the result of a job that has run. */
        @Override
        protected void doUnlock() {
            fences.remove(holder, lease.fence());

            try {
                if (!leases.release(lease, restOf(lockConfiguration.getLockAtLeastFor()))) {
                    LOG.warn("The lock " + holder.name() + " ended before its job did, so another process may have"
                            + " run the job at the same time. Its lockAtMostFor is "
                            + lockConfiguration.getLockAtMostFor() + "; raise it if the job takes longer.");
                }
            } catch (ClientException e) {
                LOG.warn("The cluster has not confirmed the release of the lock " + holder.name() + " ("
                        + e.getMessage() + "). The lock ends after its lockAtMostFor at the latest.");
            }
        }

        private Duration restOf(Duration time) {
            return time.minusNanos(System.nanoTime() - since);
        }

        /** Logs what it throws, because the scheduler of a keep-alive swallows exceptions. */
        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extension) {
            try {
                if (leases.extend(lease, extension.getLockAtMostFor(), restOf(lockConfiguration.getLockAtMostFor()))) {
                    return Optional.of(new Granted(extension, holder, lease));
                }
            } catch (ClientException e) {
                String failure = "Cannot extend the lock " + holder.name() + ": " + e.getMessage();
                LOG.warn(failure + ". When its lease ends, another process may run the job at the same time.");
                throw new LockException(failure, e);
            }
            fences.remove(holder, lease.fence());
            return Optional.empty();
        }
    }
}
