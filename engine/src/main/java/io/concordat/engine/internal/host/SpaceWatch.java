package io.concordat.engine.internal.host;

import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Checks periodically whether the disk has failed or has only its reserve left, and reports changes. A failing file
 * system may answer slowly, so it is asked on a loop that does nothing else.
 */
public final class SpaceWatch {
    private static final Logger LOG = Logs.of(SpaceWatch.class);
    private static final long PERIOD_NANOS = 250_000_000;

    private final Disk disk;
    private final Loop loop;

    private final HostedGroups groups;
    private final Consumer<String> failed;
    private boolean full;
    private volatile boolean stopped;

    public SpaceWatch(Disk disk, Loop loop, HostedGroups groups, Consumer<String> failed) {
        this.disk = disk;
        this.loop = loop;

        this.groups = groups;
        this.failed = failed;
    }

    public void start() {
        loop.execute(this::check);
    }

    public void stop() {
        stopped = true;
    }

    private void check() {
        if (stopped) {
            return;
        }
        // A member that waits for a snapshot writes nothing to its log, so no failed write would stop it.
        disk.failure().ifPresent(failed);
        boolean now = full;
        try {
            now = disk.shortOfSpace();
            groups.storage().freeBytes = disk.freeBytes();
        } catch (IOException | RuntimeException e) {
            LOG.debug("the file system does not report its free space", e);
        }
        checked(now);
    }

    private void checked(boolean now) {
        if (stopped) {
            return;
        }
        if (now != full) {
            full = now;
            LOG.warn(
                    now
                            ? "Free space is below disk.reserve. Writes are refused until space is freed."
                            : "Free space is above disk.reserve again. Writes are accepted.");
            groups.diskSpace(now);
        }
        groups.checkStoreSpace(disk.reserveBytes());
        loop.schedule(PERIOD_NANOS, this::check);
    }
}
