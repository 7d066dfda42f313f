package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.FakeNodes.Arrived;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When reads and commands are repeated while a long frame is in transit. */
class SlowLinkTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration MANY_ATTEMPTS = Duration.ofSeconds(9);
    private static final Duration ONE_ATTEMPT = Duration.ofNanos(ClientSetup.Timeouts.DEFAULTS.attempt());

    @Test
    void aLargeFirstCommandGoesToThePrimaryAloneAndAKeepAliveToAllMembers() {
        ClientFixture pbft = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
        pbft.nodes.opens = false;
        CompletableFuture<ClientSession> opening = pbft.client.openSession(Duration.ofMinutes(1), ClientFixture.LONG);
        pbft.settle();
        while (!pbft.nodes.arrived.isEmpty()) {
            pbft.nodes.grant(pbft.nodes.next(), 2);
        }
        pbft.settle();

        CompletableFuture<?> unused = opening.join().submit(Bytes.wrap(new byte[200_000]), ClientFixture.LONG);
        pbft.settle();

        assertThat(pbft.nodes.arrived)
                .extracting(each -> each.node() + " " + each.bundle().kind())
                .containsExactlyInAnyOrder(
                        "2 COMMANDS", "1 KEEP_ALIVE", "2 KEEP_ALIVE", "3 KEEP_ALIVE", "4 KEEP_ALIVE");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestIsRepeatedOnlyAfterTheFrameHasEnded(boolean read) {
        ClientFixture world = new ClientFixture();
        int leader = request(world, read);
        world.nodes.inTransit.add(leader);
        assertThat(askedWithin(world, MANY_ATTEMPTS)).isEmpty();

        world.nodes.inTransit.clear();
        assertThat(askedWithin(world, ONE_ATTEMPT)).containsExactly(leader);
    }

    @Test
    void aReadThatHadNoTimeLeftDoesNotMakeTheNextOneRepeatAtOnce() {
        ClientFixture world = new ClientFixture();
        int leader = request(world, false);
        world.nodes.inTransit.add(leader);
        CompletableFuture<Outcome> late = world.client.query(Bytes.utf8("late"), Duration.ZERO);
        world.settle();
        assertThat(late)
                .isCompletedWithValueMatching(outcome -> outcome.toString().contains("slow link"));
        world.nodes.inTransit.clear();

        CompletableFuture<?> unused = world.client.query(Bytes.utf8("next"), TIMEOUT);

        assertThat(askedWithin(world, ONE_ATTEMPT.dividedBy(2))).containsExactly(leader);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFormerLeaderThatTricklesDoesNotKeepTheRequest(boolean read) {
        ClientFixture world = new ClientFixture();
        int leader = request(world, read);
        world.nodes.inTransit.add(leader);
        world.nodes.replace(leader);

        assertThat(askedWithin(world, Duration.ofSeconds(1))).containsExactly(leader % 3 + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void underPbftOneVoterCannotHoldBackARepeat(boolean read) {
        ClientFixture world = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
        request(world, read);
        world.nodes.inTransit.addAll(List.of(1, 2));
        assertThat(askedWithin(world, MANY_ATTEMPTS)).isEmpty();

        world.nodes.inTransit.remove(2);
        assertThat(askedWithin(world, ONE_ATTEMPT)).contains(2, 3, 4);
    }

    /** Returns the first node that has received it. */
    private static int request(ClientFixture world, boolean read) {
        Bytes bytes = Bytes.utf8("long answer");
        CompletableFuture<Outcome> unused =
                read ? world.client.query(bytes, TIMEOUT) : world.openSession().submit(bytes, TIMEOUT);
        world.nodes.opens = !read;
        return askedWithin(world, Duration.ofMillis(300)).get(0);
    }

    private static List<Integer> askedWithin(ClientFixture world, Duration time) {
        world.nodes.arrived.clear();
        world.runtime.run(time);
        return world.nodes.arrived.stream().map(Arrived::node).toList();
    }
}
