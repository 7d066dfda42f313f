package io.concordat.services.limiter;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.error.ErrorCode;
import io.concordat.services.internal.legacy.SecondRevisionLimiter;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Listed;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Renewed;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.ListLimits;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Peek;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Store;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Take;
import io.concordat.services.limiter.state.Limiters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The replicated state of the limiter, driven by a clock of the test. */
class LimitersTest {
    private static final long SECOND = 1_000_000_000L;
    private static final RateLimit TEN_A_SECOND = RateLimit.of(10, Duration.ofSeconds(1));
    private final MerkleState state = new MerkleState();
    private Limiters limiters = opened();
    private long now = 5 * SECOND;
    private int revision = 3;
    private Bytes client = Bytes.wrap(new byte[32]);

    private Limiters opened() {
        Limiters machine = new Limiters(100, Collections.emptySortedSet(), SecondRevisionLimiter::orPresent);
        machine.open(state);
        return machine;
    }

    @Test
    void aBurstIsGrantedAndThenTheRate() {
        for (int i = 0; i < 10; i++) {
            assertThat(take("a", 1, TEN_A_SECOND).allowed()).isTrue();
        }
        assertThat(take("a", 1, TEN_A_SECOND)).isEqualTo(new Decision(false, 0, SECOND / 10, SECOND));
        now += SECOND / 10 - 1;
        assertThat(take("a", 1, TEN_A_SECOND).retryAfterNanos()).isEqualTo(1);
        now++;
        assertThat(take("a", 1, TEN_A_SECOND).allowed()).isTrue();
        assertThat(take("b", 11, TEN_A_SECOND)).isEqualTo(new Decision(false, 10, -1, 0));
    }

    /** A client renews many names at once, and some may come from its own users. */
    @Test
    void aNameThatIsTooLongFailsAlone() {
        ask(new Store(Bytes.utf8("a*"), TEN_A_SECOND));
        List<Renew.Share> shares = List.of(
                new Renew.Share(Bytes.utf8("a".repeat(101)), 0, 0, 1, null),
                new Renew.Share(Bytes.utf8("a1"), 0, 0, 1, null));
        assertThat(ask(new Renew(Bytes.wrap(new byte[16]), SECOND, shares)))
                .isEqualTo(new Renewed(List.of(new Renewed.Granted(0, 0, -1), new Renewed.Granted(0, 1, 0))));
    }

    @Test
    void aClientKeepsNoMoreThanWasReservedForIt() {
        ask(new Store(Bytes.utf8("a"), TEN_A_SECOND));
        Renew.Share claim = new Renew.Share(Bytes.utf8("a"), 10, 0, 0, null);

        assertThat(ask(new Renew(Bytes.wrap(new byte[16]), SECOND, List.of(claim))))
                .isEqualTo(new Renewed(List.of(new Renewed.Granted(0, 0, 0))));
        assertThat(take("a", 10, null).allowed()).isTrue();
    }

    @Test
    void onlyNamedClientsMaySayWhichLimitsHold() {
        Bytes operator = client;
        limiters = new Limiters(100, new TreeSet<>(List.of(operator)), SecondRevisionLimiter::orPresent);
        limiters.open(state);
        ask(new Store(Bytes.utf8("a*"), TEN_A_SECOND));
        client = Bytes.wrap(new byte[] {1});
        LimiterReply refused = new LimiterReply.Refused(ErrorCode.WRONG_IDENTITY);
        assertThat(ask(new Store(Bytes.utf8("a1"), RateLimit.of(1_000, Duration.ofSeconds(1)))))
                .isEqualTo(refused);
        assertThat(ask(new Store(Bytes.utf8("a*"), null))).isEqualTo(refused);
        assertThat(ask(new Take(Bytes.utf8("a1"), 1, TEN_A_SECOND))).isEqualTo(refused);
        Renew.Share share = new Renew.Share(Bytes.utf8("a1"), 0, 0, 1, TEN_A_SECOND);
        assertThat(ask(new Renew(Bytes.wrap(new byte[16]), SECOND, List.of(share))))
                .isEqualTo(refused);
        assertThat(take("a1", 1, null).remaining()).isEqualTo(9);
        assertThat(limiters.version()).isNotEqualTo(opened().version());
    }

