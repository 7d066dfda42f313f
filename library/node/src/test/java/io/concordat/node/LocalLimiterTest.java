package io.concordat.node;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.config.Limits;
import io.concordat.services.ServiceLink;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.limiter.InOutage;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Decisions in the process, with tokens reserved from an embedded node. */
@Tag("slow")
class LocalLimiterTest {
    private final Node node = started();
    private final LimiterClient client = LimiterClient.mounted(ServiceLink.of(node.group("main")));

    private static Node started() {
        try {
            return Concordat.inMemory()
                    .host("main", ServiceCatalog.onClassPath().mount(List.of("limiter"), Limits.DEFAULTS))
                    .start();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void severalProcessesTogetherStayWithinTheLimit() throws InterruptedException {
        // A period so long that nothing flows back during the test.
        client.store("api/*", new RateLimit(1, ofSeconds(100_000).toNanos(), 20_000))
                .join();
        AtomicLong granted = new AtomicLong();
        List<Thread> threads = new ArrayList<>();
        List<LocalLimiter> limiters = new ArrayList<>();
        for (int process = 0; process < 3; process++) {
            LocalLimiter limiter = client.local("api/");
            limiters.add(limiter);
            for (int i = 0; i < 2; i++) {
                Thread thread = new Thread(() -> {
                    int refused = 0;
                    while (refused < 50) {
                        Verdict verdict = limiter.decide("tenant", 1, ofSeconds(60));
                        if (verdict == Verdict.ADMITTED) {
                            granted.incrementAndGet();
                            refused = 0;
                        } else {
                            refused++;
                        }
                    }
                });
                thread.start();
                threads.add(thread);
            }
        }
        for (Thread thread : threads) {
            thread.join();
        }
        limiters.forEach(LocalLimiter::close);
        assertThat(granted.get()).isBetween(15_000L, 20_000L);
    }

    @Test
    void theCallerChoosesWhatHappensInAnOutage() {
        ServiceLink silent = ServiceLink.of(command -> new CompletableFuture<>(), query -> new CompletableFuture<>());
        try (LocalLimiter limiter = new LimiterClient(silent).local("")) {
            assertThat(limiter.decide("a", 1, Duration.ZERO)).isEqualTo(Verdict.UNAVAILABLE);
            assertThat(limiter.tryTake("a", 1, InOutage.REFUSE)).isFalse();
            assertThat(limiter.tryTake("a", 1, InOutage.ADMIT)).isTrue();
            assertThat(limiter.decide("b", 1, Duration.ofDays(1)))
                    .as("the outage is known, so the call does not wait")
                    .isEqualTo(Verdict.UNAVAILABLE);
        }
    }

    @Test
    void aCallOverTheLimitIsRefusedAlsoIfAnOutageWouldAdmitIt() {
        client.store("a", RateLimit.of(1, Duration.ofDays(1))).join();
        try (LocalLimiter limiter = client.local("")) {
            assertThat(limiter.decide("a", 1, ofSeconds(60))).isEqualTo(Verdict.ADMITTED);
            assertThat(limiter.decide("a", 1, ofSeconds(60))).isEqualTo(Verdict.OVER_LIMIT);
            assertThat(limiter.tryTake("a", 1, InOutage.ADMIT)).isFalse();
        }
    }

    @Test
    void aNameWithoutALimitIsAnErrorThatSaysWhatToDo() {
        try (LocalLimiter limiter = client.local("")) {
            // On a busy machine the first answers may come too late, which refuses the request.
            assertThatThrownBy(() -> {
                        while (!limiter.tryTake("x")) {}
                    })
                    .hasMessageContaining("concordat limit set");
        }
    }
}
