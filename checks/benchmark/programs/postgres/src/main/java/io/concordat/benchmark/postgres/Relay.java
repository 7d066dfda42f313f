package io.concordat.benchmark.postgres;

import io.concordat.benchmark.load.Tally;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Empties the outbox, and tallies its messages. Only one thread may call {@link #deliver}. */
final class Relay {
    private static final int PAUSE_MILLIS = 250;

    private final Semaphore commits = new Semaphore(0);
    private volatile boolean delivering;
    private volatile Tally delivered = Tally.NONE;

    /** Call it after each commit. The relay would otherwise have to poll during the turns of other systems. */
    void wake() {
        commits.release();
    }

    void deliver(Session session) throws SQLException, InterruptedException {
        commits.acquire();
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        commits.drainPermits();
        delivering = true;
        Tally before = delivered;
        delivered = before.plus(session.tally("delete from outbox returning *"));
        delivering = false;
    }

    boolean isDelivering() {
        return delivering;
    }

    Tally delivered() {
        return delivered;
    }
}
