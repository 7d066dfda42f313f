package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.TypedStateMachine;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A simulation gives its clients the names by which a machine tells them apart. */
@Tag("slow")
class NamedCallersTest {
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

    private static Simulation greeting(String protocol, BiConsumer<String, String> callerAndReply) {
        Workload.Check<String, String> check = new Workload.Check<>() {
            @Override
            public void reply(String command, String reply) {
                throw new AssertionError("replyToCaller takes its place");
            }

            @Override
            public void replyToCaller(String caller, String command, String reply, long clusterNanos) {
                callerAndReply.accept(caller, reply);
            }
        };
        return Simulation.of(protocol.equals("raft") ? new RaftFactory() : new PbftFactory())
                .nodes(4)
                .workload(Workload.typed(Greeter::new, Greeter.CODEC, random -> "hello", random -> "look", () -> check))
                .time(Duration.ofSeconds(2))
                .callers("ann", "member-b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void theMachineAndTheCheckGetTheNamesWhileTheClusterChanges(String protocol) {
        Set<String> seen = new TreeSet<>();
        Simulation simulation = greeting(protocol, (caller, reply) -> {
            assertThat(reply).isEqualTo(caller);
            seen.add(caller);
        });
        simulation.faults("changes").seeds(1, 3).run().orThrow();
        assertThat(seen).contains("ann", "member-b").isSubsetOf("ann", "member-b", "guest");
    }

    @Test
    void furtherClientsAreUnnamed() {
        Set<String> seen = new TreeSet<>();
        greeting("raft", (caller, reply) -> seen.add(caller))
                .clients(3)
                .faults("none")
                .seeds(1, 1)
                .run()
                .orThrow();
        assertThat(seen).containsExactly("", "ann", "member-b");
    }

    @Test
    void aViolationNamesTheCaller() {
        Simulation simulation =
                greeting("raft", (caller, reply) -> assertThat(reply).isEqualTo("ann"));
        assertThat(simulation.faults("none").run(1).violations())
                .anyMatch(each -> each.message().contains("hello -> member-b for member-b at index"));
    }

    @Test
    void namesThatCannotAllCallAreRefused() {
        Simulation simulation = Simulation.of(new RaftFactory());
        assertThatThrownBy(simulation::callers).hasMessageContaining("at least one");
        assertThatThrownBy(() -> simulation.callers("a", "a")).hasMessageContaining("'a' is named twice");
        assertThatThrownBy(() -> simulation.callers("")).hasMessageContaining("cannot be the name");
        assertThatThrownBy(() -> simulation.callers("guest")).hasMessageContaining("choose another name");
        assertThatThrownBy(() -> simulation.callers("a", "b").clients(1)).hasMessageContaining("one client each");
    }
}
