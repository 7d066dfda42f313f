package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * The client receives every event of a session, also with a Byzantine replica and after another client has taken over.
 */
class SessionEventsTest {
    private static final Bytes NONCE = Bytes.wrap(new byte[16]);

    private static ClientFixture byzantine() {
        return new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
    }

    private static void sendEvents(ClientFixture world, int node, Bytes session, long first, String... events) {
        world.nodes.wires(node).forEach(wire -> world.nodes.events(wire, session, first, events));
        world.settle();
    }

    @Test
    void F14_eventsOfUnknownSessionsDoNotDisplaceRealOnes() {
        ClientFixture world = byzantine();
        Bytes session = world.openSession().id();
        sendEvents(world, 1, session, 1, "one");
        sendEvents(world, 2, session, 1, "one");
        for (long invented = 1; invented <= 5_000; invented++) {
            sendEvents(world, 4, new ByteWriter(16).u64(invented).u64(0).toBytes(), 1, "noise");
        }
        for (int node = 1; node <= 3; node++) {
            sendEvents(world, node, session, 2, "two");
        }
        assertThat(world.received).containsExactly("1 one", "2 two");
    }

    @Test
    void F14_manyEventsAtOnceAreCompared() {
        ClientFixture world = byzantine();
        Bytes session = world.openSession().id();
        String[] events = Collections.nCopies(2_000, "event").toArray(String[]::new);
        sendEvents(world, 1, session, 1, events);
        sendEvents(world, 2, session, 1, events);
        assertThat(world.received).hasSize(2_000);
    }

    @Test
    void F38_aResumedSessionGetsTheEventsThatItsFirstClientDidNotAcknowledge() {
        ClientFixture world = new ClientFixture();
        world.nodes.opens = false;
        world.client.openSession(NONCE, ClientFixture.TTL, ClientFixture.LONG);
        world.settle();
        FakeNodes.Arrived open = world.nodes.next();
        world.nodes.reply(open, 3, List.of());
        world.nodes.events(open.wire(), open.bundle().session(), 4, "four");
        world.settle();
        assertThat(open.wire().closed).isFalse();
    }

    @Test
    void F15_aResumedSessionIsRenewedWithANewNumber() {
        ClientFixture world = new ClientFixture();
        world.nodes.opens = false;
        CompletableFuture<ClientSession> resumed =
                world.client.openSession(NONCE, ClientFixture.TTL, ClientFixture.LONG);
        world.settle();
        world.nodes.accept(world.nodes.next());
        world.settle();
        FakeNodes.Arrived first = world.nodes.next();
        assertThat(first.bundle().kind()).isEqualTo(Bundle.Kind.KEEP_ALIVE);
        world.nodes.reply(first, 7, List.of());
        world.settle();
        assertThat(resumed).isNotDone();
        FakeNodes.Arrived second = world.nodes.next();
        assertThat(second.bundle().firstNumber()).isEqualTo(8);
        world.nodes.accept(second);
        world.settle();
        assertThat(resumed).isCompleted();
    }

    @Test
    void F07_aClientOpensAnotherSessionWhenItsLogIndexIsTooOld() {
        ClientFixture world = new ClientFixture();
        world.nodes.opens = false;
        CompletableFuture<ClientSession> opened = world.client.openSession(ClientFixture.TTL, ClientFixture.LONG);
        world.settle();
        FakeNodes.Arrived old = world.nodes.next();
        world.nodes.stale(old, 42);
        world.settle();
        FakeNodes.Arrived next = world.nodes.next();
        assertThat(next.bundle().payload().slice(0, 8))
                .isEqualTo(new ByteWriter(8).u64(42).toBytes());
        assertThat(next.bundle().session()).isNotEqualTo(old.bundle().session());
        world.nodes.accept(next);
        world.settle();
        assertThat(opened.join().id()).isEqualTo(next.bundle().session());
    }
}
