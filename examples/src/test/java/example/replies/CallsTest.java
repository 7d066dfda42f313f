package example.replies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.Payments;
import example.replies.Jobs.Add;
import example.replies.Jobs.Count;
import example.replies.Jobs.Job;
import example.replies.Jobs.Take;
import example.replies.Jobs.TakeByTimer;
import example.replies.Jobs.Waiting;
import io.concordat.api.Changes;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.TypedChanges;
import io.concordat.api.TypedGroup;
import io.concordat.node.RocksDbStores;
import io.concordat.node.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@Tag("slow")
@Timeout(180)
class CallsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Job A = new Job("a");
    private static final Job B = new Job("b");

    private static class WithoutNewHandler extends Jobs {
        @Override
        public String version() {
            return "2";
        }
    }

    private static final class WithNewHandler extends WithoutNewHandler {
        @Override
        protected void open(KeyedState state, Handlers on) {
            super.open(state, on);
            on.query(Count.class, (count, context) -> (long) waiting().size());
        }
    }

    @ParameterizedTest(name = "on disk: {0}")
    @ValueSource(booleans = {false, true})
    void callersListenersAndRepeatsGetTheDeclaredReplies(boolean onDisk, @TempDir Path home) throws Exception {
        try (RocksDbStores stores = new RocksDbStores(home.resolve("stores"));
                TestCluster cluster = TestCluster.raft(1)
                        .host("jobs", onDisk ? stores.onDisk("jobs", Jobs::new) : Jobs::new)
                        .start()) {
            var jobs = cluster.group("jobs", Jobs.CODEC).within(PATIENCE);
            var typed = new LinkedBlockingQueue<TypedChanges.Change<Jobs.Request, Object>>();
            var encoded = new LinkedBlockingQueue<Changes.Change>();
            jobs.listen(0, batch -> typed.addAll(batch.changes()));
            cluster.node(1).listen("jobs", 0, batch -> encoded.addAll(batch.changes()));

            assertThat(jobs.call(new Add("a")).get()).containsExactly(A);
            assertThat(jobs.call(new TakeByTimer("a")).get()).isNull();
            assertThat(TypedGroup.reply(encoded.take(), Jobs.CODEC)).isEqualTo(List.of(A));
            assertThat(typed.take().replyTo(new Add("a"))).containsExactly(A);
            assertThat(typed.take().reply()).isNull();
            var published = typed.take();
            assertThat(published.replyTo(new Take("a"))).contains(A);
            assertThatThrownBy(() -> published.replyTo(new Add("a"))).hasMessageContaining("another command");

            List<Object> replies = new ArrayList<>();
            jobs.submitAll(List.of(new Add("b"), new Add("a"), new Take("a")), (command, reply) -> replies.add(reply));
            assertThat(replies).containsExactly(List.of(B), List.of(A), Optional.empty());
            assertThat(jobs.call(new Waiting()).get()).containsExactly(B);
            var own = cluster.node(1).group("jobs", Jobs.CODEC).within(PATIENCE);
            assertThat(own.callStale(new Waiting(), jobs.position()).get()).containsExactly(B);

            cluster.assertCompatibleRecords("jobs", home.resolve("formats"));
            assertThat(home.resolve("formats")).content().contains("command Take: (value) | Optional<Job>");
        }
    }

    @Test
    void aRequestOfTheWrongKindOrMachineChangesNothing() throws Exception {
        try (TestCluster cluster = TestCluster.raft(1).host("jobs", Jobs::new).start()) {
            var jobs = cluster.group("jobs", Jobs.CODEC).within(PATIENCE);
            assertThatThrownBy(() -> jobs.submit(new Waiting()).join()).hasMessageStartingWith("Waiting is a query");
            assertThatThrownBy(() -> jobs.query(new Add("a")).join()).hasMessageStartingWith("Add is a command");
            assertThatThrownBy(() -> jobs.call(new Payments.Request.Total()).join())
                    .hasMessageContaining("Total is not a case of");
            assertThat(cluster.exceptions("jobs")).isEmpty();

            Group bytes = cluster.group("jobs").within(PATIENCE);
            var requests = Jobs.CODEC.requests();
            assertThatThrownBy(bytes.submit(requests.encode(new Waiting())).get()::orThrow)
                    .hasMessageContaining("Waiting is a query");
            assertThatThrownBy(bytes.query(requests.encode(new Add("a"))).get()::orThrow)
                    .hasMessageContaining("Add is a command");
            assertThat(jobs.call(new Waiting()).get()).isEmpty();
        }
    }

    @Test
    void aVersionThatLacksAHandlerIsRefusedWhileTheGroupServes() throws Exception {
        assertThatThrownBy(TestCluster.raft(1).host("jobs", WithoutNewHandler::new)::start)
                .hasMessageContaining("no handler for [query Count]");
        try (TestCluster cluster = TestCluster.raft(1).host("jobs", Jobs::new).start()) {
            var jobs = cluster.group("jobs", Jobs.CODEC).within(PATIENCE);
            cluster.deploy("jobs", List.of(Jobs::new, WithoutNewHandler::new));
            assertThatThrownBy(cluster::upgrade).hasMessageContaining("no handler for [query Count]");
            assertThat(jobs.call(new Add("a")).get()).containsExactly(A);
            assertThatThrownBy(jobs.call(new Count())::join).hasMessageContaining("may not be active yet");

            cluster.deploy("jobs", List.of(Jobs::new, WithNewHandler::new));
            cluster.upgrade();
            assertThat(jobs.call(new Count()).get()).isEqualTo(1);
        }
    }

    @Test
    void differingRepliesAreShownAsValues() throws Exception {
        TestCluster.Builder members = TestCluster.raft(2)
                .hostPerMember(
                        "jobs",
                        member -> () -> new Jobs() {
                            @Override
                            Optional<Job> take(String name) {
                                return Optional.of(member == 1 ? A : B);
                            }
                        });
        try (TestCluster cluster = members.allowDifferingStates().start()) {
            cluster.group("jobs", Jobs.CODEC)
                    .within(PATIENCE)
                    .call(new Take("a"))
                    .get();

            assertThatThrownBy(cluster::assertEqualStates)
                    .hasMessageContainingAll("Optional[Job[name=a]]", "Optional[Job[name=b]]");
        }
    }
}
