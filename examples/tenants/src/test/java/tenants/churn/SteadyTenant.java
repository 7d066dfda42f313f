package tenants.churn;

import io.concordat.api.TypedGroup;
import java.time.Instant;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import tenants.Metadata;

/** A tenant that stays. It writes all the time, and reads each write back from the replica. */
final class SteadyTenant extends Thread {
    private static final long PAUSE_NANOS = 20_000_000;

    final AtomicLong failed = new AtomicLong();
    final AtomicLong wrong = new AtomicLong();

    /** The longest wait for a command since somebody has reset it. */
    final AtomicLong longestMillis = new AtomicLong();

    volatile long acknowledged;
    volatile boolean ends;

    private final TypedGroup<Metadata.Request, Object> group;
    private final int replica;

    SteadyTenant(String name, TypedGroup<Metadata.Request, Object> group, int replica) {
        super(name);
        this.group = group;
        this.replica = replica;
        setDaemon(true);
    }

    @Override
    public void run() {
        while (!ends) {
            try {
                writeAndRead("value " + acknowledged);
            } catch (CompletionException e) {
                failed.incrementAndGet();
                System.err.println(Instant.now() + " " + getName() + ": " + e.getCause());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void writeAndRead(String value) {
        long began = System.nanoTime();
        long revision = group.call(new Metadata.Put("/last", value)).join();
        longestMillis.accumulateAndGet((System.nanoTime() - began) / 1_000_000, Math::max);
        boolean once = revision == acknowledged + 1;
        acknowledged = revision;
        // Most writes are not read, so that a change usually meets a command in flight.
        if (!once || (revision % 10 == 0 && !readBack().equals(new Metadata.Entry(value, revision)))) {
            wrong.incrementAndGet();
        }
    }

    private Metadata.Entry readBack() {
        return group.readingAt(replica).call(new Metadata.Get("/last")).join();
    }
}
