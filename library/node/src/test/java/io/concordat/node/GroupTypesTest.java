package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Changes;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.Subscription;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups of a type come and go while the members run. */
@Tag("slow")
class GroupTypesTest {
    private static TestCluster.Builder cluster(String protocol) {
        return (protocol.equals("raft") ? TestCluster.raft(3) : TestCluster.pbft(4)).set("client.timeout", "60s");
    }

    static long count(Group group) throws Exception {
        return Long.parseLong(
                group.submit(Bytes.EMPTY).get(60, SECONDS).orThrow().toUtf8());
    }

    /** Reports the index of each batch with a command, and a gap as the negative of its index. */
    static Changes.Listener indexesTo(BlockingQueue<Long> heard) {
        return new Changes.Listener() {
            @Override
            public void applied(Changes changes) {
                changes.changes().forEach(change -> heard.add(changes.index()));
            }

            @Override
            public void changedWithoutCommand(long index) {}

            @Override
            public void gap(long index) {
                heard.add(-index);
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aNameThatIsUsedAgainIsANewGroupAlsoAtAMemberThatWasAway(String protocol) throws Exception {
        try (TestCluster cluster =
                cluster(protocol).hostType("tenant", name -> new Tally()).start()) {
            cluster.createGroups("tenant", List.of("acme", "globex"));
            Group old = cluster.group("acme");
            Group oldAtMember = cluster.node(1).group("acme");
            BlockingQueue<Long> heard = new LinkedBlockingQueue<>();
            Subscription listening = old.listen(0, indexesTo(heard));
            assertThat(count(old)).isEqualTo(1);
            assertThat(count(cluster.group("globex"))).isEqualTo(1);
            long oldIndex = heard.poll(60, SECONDS);

            cluster.stop(3);
            cluster.removeGroups(List.of("acme"));
            cluster.createGroups("tenant", List.of("acme", "passing"));
            cluster.removeGroups(List.of("passing"));

            assertThatThrownBy(() -> listening.ended().get(60, SECONDS)).hasMessageContaining("'acme' was removed");
            for (Group handle : List.of(old, oldAtMember)) {
                for (var call : List.of(
                        handle.submit(Bytes.EMPTY), handle.query(Bytes.EMPTY), handle.queryStale(Bytes.EMPTY, 0))) {
                    assertThat(call.get(60, SECONDS))
                            .isInstanceOfSatisfying(Outcome.Refused.class, refused -> assertThat(refused.message())
                                    .contains("was removed"));
                }
            }
            Group fresh = cluster.group("acme");
            assertThat(count(fresh)).isEqualTo(1);
            assertThat(count(cluster.node(1).group("acme"))).isEqualTo(2);
            assertThat(count(cluster.group("globex"))).isEqualTo(2);

            BlockingQueue<Long> continued = new LinkedBlockingQueue<>();
            fresh.listen(oldIndex, indexesTo(continued));
            assertThat(continued.poll(60, SECONDS)).as("a gap").isLessThan(-oldIndex);
            BlockingQueue<Long> remote = new LinkedBlockingQueue<>();
            BlockingQueue<Long> local = new LinkedBlockingQueue<>();
            fresh.listen(0, indexesTo(remote));
            cluster.node(1).listen("acme", 0, indexesTo(local));
            assertThat(remote.poll(60, SECONDS)).isGreaterThan(oldIndex).isEqualTo(local.poll(60, SECONDS));

            cluster.start(3);
            long epoch = cluster.configuration().epoch();
            eventually(
                    "member 3 has caught up",
                    () -> cluster.node(3).configuration().epoch() == epoch
                            && cluster.node(3).ready());
            cluster.stop(1);
            assertThat(count(cluster.node(3).group("acme"))).isEqualTo(3);
        }
    }

    @Test
    void aTypeNeedsAllVotersAndAllItsGroupsRunOneVersion() throws Exception {
        try (TestCluster cluster = cluster("raft")
                .host("ledger", Tally::new)
                .hostType("tenant", name -> new Tally("1"))
                .start()) {
            assertRefused(() -> cluster.createGroups("shop", List.of("a")), ErrorCode.WRONG_VERSION, "the type 'shop'");
            assertRefused(
                    () -> cluster.createGroups("ledger", List.of("a")), ErrorCode.WRONG_CONFIGURATION, "single group");
            assertRefused(() -> cluster.createGroups("tenant", List.of("ledger")), ErrorCode.USAGE, "already exists");
            assertRefused(() -> cluster.createGroups("tenant", List.of("a b")), ErrorCode.USAGE, "cannot be the name");
            assertRefused(() -> cluster.removeGroups(List.of("ledger")), ErrorCode.USAGE, "cannot be removed");
            Configuration created = cluster.createGroups("tenant", List.of("a", "b"));
            assertThat(cluster.createGroups("tenant", List.of("a"))).isEqualTo(created);
            assertThat(cluster.removeGroups(List.of("none"))).isEqualTo(created);
            count(cluster.group("a"));

            cluster.deploy("tenant", List.of(() -> new Tally("1"), () -> new Tally("2")));
            assertThat(cluster.createGroups("tenant", List.of("c"))
                            .group("c")
                            .orElseThrow()
                            .versions())
                    .containsExactly("1");
            Configuration upgraded = cluster.upgrade();
            assertThat(upgraded.types()).containsEntry("tenant", "2");
            assertThat(upgraded.groups().subList(1, 4))
                    .allMatch(group -> group.versions().equals(List.of("2")));
            assertThat(count(cluster.group("a"))).isEqualTo(2);

            assertThatThrownBy(() -> cluster.deploy(3, "tenant", List.of(Tally::new)))
                    .hasMessageContaining("the type 'tenant' is needed in version '2'");
        }
    }

    private static void assertRefused(Runnable change, ErrorCode code, String cause) {
        assertThatThrownBy(change::run)
                .hasMessageContaining(cause)
                .isInstanceOfSatisfying(
                        ClientException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void aRemovedGroupLeavesNoThreadAndNoMeterAndItsSuccessorRepeatsNoNumber() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(1).hostType("tickets", name -> new Tickets()).start()) {
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            new NodeMetrics(cluster.node(1)).bindTo(registry);
            cluster.createGroups("tickets", List.of("fleeting"));
            long ticket = count(cluster.group("fleeting"));
            eventually("it has meters", () -> !registry.find("concordat.commands")
                    .tag("group", "fleeting")
                    .meters()
                    .isEmpty());
            assertThat(threads()).anyMatch(name -> name.endsWith("apply-fleeting"));

            cluster.removeGroups(List.of("fleeting"));
            eventually("its threads have ended", () -> threads().stream()
                    .noneMatch(name -> name.matches(".*(apply|hash|snapshot)-fleeting")));
            eventually("its meters are gone", () -> registry.getMeters().stream()
                    .noneMatch(meter -> "fleeting".equals(meter.getId().getTag("group"))));

            cluster.createGroups("tickets", List.of("fleeting"));
            long next = count(cluster.group("fleeting"));
            assertThat(next).isGreaterThan(ticket);
            cluster.stop(1);
            cluster.start(1);
            assertThat(count(cluster.group("fleeting"))).isEqualTo(next + 1);
        }
    }

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).toList();
    }

    /** It writes to its store, if it has one, and then fails to take a floor. */
    private record Floorless(String version, DurableStore durableStore) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.utf8("1");
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        @Override
        public void restored(long floor) {
            if (durableStore instanceof StoredTally.Store store) {
                store.value = Bytes.utf8("half done");
            }
            throw new IllegalStateException("no counter yet");
        }

        @Override
        public void restoredBefore(long floor, String earlierVersion) {
            throw new IllegalStateException("no counter in version " + earlierVersion);
        }
    }

    @Test
    void aChangeIsRefusedIfAMachineWouldFailToTakeItsFloor() throws Exception {
        StoredTally.Store store = new StoredTally.Store(() -> {});
        try (TestCluster cluster = TestCluster.raft(1)
                .hostType("keyed", name -> new Floorless("1", null))
                .hostType("stored", name -> new Floorless("1", store))
                .hostType("tenant", name -> new Tally("1"))
                .start()) {
            // No group gets a floor before the first removal.
            cluster.createGroups("keyed", List.of("acme", "passing"));
            cluster.removeGroups(List.of("passing"));

            for (String type : List.of("keyed", "stored")) {
                assertRefused(() -> cluster.createGroups(type, List.of("globex")), ErrorCode.USAGE, "no counter yet");
            }
            assertThat(store.value).isEqualTo(Bytes.EMPTY);
            assertThat(store.saved).isEmpty();

            cluster.createGroups("tenant", List.of("globex"));
            cluster.deploy("tenant", List.of(() -> new Tally("1"), () -> new Floorless("2", null)));
            assertRefused(cluster::upgrade, ErrorCode.USAGE, "no counter in version 1");
            assertThat(count(cluster.group("acme"))).isEqualTo(1);
        }
    }
}
