package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Each request of a session is agreed on, so many idle sessions must not all send one when a PBFT member restarts. */
class IdleSessionTest {
    private final ClientFixture world = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
    private final FakeNodes nodes = world.nodes;

    @Test
    void itSendsNothingWhenAMemberGoesAndReturns() {
        openWithoutListener();
        restartMember();
        assertThat(nodes.arrived).isEmpty();
    }

    @Test
    void aMemberThatStaysDownIsDialledRarelyUntilItIsNeeded() {
        openWithoutListener();
        nodes.crash(1);
        world.runtime.run(Duration.ofSeconds(2));
        nodes.dialled.clear();
        world.runtime.run(Duration.ofSeconds(5));
        assertThat(nodes.dialled).hasSizeBetween(4, 10);

        nodes.down.clear();
        nodes.crash(2);
        world.runtime.run(Duration.ofMillis(110));
        assertThat(world.client.connections.isOpen(1)).isTrue();
    }

    @Test
    void itRegistersAtAllMembersWithItsNextCommand() {
        ClientSession session = openWithoutListener();
        restartMember();
        CompletableFuture<?> unused = session.submit(Bytes.utf8("a"), ClientFixture.LONG);
        world.settle();
        assertThat(renewedAt()).containsExactlyInAnyOrder(1, 2, 3, 4);
    }

    @Test
    void aRegularRenewalRegistersItToo() {
        ClientSession session = openWithoutListener();
        restartMember();
        nodes.opens = true;
        world.runtime.run(ClientFixture.TTL.dividedBy(3));
        nodes.opens = false;
        CompletableFuture<?> unused = session.submit(Bytes.utf8("a"), ClientFixture.LONG);
        world.settle();
        assertThat(nodes.arrived).isNotEmpty();
        assertThat(renewedAt()).isEmpty();
    }

    @Test
    void oneThatListensRegistersAtOnce() {
        world.openSession();
        world.runtime.run(Duration.ofMillis(50));
        nodes.opens = false;
        nodes.crash(1);
        world.settle();
        assertThat(renewedAt()).containsExactlyInAnyOrder(2, 3, 4);
    }

    @Test
    void theFirstReceiverOfEventsRegistersIt() throws Exception {
        ClientGroup group = new ClientGroup("g", world.client, ClientFixture.TTL, ClientFixture.LONG);
        CompletableFuture<?> result = group.submit(Bytes.utf8("a"));
        world.runtime.run(Duration.ofMillis(50));
        while (!nodes.arrived.isEmpty()) {
            nodes.execute(nodes.next());
        }
        world.settle();
        assertThat(result).isCompleted();
        nodes.opens = false;
        restartMember();
        assertThat(nodes.arrived).isEmpty();
        group.onEvent(event -> {}, () -> {});
        world.settle();
        assertThat(renewedAt()).containsExactlyInAnyOrder(1, 2, 3, 4);
    }

    private ClientSession openWithoutListener() {
        CompletableFuture<ClientSession> opened = world.client.openSession(ClientFixture.TTL, ClientFixture.LONG);
        world.runtime.run(Duration.ofMillis(50));
        assertThat(opened).isCompleted();
        nodes.opens = false;
        return opened.join();
    }

    private void restartMember() {
        nodes.crash(1);
        world.runtime.run(Duration.ofMillis(200));
        nodes.down.clear();
        world.runtime.run(Duration.ofMillis(500));
    }

    private List<Integer> renewedAt() {
        return nodes.arrived.stream()
                .filter(what -> what.bundle().kind() == Bundle.Kind.KEEP_ALIVE)
                .map(FakeNodes.Arrived::node)
                .toList();
    }
}
