package io.concordat.services.limiter;

import static io.concordat.services.limiter.LimiterWorld.MILLI;
import static io.concordat.services.limiter.LimiterWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.error.ErrorCode;
import io.concordat.services.limiter.LimiterWorld.Call;
import io.concordat.services.limiter.LimiterWorld.Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What local limiters decide, and what they cost the group, in virtual time. */
class LocalDecisionsTest {
    private static final RateLimit DAILY = RateLimit.of(6_400, Duration.ofDays(1));

    /** Calls at even times, and runs until they are answered. */
    private static List<Call> calls(LimiterWorld world, Client client, int count, long gap, long cost) {
        List<Call> made = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            world.at(world.now + i * gap, () -> made.add(client.call(cost)));
        }
        world.runUntil(world.now + count * gap + 10 * MILLI);
        return made;
    }

    private static long admitted(List<Call> calls) {
        return calls.stream().filter(call -> call.verdict == Verdict.ADMITTED).count();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aLargeLimitIsDecidedWithoutTheGroup(int revision) {
        LimiterWorld world = new LimiterWorld(revision, RateLimit.of(100_000, Duration.ofSeconds(1)));
        assertThat(admitted(calls(world, world.client(MILLI), 50_000, MILLI / 50, 1)))
                .isEqualTo(50_000);
        assertThat(world.commands).isLessThan(500);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 100, 1_000})
    void aFloodGetsTheRateAndDoesNotReachTheGroup(long burst) {
        LimiterWorld world = new LimiterWorld(3, new RateLimit(200, SECOND, burst));
        assertThat(admitted(calls(world, world.client(MILLI), 100_000, MILLI / 20, 1)))
                .isBetween(burst + 900, burst + 1_002);
        assertThat(world.commands).isLessThan(5_000);
    }

    @Test
    void aCallerThatWaitsForEachNewNameFindsAllOfThemReservedInItsSecondRound() {
        LimiterWorld world = new LimiterWorld(3, DAILY);
        world.direct.store("*", RateLimit.of(2_000, Duration.ofSeconds(1))).join();
        Client client = world.client(100 * MILLI);
        for (int name = 0; name < 100; name++) {
            client.call("n" + name, 1);
            world.runUntil(world.now + 500 * MILLI);
        }
        for (int name = 0; name < 100; name++) {
            assertThat(client.call("n" + name, 1).verdict).as("name %d", name).isEqualTo(Verdict.ADMITTED);
        }
    }

    @Test
    void aReservationEndsDuringASuspension() {
        LimiterWorld world = new LimiterWorld(3, DAILY);
        Client client = world.client(MILLI);
        calls(world, client, 100, MILLI, 1);
        client.cutOff = true;
        assertThat(client.call(1).verdict).isEqualTo(Verdict.ADMITTED);

        client.dead = true;
        world.runUntil(world.now + 8 * SECOND);
        client.lostNanos = 8 * SECOND;

        assertThat(client.call(1).verdict).isNotEqualTo(Verdict.ADMITTED);
    }

    @Test
    void aLoweredLimitHoldsOnceTheReservationIsRenewed() {
        LimiterWorld world = new LimiterWorld(3, RateLimit.of(1_000_000, Duration.ofHours(1)));
        Client client = world.client(MILLI);
        calls(world, client, 5, MILLI, 1);
        world.store(RateLimit.of(10, Duration.ofHours(1)));
        world.runUntil(world.now + SECOND);
        assertThat(admitted(calls(world, client, 100, 5 * MILLI, 1)))
                .as("some of the first five still count")
                .isBetween(5L, 9L);
    }

    @Test
    void aRaisedLimitReachesALimiterThatRefusesAFlood() {
        LimiterWorld world = new LimiterWorld(3, new RateLimit(1, 3_600 * SECOND, 5));
        Client client = world.client(MILLI);
        assertThat(admitted(calls(world, client, 500, MILLI, 1))).isEqualTo(5);
        world.store(new RateLimit(100, SECOND, 5));
        world.runUntil(world.now + SECOND);
        assertThat(admitted(calls(world, client, 100, 20 * MILLI, 1))).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shortJobsUseOnlyWhatTheyTake(int revision) {
        LimiterWorld world = new LimiterWorld(revision, DAILY);
        for (int job = 0; job < 20; job++) {
            Client client = world.client(MILLI);
            calls(world, client, 10, MILLI, 1);
            client.close();
        }
        world.runUntil(world.now + SECOND);
        assertThat(world.remaining()).isEqualTo(6_200);
    }

    @Test
    void aProcessThatDiesLosesLittleOfASlowLimit() {
        LimiterWorld world = new LimiterWorld(3, DAILY);
        Client client = world.client(MILLI);
        calls(world, client, 1, MILLI, 1);
        client.dead = true;
        world.runUntil(world.now + 3 * SECOND);
        assertThat(world.remaining()).isGreaterThanOrEqualTo(6_396);
    }

    @Test
    void tokensOfAnIdleNameReturnAndItsLimiterFallsSilent() {
        LimiterWorld world = new LimiterWorld(3, RateLimit.of(6_400, Duration.ofDays(100)));
        calls(world, world.client(MILLI), 500, MILLI, 1);
        world.runUntil(world.now + 13 * SECOND);
        assertThat(world.remaining()).isEqualTo(5_900);
        long commands = world.commands;
        world.runUntil(world.now + 60 * SECOND);
        assertThat(world.commands).isEqualTo(commands);
    }

    @ParameterizedTest
    @ValueSource(strings = {"no quorum", "cut off", "answers lost"})
    void inAnOutageCallsAreAnsweredAtOnceAndUnusedTokensReturnAfterIt(String fault) {
        LimiterWorld world = new LimiterWorld(3, RateLimit.of(6_400, Duration.ofDays(100)));
        Client client = world.client(MILLI);
        calls(world, client, 500, MILLI, 1);
        world.runUntil(world.now + SECOND);
        assertThat(world.remaining()).as("some are reserved").isLessThan(5_900);
        world.quorum = !fault.equals("no quorum");
        client.cutOff = fault.equals("cut off");
        client.losesAnswers = fault.equals("answers lost");
        world.runUntil(world.now + 2 * SECOND);

        assertThat(calls(world, client, 100, 200 * MILLI, 1))
                .allMatch(call -> call.verdict == Verdict.UNAVAILABLE && call.answered == call.asked);

        world.quorum = true;
        client.cutOff = false;
        client.losesAnswers = false;
        world.runUntil(world.now + 4 * SECOND);
        assertThat(admitted(calls(world, client, 1, MILLI, 1))).isOne();
        client.close();
        world.runUntil(world.now + SECOND);
        assertThat(world.remaining()).isEqualTo(5_899);
    }

    @Test
    void theHalfSecondThatAByzantinePrimaryCanGainIsNotUsed() {
        LimiterWorld world = new LimiterWorld(3, RateLimit.of(100_000, Duration.ofSeconds(1)));
        Client client = world.client(MILLI);
        calls(world, client, 1, MILLI, 1);
        client.cutOff = true;
        world.runUntil(1_200 * MILLI);
        assertThat(client.call(1).verdict).isEqualTo(Verdict.ADMITTED);
        world.runUntil(1_260 * MILLI);
        assertThat(client.call(1).verdict)
                .as("with slewed clocks, cluster time may have reached two seconds")
                .isNotEqualTo(Verdict.ADMITTED);
    }

    @Test
    void aCostAboveTheBurstReservesNothing() {
        LimiterWorld world = new LimiterWorld(3, RateLimit.of(1_000, Duration.ofSeconds(1)));
        Client client = world.client(MILLI);
        assertThat(calls(world, client, 100, MILLI, 1_001)).allMatch(call -> call.verdict == Verdict.OVER_LIMIT);
        assertThat(world.remaining()).isEqualTo(1_000);
        assertThat(admitted(calls(world, client, 1, MILLI, 1))).isOne();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3, 7, 60})
    void oneProcessGetsTheWholeBurstAlthoughSomeOfItIsReserved(long cost) {
        LimiterWorld world = new LimiterWorld(3, new RateLimit(1, 86_400 * SECOND, 1 + 2 * 420));
        Client client = world.client(MILLI);
        calls(world, client, 1, MILLI, 1);
        assertThat(admitted(calls(world, client, 900, 20 * MILLI, cost))).isEqualTo(2 * 420 / cost);
    }

    @ParameterizedTest
    @ValueSource(strings = {"WRONG_IDENTITY", "WRONG_CLUSTER", "WRONG_CONFIGURATION", "WRONG_VERSION", "FAILED"})
    void aLastingRefusalIsThrownUntilTheGroupDecidesAgain(ErrorCode code) {
        LimiterWorld world = new LimiterWorld(3, DAILY);
        Client client = world.client(MILLI);
        client.refusal = command -> command.toUtf8().contains(LimiterWorld.NAME) ? code : null;
        assertThat(calls(world, client, 1, MILLI, 1).get(0).failure).hasMessageStartingWith(code.name());

        client.cutOff = true;
        for (int i = 0; i < 10; i++) {
            world.runUntil(world.now + 2 * SECOND);
            assertThatThrownBy(() -> client.call(1)).hasMessageStartingWith(code.name());
        }
        assertThat(client.call("other", 1).verdict).isEqualTo(Verdict.UNAVAILABLE);

        client.cutOff = false;
        client.refusal = command -> null;
        world.runUntil(world.now + 4 * SECOND);
        assertThat(admitted(calls(world, client, 1, MILLI, 1))).isOne();
        client.cutOff = true;
        world.runUntil(world.now + 2 * SECOND);
        assertThat(client.call(1).verdict).isEqualTo(Verdict.UNAVAILABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"NO_QUORUM", "BUSY", "NO_SPACE", "STATE_FULL", "SESSION_UNKNOWN"})
    void aPassingFailureCountsAsAnOutage(ErrorCode code) {
        LimiterWorld world = new LimiterWorld(3, DAILY);
        Client client = world.client(MILLI);
        client.refusal = command -> code;
        assertThat(calls(world, client, 5, SECOND, 1)).allMatch(call -> call.verdict == Verdict.UNAVAILABLE);
    }

    @Test
    void aRevokedKeyIsRefusedEvenForNewNamesWhileItCannotConnect() {
        LimiterWorld world = new LimiterWorld(3, DAILY);
        Client client = world.client(MILLI);
        client.refusal = command -> ErrorCode.WRONG_IDENTITY;
        calls(world, client, 1, SECOND, 1);
        client.cutOff = true;
        world.runUntil(world.now + 2 * SECOND);
        assertThatThrownBy(() -> client.call("new", 1)).hasMessageStartingWith("WRONG_IDENTITY");
    }

    @Test
    void aForbiddenNameDoesNotEndTheReservationsOfOthers() {
        LimiterWorld world = new LimiterWorld(3, DAILY);
        world.direct.store("*", RateLimit.of(2_000, Duration.ofSeconds(1))).join();
        Client client = world.client(MILLI);
        List<String> allowed = IntStream.range(0, 20).mapToObj(i -> "n" + i).toList();
        allowed.forEach(name -> client.call(name, 1));
        client.call("forbidden", 1);
        world.runUntil(world.now + 100 * MILLI);

        client.refusal = command -> command.toUtf8().contains("forbidden") ? ErrorCode.WRONG_IDENTITY : null;
        world.runUntil(world.now + 5 * SECOND);
        assertThat(allowed).allMatch(name -> client.call(name, 1).verdict == Verdict.ADMITTED);
        assertThat(world.commands).isLessThan(60);
        Call forbidden = client.call("forbidden", 1);
        world.runUntil(world.now + 10 * MILLI);
        assertThat(forbidden.failure).hasMessageStartingWith("WRONG_IDENTITY");
    }
}
