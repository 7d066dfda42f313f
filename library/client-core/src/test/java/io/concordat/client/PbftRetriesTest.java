package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.client.FakeNodes.Arrived;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A group orders each bundle that it gets, even one that comes too early or repeats the commands of another. */
class PbftRetriesTest {
    private final ClientFixture world = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
    private final FakeNodes nodes = world.nodes;
    private final ClientSession session = world.openSession();

    @Test
    void aRestartedVoterGetsTheUnansweredBundlesBeforeTheNextOne() {
        submit("a");
        submit("b");
        submit("c");
        restart(3);

        List.of(1, 2).forEach(node -> nodes.execute(at(node).get(0)));
        world.settle();

        assertThat(commandsAt(3)).containsExactly("b", "c");
        assertThat(commandsAt(4)).containsExactly("a", "b", "c");
    }

    @Test
    void aVoterGetsNoFurtherCopiesByReconnecting() {
        submit("a");
        restart(3);
        restart(3);
        assertThat(commandsAt(3)).isEmpty();

        submit("b");
        submit("c");
        List.of(1, 2).forEach(node -> nodes.execute(at(node).get(0)));
        world.settle();

        assertThat(commandsAt(3)).containsExactly("a", "b", "c");
    }

    @Test
    void aRefusalInTheLogCausesOneRetryHoweverManyVotersReportIt() {
        submit("a");

        reportGap(40, 1, 2);
        reportGap(40, 3, 4);
        assertThat(commandsAt(1)).containsExactly("a", "a");

        reportGap(41, 3, 4);
        assertThat(commandsAt(1)).containsExactly("a", "a", "a");
    }

    @Test
    void oneVoterCannotHideALaterRefusalByNamingItsIndex() {
        submit("a");
        reportGap(40, 1);
        reportGap(0, 2);
        reportGap(41, 4);
        assertThat(commandsAt(1)).containsExactly("a", "a");

        reportGap(41, 1, 2);

        assertThat(commandsAt(1)).containsExactly("a", "a", "a");
    }

    private void submit(String command) {
        CompletableFuture<?> unused = ClientFixture.submit(session, command);
        world.settle();
    }

    private void restart(int node) {
        nodes.crash(node);
        nodes.down.clear();
        world.runtime.run(Duration.ofMillis(300));
    }

    private void reportGap(long index, int... voters) {
        for (int voter : voters) {
            nodes.refuseInLog(at(voter).get(0), "GAP", index);
        }
        world.runtime.run(Duration.ofMillis(150));
    }

    private List<Arrived> at(int node) {
        return nodes.arrived.stream().filter(what -> what.node() == node).toList();
    }

    private List<String> commandsAt(int node) {
        return at(node).stream().flatMap(what -> what.commands().stream()).toList();
    }
}
