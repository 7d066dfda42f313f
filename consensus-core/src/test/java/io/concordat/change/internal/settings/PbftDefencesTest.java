package io.concordat.change.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PbftDefencesTest {
    private static final String TURN = Rotation.KEY;
    private static final String BOUND = UnexecutedCommands.KEY;

    private static Roster roster(String protocol, int voters) {
        return new Roster(
                protocol,
                IntStream.rangeClosed(1, voters)
                        .mapToObj(node -> new ClusterMember(
                                node, Hash.of(Bytes.utf8("key " + node)).bytes(), true, "", 0, 0, ""))
                        .toList());
    }

    private static Map<String, String> after(Roster before, Roster next, int revision, Map<String, String> chosen) {
        return PbftDefences.following(before, next, revision, Settings.of(chosen))
                .values();
    }

    @ParameterizedTest
    @CsvSource({"1, 5s", "4, 5s", "6, 5s", "7, 2500ms", "10, 1600ms", "16, 1s", "63, 1s"})
    void theFaultyPrimariesOfANewClusterShareFiveSeconds(int voters, String turn) {
        assertThat(PbftDefences.ofNewCluster(Settings.NONE, "pbft", voters).values())
                .isEqualTo(Map.of(TURN, turn, BOUND, "2000"));
        assertThat(PbftDefences.ofNewCluster(Settings.NONE, "raft", voters)).isEqualTo(Settings.NONE);
    }

    @Test
    void theBoundHoldsABundleAndOffIsNeverStored() {
        Settings chosen = Settings.of(Map.of("limits.bundle-commands", "5000", TURN, "Off"));

        assertThat(PbftDefences.ofNewCluster(chosen, "pbft", 4).values())
                .isEqualTo(Map.of("limits.bundle-commands", "5000", BOUND, "5000"));
        assertThat(PbftDefences.violation(chosen)).contains("leave the key out");
    }

    @Test
    void aSwitchAddsOnlyWhatIsMissingAndWhatTheRevisionHas() {
        Roster raft = roster("raft", 4);
        Roster pbft = roster("pbft", 4);

        assertThat(after(raft, pbft, 9, Map.of(TURN, "60s"))).isEqualTo(Map.of(TURN, "60s", BOUND, "2000"));
        assertThat(after(raft, pbft, Revisions.UNEXECUTED_BOUND - 1, Map.of())).isEqualTo(Map.of(TURN, "5s"));
        assertThat(after(raft, pbft, Revisions.ROTATION - 1, Map.of())).isEmpty();
    }

    @Test
    void otherChangesTurnNothingOnAndOnlyTheUsualTurnFollowsTheVoters() {
        Roster six = roster("pbft", 6);
        Roster seven = roster("pbft", 7);

        assertThat(after(six, seven, Revisions.NEWEST, Map.of())).isEmpty();
        assertThat(after(six, seven, Revisions.NEWEST, Map.of(TURN, "9s"))).isEqualTo(Map.of(TURN, "9s"));
        assertThat(after(six, seven, Revisions.NEWEST, Map.of(TURN, "5s"))).isEqualTo(Map.of(TURN, "2500ms"));
        assertThat(after(seven, six, Revisions.NEWEST, Map.of(TURN, "2500ms"))).isEqualTo(Map.of(TURN, "5s"));
    }
}
