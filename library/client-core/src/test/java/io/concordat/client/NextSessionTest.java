package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.session.Sequence;
import io.concordat.client.internal.session.SharedSession;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A group's commands continue in a new session when theirs has ended. The test decides when callbacks run. */
class NextSessionTest {
    private final VirtualRuntime runtime = new VirtualRuntime(7);
    private final FakeNodes nodes = new FakeNodes(runtime);
    private final Deque<Runnable> callbacks = new ArrayDeque<>();
    private final ClientCore client = new ClientCore(new ClientSetup(
            Bytes.wrap(new byte[16]),
            0,
            List.of(1, 2, 3),
            Bytes.wrap(new byte[32]),
            null,
            nodes,
            runtime,
            callbacks::add,
            Limits.DEFAULTS,
            ClientSetup.Timeouts.DEFAULTS,
            ReplyRule.LEADER));
    private final Group group = new ClientGroup("g", client, ClientFixture.TTL, ClientFixture.LONG);

    @Test
    void aNewCommandDoesNotOvertakeThoseThatMove() {
        CompletableFuture<Outcome> first = submit("1");
        send("2");
        endSession();
        CompletableFuture<Outcome> last = submit("3");
        assertThat(executeAll()).containsExactly("1", "2", "3");
        assertThat(first).isCompletedWithValue(ClientFixture.reply("1!"));
        assertThat(last).isCompletedWithValue(ClientFixture.reply("3!"));
    }

    @Test
    void cancelledCommandsStayBehindAndHoldUpNoOthers() {
        CompletableFuture<Outcome> moving = submit("1");
        send("2");
        endSession();
        moving.cancel(false);
        submit("3").cancel(false);
        send("4");
        assertThat(executeAll()).containsExactly("2", "4");
    }

    @Test
    void aCommandMovesOnlyOnce() {
        CompletableFuture<Outcome> first = submit("1");
        endSession();
        send("2");
        endSession();
        send("3");
        assertThat(executeAll()).containsExactly("2", "3");
        ClientFixture.assertRefused(first, "SESSION_UNKNOWN");
    }

    @Test
    void aSequenceEndsWithACommandThatCannotMoveAgain() {
        SharedSession session = new SharedSession(client.context, client.sessions, () -> ClientFixture.TTL);
        Sequence sequence = new Sequence();
        CompletableFuture<Outcome> first = session.submit(sequence, Bytes.utf8("1"), ClientFixture.LONG);
        endSession();
        CompletableFuture<Outcome> second = session.submit(sequence, Bytes.utf8("2"), ClientFixture.LONG);
        endSession();
        assertThat(executeAll()).isEmpty();
        ClientFixture.assertRefused(first, "SESSION_UNKNOWN");
        ClientFixture.assertRefused(second, "BUSY");
    }

    @Test
    void closingTheClientRefusesTheCommandsThatWait() {
        CompletableFuture<Outcome> first = submit("1");
        endSession();
        CompletableFuture<Outcome> second = submit("2");
        client.close();
        assertThat(executeAll()).isEmpty();
        ClientFixture.assertRefused(first, "NO_QUORUM");
        ClientFixture.assertRefused(second, "NO_QUORUM");
    }

    private CompletableFuture<Outcome> submit(String command) {
        return group.submit(Bytes.utf8(command));
    }

    private void send(String command) {
        CompletableFuture<Outcome> unused = submit(command);
    }

    /** Afterwards the client has the refusal, but no callback has seen it. */
    private void endSession() {
        settle();
        nodes.refuse(nodes.next(), "SESSION_UNKNOWN", 0, true);
        runtime.run(ClientFixture.A_MOMENT);
    }

    private List<String> executeAll() {
        List<String> executed = new ArrayList<>();
        for (settle(); !nodes.arrived.isEmpty(); settle()) {
            FakeNodes.Arrived bundle = nodes.next();
            executed.addAll(bundle.commands());
            nodes.execute(bundle);
        }
        return executed;
    }

    private void settle() {
        do {
            while (!callbacks.isEmpty()) {
                callbacks.remove().run();
            }
            runtime.run(ClientFixture.A_MOMENT);
        } while (!callbacks.isEmpty());
    }
}
