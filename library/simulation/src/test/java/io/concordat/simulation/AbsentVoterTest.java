package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.simulation.CrowdedCluster.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A voter is away from a group with a store of 17 MiB, while the others take a snapshot after every 16 commands. */
@Tag("slow")
class AbsentVoterTest {
    private final PaddedStores stores = new PaddedStores(17 << 20);
    private CrowdedCluster cluster;
    private ClientSession session;
    private Member away;
    private long leftAt;

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void itCatchesUpFromTheLogAfterElectionsAndRestarts(String protocol) {
        leave(protocol);
        write(Bytes.EMPTY, 60);
        restartOthers();
        write(Bytes.EMPTY, 40);
        assertThat(firstIndexes()).allMatch(first -> first <= leftAt + 1);

        comeBack();

        assertThat(stores.streams()).isZero();
        cluster.pass(3_000);
        assertThat(firstIndexes()).as("freed without a snapshot").allMatch(first -> first > leftAt + 48);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aVoterThatIsOnlySilentIsAbsentToo(String protocol) {
        start(protocol);
        cluster.silence(away.number);
        cluster.pass(4_000);

        write(Bytes.EMPTY, 60);

        assertThat(firstIndexes()).allMatch(first -> first <= leftAt + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void itFetchesTheStoreOnceThatIsCheaper(String protocol) {
        leave(protocol);
        write(Bytes.wrap(new byte[20_000]), 50);
        assertThat(firstIndexes()).allMatch(first -> first <= leftAt + 1);
        write(Bytes.wrap(new byte[20_000]), 10);
        assertThat(firstIndexes()).allMatch(first -> first > leftAt + 1);

        comeBack();

        assertThat(stores.streams()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void itsLogIsFreedBeforeTheVolumeIsLowEvenAfterARestart(String protocol) {
        leave(protocol);
        write(Bytes.EMPTY, 60);
        Member restarted = others().get(0);
        restarted.stop();
        restarted.start();
        cluster.pass(15_000);
        assertThat(firstIndexes()).allMatch(first -> first <= leftAt + 1);

        stores.freeBytes = 100 << 20;
        cluster.pass(2_000);

        assertThat(firstIndexes()).allMatch(first -> first > leftAt + 1);
        restartOthers();
        comeBack();
    }

    /** The steps for erasing a value rely on it. */
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void whileAllArePresentASnapshotFreesTheLogUpToTheOneBefore(String protocol) {
        start(protocol);
        Member member = others().get(0);
        long before = member.host.metrics(0).getSnapshotIndex();

        while (member.host.metrics(0).getSnapshotIndex() == before) {
            write(Bytes.EMPTY, 1);
        }

        assertThat(member.host.metrics(0).getFirstIndex()).isEqualTo(before + 1);
    }

    private void start(String protocol) {
        stores.freeBytes = Long.MAX_VALUE;
        cluster = new CrowdedCluster(
                protocol, 1, Map.of("snapshot.every-commands", "16", "pbft.checkpoint-interval", "8"), stores);
        cluster.millisUntilReady();
        session = cluster.await(cluster.client(0).openSession(Duration.ofHours(1), CrowdedCluster.LONG));
        write(Bytes.EMPTY, 30);
        cluster.pass(2_000);
        away = cluster.member(cluster.member(1).host.status(0).leader() == 3 ? 2 : 3);
        leftAt = away.host.metrics(0).getAppliedIndex();
    }

    private void leave(String protocol) {
        start(protocol);
        away.crash();
        cluster.pass(15_000);
    }

    private void restartOthers() {
        for (Member member : others()) {
            member.stop();
            member.start();
            cluster.millisUntilReady();
        }
    }

    private void comeBack() {
        write(Bytes.EMPTY, 1);
        away.start();
        PaddedStore other = stores.of(others().get(0).number, 0);
        cluster.millisUntil("it has caught up", () -> stores.of(away.number, 0).count == other.count);
    }

    private void write(Bytes command, int times) {
        for (int i = 0; i < times; i++) {
            cluster.await(session.submit(command, CrowdedCluster.LONG)).orThrow();
        }
    }

    private List<Member> others() {
        return cluster.members.stream()
                .filter(each -> each.number != away.number)
                .toList();
    }

    private List<Long> firstIndexes() {
        return others().stream()
                .map(each -> each.host.metrics(0).getFirstIndex())
                .toList();
    }
}