    @Test
    void aPeekWritesNothing() {
        take("a", 4, TEN_A_SECOND);
        var root = state.root();
        assertThat(peek("a", 6)).isEqualTo(new Decision(true, 6, 0, 4 * SECOND / 10));
        assertThat(peek("a", 7).allowed()).isFalse();
        assertThat(state.root()).isEqualTo(root);
    }

    @Test
    void aChangedRateKeepsWhatWasConsumed() {
        take("a", 9, TEN_A_SECOND);
        RateLimit hundred = new RateLimit(100, 60 * SECOND, 20);
        assertThat(take("a", 1, hundred).remaining()).isEqualTo(10);
        assertThat(take("a", 2, TEN_A_SECOND).allowed()).isFalse();
    }

    @Test
    void theLongestPrefixDecidesUnlessTheNameHasALimitOfItsOwn() {
        assertThat(ask(new Take(Bytes.utf8("api/x"), 1, null))).isEqualTo(new LimiterReply.Refused(ErrorCode.NO_LIMIT));
        store("api/*", 5);
        store("api/slow/*", 2);
        store("api/slow/x", 9);
        limiters = opened();
        assertThat(take("api/x", 0, null).remaining()).isEqualTo(5);
        assertThat(take("api/slow/y", 0, null).remaining()).isEqualTo(2);
        assertThat(take("api/slow/x", 0, null).remaining()).isEqualTo(9);
        assertThat(take("api/slos", 0, null).remaining()).isEqualTo(5);
        ask(new Store(Bytes.utf8("api/slow/*"), null));
        assertThat(take("api/slow/y", 0, null).remaining()).isEqualTo(5);
    }

    @Test
    void bucketsThatAreFullAgainLeaveTheState() {
        for (int i = 0; i < 2_500; i++) {
            take("key-" + i, 1, TEN_A_SECOND);
        }
        while (limiters.nextDeadline() != Long.MAX_VALUE) {
            assertThat(limiters.nextDeadline()).isGreaterThan(now);
            now = limiters.nextDeadline();
            limiters.expire(new Moment(Bytes.EMPTY));
        }
        assertThat(now).isLessThan(30 * SECOND);
        assertThat(state.root()).isEqualTo(new MerkleState().root());
    }

    @Test
    void limitsAndNamesInUseAreListedInPages() {
        store("a/*", 5);
        for (int i = 0; i < 700; i++) {
            take("a/" + i, 1, null);
        }
        List<Bytes> names = new ArrayList<>();
        Bytes after = Bytes.EMPTY;
        Listed page;
        do {
            page = (Listed) reply(limiters.query(new Query(new ListLimits(Bytes.utf8("a/"), after).encode(), now, 1)));
            page.entries().forEach(entry -> names.add(entry.cursor()));
            after = names.get(names.size() - 1);
        } while (page.more());
        assertThat(names).hasSize(701).doesNotHaveDuplicates();
    }

    @Test
    void whatIsMalformedIsRefused() {
        assertThat(reply(limiters.apply(new Moment(Bytes.utf8("?")))))
                .isEqualTo(new LimiterReply.Refused(ErrorCode.MALFORMED));
        Bytes take = new Take(Bytes.utf8("a"), 1, TEN_A_SECOND).encode();
        assertThat(reply(limiters.query(new Query(take, now, 1))))
                .isEqualTo(new LimiterReply.Refused(ErrorCode.MALFORMED));
        assertThat(state.root()).isEqualTo(new MerkleState().root());
    }

