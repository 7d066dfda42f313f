package io.concordat.change;

import static io.concordat.change.Clusters.first;
import static io.concordat.change.Clusters.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.Proposal;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeRulesTest {
    private final Configuration three = first("raft", 3);
    private final Configuration withLearner = three.next().withMember(member(4, false));

    @ParameterizedTest
    @CsvSource({"raft,1,1", "raft,2,2", "raft,3,2", "raft,4,3", "pbft,4,3", "pbft,5,4", "pbft,6,4", "pbft,7,5"})
    void theQuorumIsThatOfTheProtocol(String protocol, int voters, int quorum) {
        assertThat(first(protocol, voters).withMember(member(9, false)).roster().quorum())
                .isEqualTo(quorum);
    }

    @Test
    void aNewMemberBeginsAsALearner() {
        assertThat(ChangeRules.violation(three, withLearner)).isNull();
        assertThat(ChangeRules.violation(three, three.next().withMember(member(4, true))))
                .contains("as a learner");
        assertThat(ChangeRules.violation(withLearner, withLearner.next().withMember(member(4, true))))
                .isNull();
    }

    @Test
    void theNumberOfARemovedMemberIsNotUsedAgain() {
        Configuration without = withLearner.next().withoutMember(4);
        assertThat(without.lastNode()).isEqualTo(4);
        assertThat(ChangeRules.violation(without, without.next().withMember(member(4, false))))
                .contains("not used again");
    }

    @Test
    void twoMembersShareNeitherKeyNorPort() {
        assertThat(ChangeRules.violation(
                        three,
                        three.next()
                                .withoutMember(3)
                                .withMember(
                                        member(4, false).withKey(member(3, true).key()))))
                .contains("the key of node 3");
        assertThat(ChangeRules.violation(
                        three, three.next().withMember(member(4, false).at("host-1", 7401, 7402))))
                .contains("host-1:7401");
    }

    @Test
    void rotationIsSetOnlyWhereNoMemberOfAnOlderReleaseCanRun() {
        Configuration rotating = three.next().withSetting("pbft.rotation-interval", "60s");
        assertThat(ChangeRules.violation(three, rotating.withRevision(4))).contains("needs engine revision 5");
        assertThat(ChangeRules.violation(three, rotating.withRevision(5))).isNull();
        for (Configuration next : List.of(
                rotating.withSetting("pbft.rotation-exempt", "main"),
                rotating.withSetting("pbft.replace-slow-primary", "false"))) {
            assertThat(ChangeRules.violation(three, next.withRevision(6))).contains("needs engine revision 7");
            assertThat(ChangeRules.violation(three, next.withRevision(7))).isNull();
        }
    }

    @Test
    void theBoundOnUnexecutedCommandsNeedsAnUpgrade() {
        Configuration bounded = three.next().withSetting("log.unexecuted-commands", "1000");
        assertThat(ChangeRules.violation(three, bounded.withRevision(7))).contains("needs engine revision 8");
        assertThat(ChangeRules.violation(three, bounded.withRevision(8))).isNull();
    }

    @Test
    void aClusterStaysAbleToRunAndToChange() {
        assertThat(ChangeRules.violation(three, three.next().withProtocol("pbft")))
                .contains("at least 4 voters");
        assertThat(ChangeRules.violation(three, three.next().withClients(List.of())))
                .contains("no administrator");
        assertThat(ChangeRules.violation(three, three.next().withRevision(1))).contains("cannot go back");
        assertThat(ChangeRules.violation(three, three.next().withSetting("tls", "false")))
                .contains("tls cannot change");
        GroupDefinition other = three.groups().get(0).with(List.of("counter"), List.of("2"));
        assertThat(ChangeRules.violation(three, three.next().withGroup(other))).contains("can only be added");
    }

    @Test
    void aDeadMemberCanBeRemovedButNoLiveOneBesideIt() {
        assertThat(lacking(three, three.next().withoutMember(3), 1, 2)).isNull();
        assertThat(lacking(three, three.next().withoutMember(2), 1, 2)).contains("would lose the quorum", "[3]");
    }

    @Test
    void theNewVotersAloneCannotAuthorizeAChange() {
        assertThat(lacking(three, three.next().withoutMember(2).withoutMember(3), 1))
                .contains("the present voters have no quorum");
    }

    @Test
    void anAddedVoterAndNewCodeWaitForEveryoneConcerned() {
        assertThat(lacking(withLearner, withLearner.next().withMember(member(4, true)), 1, 2, 3))
                .contains("node 4");
        Configuration four = first("raft", 4);
        assertThat(lacking(four, four.next().withProtocol("pbft"), 1, 2, 3)).contains("all voters", "[4]");
    }

    private static String lacking(Configuration present, Configuration next, Integer... ready) {
        return ChangeRules.lacking(
                present.roster(), new Proposal(next, 0, ChangeRules.needsAllVoters(present, next)), Set.of(ready));
    }
}
