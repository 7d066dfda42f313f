package io.concordat.services.limiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import io.concordat.services.TestMachine;
import io.concordat.services.internal.legacy.SecondRevisionLimiter;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.Hits.Kind;
import io.concordat.services.limiter.internal.HitsReply;
import io.concordat.services.limiter.state.Limiters;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The limiter's command for Envoy. */
class HitsTest {
    private static final RateLimit BUDGET = RateLimit.of(1_000, Duration.ofSeconds(1_000));
    private static final String ANN = "shop/user=ann";

    private TestMachine group =
            new TestMachine(new Limiters(64, Collections.emptySortedSet(), SecondRevisionLimiter::orPresent));
    private final LimiterClient client = new LimiterClient(group.link());

    @BeforeEach
    void storeBudget() {
        group.revision = 4;
        client.store("shop/user=*", BUDGET).join();
    }

    private HitsReply send(Hits hits) {
        return HitsReply.of(group.link().submit(hits.encode()).join());
    }

    private Decision send(Kind kind, String descriptor, long tokens) {
        return send(new Hits(kind, Bytes.utf8(descriptor), tokens, null)).decision();
    }

    private boolean checks() {
        return send(Kind.TAKE, ANN, 0).allowed();
    }

    /** The rate of the limit that applies; 0 for none. */
    private long rateOf(String descriptor) {
        try {
            return Objects.requireNonNull(send(new Hits(Kind.TAKE, Bytes.utf8(descriptor), 0, null))
                            .limit())
                    .rate();
        } catch (OutcomeException e) {
            assertThat(e).hasMessageContaining("NO_LIMIT");
            return 0;
        }
    }

    @Test
    void aCostThatIsReportedAfterwardsEndsTheBudget() {
        for (long cost : List.of(1L, 250L, 300L, 1_500L, Long.MAX_VALUE)) {
            group.advance(Duration.ofSeconds(1_000));
            long admitted = 0;
            while (admitted < 2_000 && checks()) {
                admitted++;
                send(Kind.CHARGE, ANN, cost);
            }
            assertThat(admitted).as("at a cost of %d", cost).isEqualTo(999 / cost + 1);
        }
    }

    @Test
    void aDebtClosesTheNameUntilItsBucketIsFull() {
        assertThat(send(Kind.CHARGE, ANN, 1_001).resetAfterNanos()).isEqualTo(BUDGET.perNanos());
        send(Kind.CHARGE, ANN, Long.MAX_VALUE);
        group.advance(Duration.ofSeconds(999));
        assertThat(checks()).isFalse();
        assertThat(client.take(ANN, 1).join()).isEqualTo(new Decision(false, 0, 1_000_000_000, 1_000_000_000));
        group.advance(Duration.ofSeconds(1));
        assertThat(send(Kind.CHARGE, ANN, 1_000).allowed()).isTrue();

        send(Kind.CHARGE, ANN, 5);
        client.store("shop/user=*", BUDGET.withBurst(1_001)).join();
        assertThat(checks()).isTrue();
    }

    @Test
    void aFloodIsAdmittedAtTheRate() {
        for (Kind kind : List.of(Kind.TAKE, Kind.CHARGE)) {
            long admitted = 0;
            for (int second = 0; second < 5_000; second += 10) {
                for (int call = 0; call < 3; call++) {
                    admitted += send(kind, ANN + kind, 10).allowed() ? 10 : 0;
                }
                group.advance(Duration.ofSeconds(10));
            }
            assertThat(admitted).as(kind.name()).isBetween(4_900L, 6_000L);
        }
    }

    @Test
    void aRefundPaysTheDebtFirstAndNeverOverfills() {
        send(Kind.CHARGE, ANN, 600);
        send(Kind.CHARGE, ANN, 600);
        assertThat(send(Kind.REFUND, ANN, 150).allowed()).isTrue();
        assertThat(checks()).isFalse();
        assertThat(send(Kind.REFUND, ANN, 250).remaining()).isEqualTo(200);
        assertThat(send(Kind.REFUND, ANN, Long.MAX_VALUE).remaining()).isEqualTo(1_000);
        assertThat(send(Kind.CHARGE, ANN, 1_001).allowed()).isFalse();
    }

    @Test
    void aClientThatMayNotSetLimitsGetsNoRefundAndTheStoredLimit() {
        TestMachine open = group;
        group = new TestMachine(
                new Limiters(64, new TreeSet<>(List.of(Bytes.wrap(new byte[32]))), SecondRevisionLimiter::orPresent));
        group.revision = 4;
        group.machine.open(open.state);
        assertThat(send(new Hits(Kind.CHARGE, Bytes.utf8(ANN), 400, BUDGET.withBurst(9_000)))
                        .limit())
                .isEqualTo(BUDGET);
        assertThat(send(Kind.REFUND, ANN, 400).remaining()).isEqualTo(600);
    }

    @Test
    void patternsApplyEntryByEntry() {
        List<String> patterns = List.of(
                "site/ip=*,path=/login",
                "site/ip=*,path=*",
                "site/ip=10.*,path=/api/*/orders",
                "site/ip=10.1,path=/a*",
                "site/ip=10.1,path=/a*.png",
                "site/ip=10.2,*",
                "site/ip=*",
                "other/*",
                "site/ip=7");
        for (String pattern : patterns) {
            client.store(pattern, RateLimit.of(1 + patterns.indexOf(pattern), Duration.ofHours(1)))
                    .join();
        }
        assertThat(List.of(
                        "site/ip=9,path=/login",
                        "site/ip=10.1,path=/logins",
                        "site/ip=10.3,path=/api/v1/orders",
                        "site/ip=10.1,path=/api/v1/orders",
                        "site/ip=10.1,path=/a/b.png",
                        "site/ip=10.2,path=/login,verb=GET",
                        "site/ip=*",
                        "other/a=1,b=2",
                        "site/ip=7"))
                .map(this::rateOf)
                .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(List.of("shop/user=a,path=/cart", "site/ip=9,path=/,verb=GET", "site/ip=9,verb=GET", "site/", "x"))
                .map(this::rateOf)
                .containsOnly(0L);
        assertThat(rateOf("site/ip=10.3,path=/api/orders")).isEqualTo(2);

        client.remove("site/ip=*,path=/login").join();
        assertThat(rateOf("site/ip=9,path=/login")).isEqualTo(2);
    }

    @Test
    void longDescriptorsHaveBucketsOfTheirOwn() {
        String user = "shop/user=" + "é".repeat(300);
        assertThat(List.of(user + "a", user + "a", user + "b"))
                .map(descriptor -> send(Kind.TAKE, descriptor, 1).remaining())
                .containsExactly(999L, 998L, 999L);
        assertThat(client.list("shop/user=é", Bytes.EMPTY).join().entries())
                .hasSize(2)
                .allMatch(entry -> entry.name().length() <= 64
                        && Bytes.utf8(entry.name().toUtf8()).equals(entry.name()));
    }

    @Test
    void olderRevisionsDoNotKnowTheCommand() {
        for (int revision = 1; revision < 4; revision++) {
            group.revision = revision;
            assertThatThrownBy(this::checks).hasMessageContaining("MALFORMED");
        }
    }
}
