package io.concordat.services.limiter;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.services.TestMachine;
import io.concordat.services.internal.legacy.SecondRevisionLimiter;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Renewed;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import io.concordat.services.limiter.state.Limiters;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stored limit counts from the moment it is stored, and limits of one name do not erase each other. */
class ChangedLimitTest {
    private static final RateLimit SLOW = RateLimit.of(10, ofHours(1));
    private static final RateLimit FAST = RateLimit.of(10, ofSeconds(1));

    private final TestMachine group =
            new TestMachine(new Limiters(100, Collections.emptySortedSet(), SecondRevisionLimiter::orPresent));
    private final LimiterClient client = new LimiterClient(group.link());

    private long remaining(String name) {
        return client.peek(name, 1, null).join().remaining();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a*", "*"})
    void aRaisedRateReachesANameThatIsUsedUp(String pattern) {
        client.store(pattern, SLOW).join();
        client.take("a", 10).join();
        group.advance(ofSeconds(5));
        client.store(pattern, FAST).join();
        assertThat(remaining("a")).isZero();
        group.advance(ofMillis(300));
        assertThat(remaining("a")).isEqualTo(3);
        assertThat(client.list("a", Bytes.EMPTY).join().entries()).last().satisfies(entry -> {
            assertThat(entry.limit()).isEqualTo(FAST);
            assertThat(entry.remaining()).isEqualTo(3);
        });
        assertThat(client.take("a", 3).join().allowed()).isTrue();
    }

    @Test
    void theSweepDoesNotRefillAtTheRateBeforeItWasLowered() {
        client.store("*", FAST).join();
        client.take("a", 10).join();
        client.store("*", SLOW).join();
        group.advance(ofSeconds(60));
        assertThat(remaining("a")).isZero();
    }

    @Test
    void aLimitThatWasRaisedBeforeTheUpgradeCountsFromTheFirstCallAfterIt() {
        group.revision = 2;
        client.store("a", SLOW).join();
        client.take("a", 10).join();
        client.store("a", FAST).join();
        group.revision = 3;
        long retry = client.take("a", 1).join().retryAfterNanos();
        group.advance(Duration.ofNanos(retry));
        assertThat(client.take("a", 1).join().allowed()).isTrue();
    }

    /** More names than one command converts, with further changes before the timer has converted the rest. */
    @Test
    void everyNameFollowsItsMostSpecificLimitAsAPlainBucketDoes() {
        SplittableRandom random = new SplittableRandom(1);
        TreeMap<String, RateLimit> limits = new TreeMap<>(Map.of("*", SLOW));
        TreeMap<String, ReferenceBucket> names = new TreeMap<>();
        client.store("*", SLOW).join();
        for (int i = 0; i < 2_500; i++) {
            names.put("n" + i, new ReferenceBucket(SLOW));
            names.get("n" + i).take(9, 0);
            client.take("n" + i, 9).join();
        }
        long now = 0;
        for (int step = 0; step < 60; step++) {
            String pattern = List.of("*", "n*", "n9*", "n99*", "n999").get(random.nextInt(5));
            if (random.nextInt(4) == 0 && !pattern.equals("*")) {
                limits.remove(pattern);
                client.remove(pattern).join();
            } else {
                limits.put(pattern, new RateLimit(1 + random.nextInt(20), 1_000_000_000, 8 + random.nextInt(9)));
                client.store(pattern, limits.get(pattern)).join();
            }
            for (Map.Entry<String, ReferenceBucket> each : names.entrySet()) {
                each.getValue().change(limitOf(each.getKey(), limits), now);
            }
            for (int calls = 0; calls < 3; calls++) {
                long pause = random.nextLong(random.nextBoolean() ? 3_000_000 : 40_000_000);
                now += pause;
                group.advance(Duration.ofNanos(pause));
                String name = "n" + (calls == 0 ? 999 : 900 + random.nextInt(1_600));
                assertThat(client.take(name, 1).join().allowed())
                        .isEqualTo(names.get(name).take(1, now));
                assertThat(remaining(name)).as("%s in step %d", name, step).isEqualTo((long)
                        names.get(name).remaining(now));
            }
        }
    }

    private static RateLimit limitOf(String name, Map<String, RateLimit> limits) {
        RateLimit limit = limits.get(name);
        for (int length = name.length(); limit == null; length--) {
            limit = limits.get(name.substring(0, length) + "*");
        }
        return limit;
    }

    @Test
    void twoLimitsOfOneNameBothHold() {
        RateLimit hourly = RateLimit.of(20, ofHours(1));
        int admitted = 0;
        for (int i = 0; i < 40; i++) {
            boolean both = client.take("a", 1, hourly).join().allowed()
                    && client.take("a", 1, FAST).join().allowed();
            admitted += both ? 1 : 0;
            group.advance(ofMillis(250));
        }
        assertThat(admitted).isEqualTo(20);
    }

    @Test
    void aGivenLimitDoesNotRefillTheStoredOne() {
        client.store("a", SLOW).join();
        client.take("a", 10).join();
        long retry = client.take("a", 1, FAST).join().retryAfterNanos();
        group.advance(Duration.ofNanos(retry));
        assertThat(client.take("a", 1, FAST).join().allowed()).isTrue();
        group.advance(ofSeconds(30));
        assertThat(remaining("a")).isZero();
    }

    @Test
    void storingALimitKeepsWhatWasConsumedUnderAGivenOne() {
        client.take("a", 4, SLOW).join();
        client.store("a", RateLimit.of(20, ofHours(1))).join();
        assertThat(remaining("a")).isEqualTo(16);
    }

    @Test
    void manyGivenLimitsNeitherGrowTheStateNorEvictTheStrictest() {
        client.take("a", 10, SLOW).join();
        for (int rate = 100; rate < 200; rate++) {
            client.take("a", 1, RateLimit.of(rate, ofSeconds(1))).join();
        }
        group.advance(ofSeconds(5));
        assertThat(client.take("a", 1, SLOW).join().allowed()).isFalse();
        assertThat(group.state.get(Bytes.utf8("ba")).length()).isLessThan(256);
    }

    @Test
    void aClientOfTheReleaseLosesTokensThatALoweredLimitDoesNotAllow() throws Exception {
        client.store("a", RateLimit.of(1_000_000, ofHours(1))).join();
        long held = renew(0, 5_000).added();
        assertThat(held).isEqualTo(5_000);
        client.store("a", SLOW).join();
        Renewed.Granted grant = renew(held, 5_000);
        assertThat(List.of(grant.kept(), grant.added())).containsExactly(0L, 10L);
    }

    private Renewed.Granted renew(long holds, long wanted) throws Exception {
        Renew.Share share = new Renew.Share(Bytes.utf8("a"), holds, 0, wanted, null);
        Bytes reply = group.apply(new Renew(Bytes.wrap(new byte[16]), 2_000_000_000, List.of(share)).encode());
        return ((Renewed) LimiterMessages.LimiterReply.decode(reply)).grants().get(0);
    }
}