    /**
     * Clients take, reserve, spend locally, return, lose answers and die. In no period are more tokens used than the
     * limit allows: used(from, to) <= burst + rate * (to - from).
     */
    @Test
    void noPeriodSeesMoreThanTheLimitWhateverClientsDo() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            now = SECOND;
            revision = 2 + seed % 2;
            limiters = new Limiters(100, Collections.emptySortedSet(), SecondRevisionLimiter::orPresent);
            limiters.open(new MerkleState());
            RateLimit limit =
                    new RateLimit(1 + random.nextInt(50), SECOND / (1 + random.nextInt(7)), 1 + random.nextInt(40));
            List<Holder> holders = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                holders.add(new Holder(i));
            }
            List<long[]> used = new ArrayList<>();
            for (int step = 0; step < 400; step++) {
                now += random.nextInt(4) == 0 ? random.nextInt(300_000_000) : random.nextInt(5_000_000);
                Holder holder = holders.get(random.nextInt(holders.size()));
                switch (random.nextInt(6)) {
                    case 0 -> {
                        long cost = 1 + random.nextInt(5);
                        if (take("a", cost, limit).allowed()) {
                            used.add(new long[] {now, cost});
                        }
                    }
                    case 1 -> holder.renew(random, limit, used);
                    case 2 -> holder.tokens = 0;
                    default -> {
                        if (holder.tokens > 0 && now < holder.ends) {
                            long cost = 1 + random.nextInt((int) holder.tokens);
                            holder.tokens -= cost;
                            used.add(new long[] {now, cost});
                        }
                    }
                }
            }
            assertThat(used).isNotEmpty();
            for (int from = 0; from < used.size(); from++) {
                long sum = 0;
                for (int to = from; to < used.size(); to++) {
                    sum += used.get(to)[1];
                    double most = limit.burst()
                            + (double) limit.rate() * (used.get(to)[0] - used.get(from)[0]) / limit.perNanos();
                    assertThat((double) sum)
                            .as("seed %d, uses %d to %d", seed, from, to)
                            .isLessThanOrEqualTo(most + 1e-6);
                }
            }
        }
    }

    /** A client that decides locally, as LocalLimiter does. */
    private final class Holder {
        private final Bytes id;
        private long tokens;
        private long ends;

        Holder(int number) {
            byte[] bytes = new byte[16];
            bytes[0] = (byte) number;
            id = Bytes.wrap(bytes);
        }

        void renew(Random random, RateLimit limit, List<long[]> used) {
            long holds = now < ends ? tokens : 0;
            long returned = holds > 0 && random.nextInt(4) == 0 ? 1 + random.nextInt((int) holds) : 0;
            tokens = holds - returned;
            long ttl = 1 + random.nextInt(500_000_000);
            Renew.Share share = new Renew.Share(Bytes.utf8("a"), tokens, returned, random.nextInt(20), limit);
            Renewed renewed = (Renewed) ask(new Renew(id, ttl, List.of(share)));
            Renewed.Granted granted = renewed.grants().get(0);
            long executed = now;
            // It may spend while the answer is on its way, and the answer may be lost.
            if (tokens > 0 && random.nextBoolean()) {
                tokens--;
                used.add(new long[] {now, 1});
            }
            if (random.nextInt(5) == 0) {
                tokens = 0;
            } else {
                tokens = granted.kept() == share.holds() ? tokens + granted.added() : granted.added();
                ends = executed + ttl;
            }
        }
    }

    private void store(String pattern, long rate) {
        assertThat(ask(new Store(Bytes.utf8(pattern), RateLimit.of(rate, Duration.ofMinutes(1)))))
                .isEqualTo(new LimiterReply.Stored());
    }

    private Decision take(String name, long cost, @Nullable RateLimit limit) {
        return (Decision) ask(new Take(Bytes.utf8(name), cost, limit));
    }

    private Decision peek(String name, long cost) {
        Bytes query = new Peek(Bytes.utf8(name), cost, TEN_A_SECOND).encode();
        return (Decision) reply(limiters.query(new Query(query, now, 1)));
    }

    private LimiterReply ask(LimiterRequest request) {
        return reply(limiters.apply(new Moment(request.encode())));
    }

    private static LimiterReply reply(Bytes bytes) {
        try {
            return LimiterReply.decode(bytes);
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    private final class Moment implements Command {
        private final Bytes bytes;

        Moment(Bytes bytes) {
            this.bytes = bytes;
        }

        @Override
        public Bytes bytes() {
            return bytes;
        }

        @Override
        public Bytes session() {
            return Bytes.wrap(new byte[16]);
        }

        @Override
        public Bytes clientKey() {
            return client;
        }

        @Override
        public long number() {
            return 1;
        }

        @Override
        public long index() {
            return 1;
        }

        @Override
        public int revision() {
            return revision;
        }

        @Override
        public long clusterNanos() {
            return now;
        }

        @Override
        public void emit(Bytes session, Bytes event) {}
    }
}
