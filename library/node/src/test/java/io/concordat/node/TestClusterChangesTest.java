package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.TypedStateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.Right;
import io.concordat.client.ClientException;
import io.concordat.services.counter.CounterClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A user's test changes its cluster. */
@Tag("slow")
class TestClusterChangesTest {
    @Test
    void aClusterOfOneGrowsSwitchesItsProtocolAndLosesItsFounder() {
        try (TestCluster cluster =
                TestCluster.raft(1).host("g", () -> new Ticker("1", 50)).start()) {
            assertThat(send(cluster, "g")).startsWith("1 ");
            assertThatThrownBy(() -> cluster.set("protocol", "pbft"))
                    .isInstanceOf(ClientException.class)
                    .hasMessageContaining("at least 4 voters");
            for (int member = 2; member <= 5; member++) {
                assertThat(cluster.addMember()).isEqualTo(member);
            }
            cluster.set("protocol", "pbft");
            assertThat(send(cluster, "g")).startsWith("2 ");
            cluster.removeMember(1);
            cluster.stop(2);

            assertThat(send(cluster, "g")).startsWith("3 ");
            assertThat(cluster.members()).containsExactly(2, 3, 4, 5);
            assertThat(cluster.node(5).configuration()).isEqualTo(cluster.configuration());
            assertThat(cluster.configuration().roster().protocol()).isEqualTo("pbft");
        }
    }

    @Test
    void aMemberThatWasStoppedCatchesUpWithSettingsServicesAndGroups() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3).services("lock").start()) {
            assertThatThrownBy(() -> cluster.addGroup("later")).hasMessageContaining("group 'later'");
            assertThatThrownBy(() -> cluster.set("client.timeout", "1s")).hasMessageContaining("node.toml");
            cluster.deploy("later", List.of(Tally::new));
            cluster.addGroup("later");
            cluster.set("services", "counter");
            cluster.stop(3);
            cluster.set("limits.name-bytes", "16");
            cluster.set("raft.lease", "true");
            assertThat(send(cluster, "later")).isEqualTo("1");
            cluster.start(3);
            cluster.removeMember(1);

            assertThat(send(cluster, "later")).isEqualTo("2");
            CounterClient counters = CounterClient.of(cluster.node(3).group("main"));
            assertThat(counters.add("short", 1).get().orThrow()).isEqualTo(1);
            assertThatThrownBy(() -> counters.add("n".repeat(17), 1).get().orThrow())
                    .hasMessageContaining("16");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aNamedCallerHasOneKeyInAllGroupsWhichCanBeRestricted(String protocol) throws Exception {
        try (TestCluster cluster = TestCluster.raft(4)
                .set("protocol", protocol)
                .host("g", Greeter::new)
                .host("h", Greeter::new)
                .start()) {
            assertThatThrownBy(() -> cluster.group("g", "two words")).hasMessageContaining("cannot be the name");
            assertThatThrownBy(() -> cluster.group("missing", "eve")).hasMessageContaining("no group 'missing'");
            assertThat(greet(cluster, "g", "ann")).isEqualTo("ann");
            assertThat(greet(cluster, "g", "member-b")).isEqualTo("member-b");
            assertThat(greet(cluster, "h", "ann")).isEqualTo("ann");
            assertThat(cluster.configuration().epoch()).isEqualTo(2);

            Bytes key = cluster.configuration().clients().stream()
                    .filter(client -> client.name().equals("ann"))
                    .findFirst()
                    .orElseThrow()
                    .key();
            cluster.change(next -> next.withRights(key, List.of(Right.write("h", ""))));
            assertThatThrownBy(() -> greet(cluster, "g", "ann")).hasMessageContaining("WRONG_IDENTITY");
            assertThat(greet(cluster, "h", "ann")).isEqualTo("ann");
        }
    }

    private static String greet(TestCluster cluster, String group, String caller) throws Exception {
        return cluster.group(group, Greeter.CODEC, caller)
                .within(Duration.ofMinutes(1))
                .submit("hello")
                .get();
    }

    /** Tells each caller its name. */
    static final class Greeter extends TypedStateMachine<String, String> {
        static final Codec.Pair<String, String> CODEC = new Codec.Pair<>(Codec.UTF8, Codec.UTF8);

        Greeter() {
            super(CODEC);
        }

        @Override
        public void open(KeyedState state) {}

        @Override
        protected String execute(String command, Command context) {
            return context.clientName().orElse("");
        }

        @Override
        protected String answer(String query, Query context) {
            return query;
        }
    }

    private static String send(TestCluster cluster, String group) {
        return cluster.group(group).submit(Bytes.utf8("x")).join().orThrow().toUtf8();
    }
}
