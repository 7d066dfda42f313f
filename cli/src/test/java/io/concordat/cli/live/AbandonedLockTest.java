package io.concordat.cli.live;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.config.Limits;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("slow")
class AbandonedLockTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    @Test
    void aLockWithoutAHandleIsLoggedOnceAndStaysHeld() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("io.concordat.services.lock");
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try (Node node = Concordat.inMemory()
                        .host("main", ServiceCatalog.onClassPath().mount(List.of("lock"), Limits.DEFAULTS))
                        .start();
                LockClient locks = LockClient.of(
                        node.group("main"), LockOptions.ofTtl(LONG).withTimeout(LONG))) {
            LockRequest request = LockRequest.exclusive("x").as("me").within(LONG);
            grantAfterAWaitAndDrop(locks, request);
            locks.acquire(request).close();
            // It shares the lease of the dropped handle, so the test need not wait for a renewal.
            try (HeldLock kept = locks.acquire(request)) {
                eventually("a warning", () -> {
                    collectAndRenew(kept);
                    return !log.list.isEmpty();
                });
                collectAndRenew(kept);
            }

            assertThat(log.list.toString()).containsOnlyOnce("The lock x is still held");
            assertThat(locks.tryAcquire("x")).isEmpty();
        } finally {
            logger.detachAppender(log);
            logger.setLevel(level);
        }
    }

    private static void grantAfterAWaitAndDrop(LockClient locks, LockRequest request) {
        HeldLock first = locks.acquire(request.name());
        CompletableFuture<HeldLock> waiting = locks.acquireAsync(request);
        first.close();
        assertThat(waiting.join().isHeld()).isTrue();
    }

    private static void collectAndRenew(HeldLock held) {
        System.gc();
        assertThat(held.renewAsync().join()).isTrue();
    }
}
