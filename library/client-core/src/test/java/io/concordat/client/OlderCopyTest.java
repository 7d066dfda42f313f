package io.concordat.client;

import static io.concordat.client.ClientFixture.assertUnknown;
import static io.concordat.client.ClientFixture.reply;
import static io.concordat.client.ClientFixture.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.client.internal.session.ClientSession;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client outlives its cluster, which is started again from older copies of all directories. */
class OlderCopyTest {
    private final ClientFixture world = new ClientFixture();
    private final FakeNodes nodes = world.nodes;

    @Test
    void aSessionEndsWhenTheClusterKeepsMissingACommandThatItHasAnswered() {
        ClientSession session = withOneAnsweredCommand();
        CompletableFuture<Outcome> second = submit(session, "b");
        for (int step = 0; step < 300; step++) {
            world.runtime.run(Duration.ofMillis(10));
            while (!nodes.arrived.isEmpty()) {
                nodes.refuse(nodes.next(), "GAP", 0, false);
            }
        }
        assertThat(session.usable()).isFalse();
        assertThat(world.received).containsExactly("lost SESSION_UNKNOWN");
        assertUnknown(second);
    }

    @Test
    void oneLateGapEndsNoSession() {
        ClientSession session = withOneAnsweredCommand();
        CompletableFuture<Outcome> second = submit(session, "b");
        world.settle();
        nodes.refuse(nodes.next(), "GAP", 0, false);
        world.runtime.run(Duration.ofMillis(500));
        nodes.reply(nodes.next(), 2, List.of("done"));
        world.settle();
        assertThat(second).isCompletedWithValue(reply("done"));
        assertThat(session.usable()).isTrue();
    }

    @Test
    void aSessionOpensAlthoughTheClientHasSeenAnIndexThatTheLogHasNotReached() {
        nodes.opens = false;
        CompletableFuture<ClientSession> opened = world.client.openSession(ClientFixture.TTL, ClientFixture.LONG);
        world.settle();
        nodes.stale(nodes.next(), 42);
        world.settle();
        nodes.refuse(nodes.next(), "MALFORMED", 0, false);
        world.settle();
        FakeNodes.Arrived third = nodes.next();
        assertThat(third.bundle().payload().u64(0)).isZero();
        nodes.accept(third);
        world.settle();
        assertThat(opened.join().id()).isEqualTo(third.bundle().session());
    }

    private ClientSession withOneAnsweredCommand() {
        ClientSession session = world.openSession();
        CompletableFuture<Outcome> first = submit(session, "a");
        world.settle();
        nodes.execute(nodes.next());
        world.settle();
        assertThat(first).isCompleted();
        return session;
    }
}
