package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.simulation.CrowdedCluster.Member;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member fetches a durable store at 1 MiB/s, while the others take a snapshot about every two seconds. */
@Tag("slow")
class StoreTransferUnderLoadTest {
    private static final long MIB = 1 << 20;

    private PaddedStores stores;
    private CrowdedCluster cluster;
    private Member away;

    @ParameterizedTest
    @ValueSource(strings = "raft")
    void oneTransferIsEnoughAlsoIfItsImportIsSlow(String protocol) {
        fallBehind(protocol, 6);
        cluster.slowImport(0, 35_000);
        away.start();
        assertThat(millisUntilCaughtUp()).isGreaterThan(35_000);
        assertThat(stores.streams()).isEqualTo(1);
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = "pbft")
    void aSlowImportNeedsOneTransferUnderPbftToo(String protocol) {
        oneTransferIsEnoughAlsoIfItsImportIsSlow(protocol);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void oneTransferIsEnoughForAMemberWithANewDisk(String protocol) {
        fallBehind(protocol, 12);
        away.disk.wipe();
        stores.wipe(away.number);
        away.start();
        millisUntilCaughtUp();
        assertThat(stores.streams()).isEqualTo(1);
    }

    @Test
    void aTransferOutlastsChangesOfTheLeader() {
        fallBehind("raft", 12);
        away.start();
        for (int change = 0; change < 2; change++) {
            cluster.pass(5_000);
            int leader = others().get(0).host.status(0).leader();
            int next = others().get(leader == others().get(0).number ? 1 : 0).number;
            CompletableFuture<?> unused = cluster.member(leader).host.transferLeadership(0, next);
        }
        millisUntilCaughtUp();
        assertThat(away.term(0)).isGreaterThanOrEqualTo(3);
        assertThat(stores.streams()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = "raft")
    void anotherMemberStillHasTheStoreWhenTheFirstFailsLate(String protocol) {
        fallBehind(protocol, 36);
        away.start();
        cluster.millisUntil("it is sent", () -> stores.streams() > 0);
        others().stream()
                .map(each -> stores.of(each.number, 0))
                .filter(store -> store.streams > 0)
                .forEach(store -> store.unreadableFrom = 35 * MIB);
        millisUntilCaughtUp();
        assertThat(stores.streams()).isEqualTo(2);
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = "pbft")
    void anotherMemberStillHasTheStoreUnderPbftToo(String protocol) {
        anotherMemberStillHasTheStoreWhenTheFirstFailsLate(protocol);
    }

    @Test
    void aTransferWaitsForRoomOnTheDisk() {
        fallBehind("raft", 12);
        stores.room = 6;
        away.start();
        cluster.pass(45_000);
        assertThat(stores.of(away.number, 0).received).isZero();
        stores.room = Integer.MAX_VALUE;
        millisUntilCaughtUp();
        assertThat(stores.streams()).isEqualTo(1);
    }

    /** Commands arrive faster than the store, so the member never catches up. */
    @Test
    void repeatedTransfersDoNotFillTheDisk() {
        fallBehind(
                "pbft",
                2,
                Map.of("snapshot.transfer-rate", "64KiB", "snapshot.trailing-log", "1"),
                Bytes.wrap(new byte[20_000]));
        away.start();
        PaddedStore store = stores.of(away.number, 0);
        cluster.millisUntil("it has five stores", () -> store.received == 5);
        assertThat(store.mostCopies).isLessThanOrEqualTo(3);
    }

    @Test
    void severalGroupsShareALinkWithoutLosingPieces() {
        stores = new PaddedStores(24 * MIB);
        cluster = new CrowdedCluster("raft", 8, Map.of("snapshot.every-commands", "8"), stores);
        cluster.world.network.distance(0, 120_000_000);
        cluster.millisUntilReady();
        away = cluster.member(3);
        away.crash();
        cluster.pass(10_000);
        IntStream.range(0, 8).forEach(group -> write(open(group), Bytes.EMPTY, 48));
        cluster.pass(10_000);

        away.start();

        assertThat(cluster.millisUntil(
                        "all have caught up", () -> IntStream.range(0, 8).allMatch(g -> stores.of(3, g).count == 48)))
                .isLessThan(6_000);
        assertThat(stores.streams()).isEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void oneTransferIsEnoughForANewMember(String protocol) {
        List<PaddedStore> made = new ArrayList<>();
        Workload.Source any = random -> Bytes.utf8("x");
        Map<String, String> settings = Map.of(
                "snapshot.every-commands", "10",
                "snapshot.trailing-log", "256MiB",
                "snapshot.transfer-rate", "1MiB",
                "pbft.checkpoint-interval", "8");
        SimulationPlan plan = ScriptedChanges.plan(protocol, 4, settings).with(each -> {
            each.clients = 3;
            each.workload = new Workload(() -> new PaddedStore(4 * MIB).machine(), any, any, () -> Workload.Model.NONE);
            each.perMember = () -> {
                PaddedStore store = new PaddedStore(4 * MIB);
                made.add(store);
                return store::machine;
            };
        });
        ScriptedChanges script = ScriptedChanges.withGroups(plan, 1);
        script.pass(1_000);
        script.addLearner();
        script.pass(15_000);

        PaddedStore added = made.get(made.size() - 1);
        assertThat(made.get(0).count - added.count).isLessThan(100);
        assertThat(added.received).isEqualTo(1);
    }

    private void fallBehind(String protocol, long mebibytes) {
        fallBehind(protocol, mebibytes, Map.of("snapshot.transfer-rate", "1MiB"), Bytes.EMPTY);
    }

    private void fallBehind(String protocol, long mebibytes, Map<String, String> limits, Bytes command) {
        Map<String, String> settings = new HashMap<>(limits);
        settings.putAll(Map.of("snapshot.every-commands", "16", "pbft.checkpoint-interval", "8"));
        stores = new PaddedStores(mebibytes * MIB);
        cluster = new CrowdedCluster(protocol, 1, settings, stores);
        cluster.millisUntilReady();
        write(open(0), command, Long.MAX_VALUE);
        cluster.pass(1_000);
        away = cluster.member(cluster.member(1).host.status(0).leader() == 3 ? 2 : 3);
        away.crash();
        cluster.pass(12_000);
    }

    private ClientSession open(int group) {
        return cluster.await(cluster.client(group).openSession(Duration.ofHours(1), CrowdedCluster.LONG));
    }

    private void write(ClientSession session, Bytes command, long left) {
        if (left > 0) {
            CompletableFuture<?> unused = session.submit(command, CrowdedCluster.LONG)
                    .thenRun(() -> cluster.world.time.after(
                            100 * MILLI, null, Activity.WORKLOAD, () -> write(session, command, left - 1)));
        }
    }

    private List<Member> others() {
        return cluster.members.stream()
                .filter(each -> each.number != away.number)
                .toList();
    }

    private long millisUntilCaughtUp() {
        PaddedStore other = stores.of(others().get(0).number, 0);
        return cluster.millisUntil(
                "it has caught up", () -> other.count - stores.of(away.number, 0).count < 5 && away.notReady() == 0);
    }
}
