package io.concordat.client;

import static io.concordat.client.ClientFixture.LONG;
import static io.concordat.client.ClientFixture.TTL;
import static io.concordat.client.ClientFixture.assertRefused;
import static io.concordat.client.ClientFixture.reply;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.group.ServiceContext;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A call has one deadline, names why it has passed, and leaves nothing behind. In virtual time. */
class DeadlineTest {
    private static final Bytes X = Bytes.utf8("x");

    private final ClientFixture world = new ClientFixture();
    private final ClientGroup group = new ClientGroup("g", world.client, TTL, LONG);

    private void stopAllNodes() {
        world.nodes.down.addAll(List.of(1, 2, 3));
    }

    private void startAllNodes() {
        world.nodes.down.clear();
        world.runtime.run(ofSeconds(1));
    }

    @Test
    void aCommandWaitsForItsSessionUntilItsOwnDeadline() {
        stopAllNodes();
        CompletableFuture<Outcome> patient =
                group.within(ofSeconds(Long.MAX_VALUE)).submit(X);
        world.runtime.run(ofSeconds(100));
        startAllNodes();
        world.nodes.execute(world.nodes.next());
        world.settle();
        assertThat(patient).isCompletedWithValue(reply("x!"));
    }

    @Test
    void aSecondSessionGetsOnlyTheRestOfTheTime() {
        CompletableFuture<Outcome> outcome = group.within(ofMillis(1_500)).submit(X);
        world.runtime.run(ofSeconds(1));
        world.nodes.refuse(world.nodes.next(), "SESSION_UNKNOWN", 0, true);
        world.runtime.run(ofMillis(400));
        assertThat(outcome).isNotDone();
        world.runtime.run(ofMillis(101));
        ClientFixture.assertUnknown(outcome);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MIN_VALUE})
    void aTimeoutThatHasPassedEndsTheCallAtOnce(long seconds) {
        CompletableFuture<Outcome> command = group.within(ofSeconds(seconds)).submit(X);
        CompletableFuture<Outcome> query = group.within(ofSeconds(seconds)).query(X);
        world.settle();
        assertRefused(command, "NO_QUORUM");
        assertRefused(query, "NO_QUORUM");
    }

    @Test
    void aKnownOutageEndsACommandEarlyButASlowNodeDoesNot() {
        ServiceContext context = ServiceContext.of(world.client);
        ClientSession session = context.startSession(TTL, SessionListener.NONE);
        stopAllNodes();
        CompletableFuture<Outcome> early = context.submit(session, X, LONG, ofMillis(200));
        world.runtime.run(ofMillis(201));
        assertRefused(early, "NO_QUORUM");
        startAllNodes();
        CompletableFuture<Outcome> slow = context.submit(session, X, LONG, ofMillis(200));
        world.runtime.run(ofSeconds(1));
        assertThat(slow).isNotDone();
    }

    @Test
    void cancelledCallsAreNotSent() {
        stopAllNodes();
        group.submit(X).cancel(false);
        group.query(X).cancel(false);
        world.settle();
        startAllNodes();
        assertThat(world.nodes.arrived).isEmpty();
    }

    @Test
    void aSessionThatNoCallerWaitsForIsClosed() {
        world.nodes.opens = false;
        CompletableFuture<ClientSession> opening = world.client.openSession(TTL, LONG);
        world.settle();
        opening.cancel(false);
        world.nodes.accept(world.nodes.next());
        world.settle();
        assertThat(world.nodes.next().bundle().kind()).isEqualTo(Bundle.Kind.CLOSE);
    }

    @Test
    void aTimeoutNamesTheLastErrorOfEachNode() {
        stopAllNodes();
        List<CompletableFuture<Outcome>> calls = List.of(group.submit(X), group.query(X));
        world.runtime.run(ofSeconds(6));
        assertThat(calls).allSatisfy(call -> assertThat(call)
                .succeedsWithin(Duration.ZERO)
                .asString()
                .contains("NO_QUORUM", "node 1: no such node", "node 3: no such node"));
    }

    @Test
    void tooManySessionsAreBusyWithTheNameOfTheLimit() {
        world.nodes.opens = false;
        CompletableFuture<Outcome> outcome = group.submit(X);
        world.settle();
        world.nodes.refuse(world.nodes.next(), "SESSION_LIMIT", 0, false);
        world.runtime.run(LONG);
        assertRefused(outcome, "BUSY");
        assertThat(outcome.join()).asString().contains("limits.sessions is 100000");
    }

    @Test
    void aClientConnectsAlthoughEveryHandshakeTakesLongerThanAnAttempt() {
        world.nodes.handshakeNanos = ofSeconds(4).toNanos();
        CompletableFuture<Outcome> outcome = group.within(ofSeconds(20)).submit(X);
        world.runtime.run(ofSeconds(7));
        world.nodes.execute(world.nodes.next());
        world.settle();
        assertThat(outcome).isCompletedWithValue(reply("x!"));
    }

    @Test
    void aQueryThatIsTooLongDoesNotReachTheConnection() {
        CompletableFuture<Outcome> outcome = group.query(new byte[2 << 20]);
        world.settle();
        assertRefused(outcome, "MALFORMED");
        assertThat(world.nodes.dialled).isEmpty();
    }

    @Test
    void anIdleSessionAcknowledgesALargeReply() {
        CompletableFuture<Outcome> outcome = group.submit(new byte[100_000]);
        world.settle();
        world.nodes.opens = false;
        world.nodes.execute(world.nodes.next());
        world.runtime.run(ofMillis(100));
        assertThat(outcome).isDone();
        assertThat(world.nodes.next().bundle().repliesAcknowledged()).isEqualTo(1);
    }

    @Test
    void aReceiverThatThrowsLosesNoEvent() throws Exception {
        List<String> seen = new ArrayList<>();
        AutoCloseable subscription = group.onEvent(
                event -> {
                    seen.add(event.toUtf8());
                    throw new AssertionError("a mistake of the user");
                },
                () -> seen.add("lost"));
        CompletableFuture<Outcome> unused = group.submit(X);
        world.settle();
        FakeNodes.Arrived command = world.nodes.next();
        world.nodes.events(command.wire(), command.bundle().session(), 1, "a", "b");
        world.nodes.refuse(command, "SESSION_UNKNOWN", 0, true);
        world.settle();
        subscription.close();
        world.nodes.events(command.wire(), world.nodes.next().bundle().session(), 1, "c");
        world.settle();
        assertThat(seen).containsExactly("a", "b", "lost");
    }
}
