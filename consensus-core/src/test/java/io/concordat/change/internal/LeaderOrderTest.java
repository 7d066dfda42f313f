package io.concordat.change.internal;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.config.Settings;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaderOrderTest {
    private static final Configuration FOUR = Configuration.first(
            new Roster(
                    "raft",
                    IntStream.rangeClosed(1, 4)
                            .mapToObj(node -> new ClusterMember(node, key(node), true, "", 0, 0, "n" + node))
                            .toList()),
            List.of(new EnrolledClient("", key(9), true)),
            List.of(new GroupDefinition(0, "main", List.of(), List.of("1"), 0)),
            Settings.NONE,
            5);

    private static Bytes key(int number) {
        return Hash.of(Bytes.utf8("key " + number)).bytes();
    }

    private static List<Integer> order(Configuration configuration, int group) {
        return LeaderOrder.of(configuration.membership(), group, EpochStart.of(configuration));
    }

    private static Configuration with(Configuration configuration, String priorities) {
        return configuration.withSetting(LeaderPriorities.KEY, priorities);
    }

    @Test
    void theOrderOfRevisionFiveIsFixed() {
        assertThat(order(FOUR, 0)).containsExactly(1, 2, 3, 4);
        assertThat(order(FOUR, 1)).containsExactly(2, 1, 3, 4);
        assertThat(order(FOUR, 6)).containsExactly(3, 2, 1, 4);
        assertThat(order(FOUR, 23)).containsExactly(4, 3, 2, 1);
        assertThat(order(with(FOUR, "n3=5, 4=5, 1=-1"), 0)).containsExactly(3, 4, 2, 1);
        assertThat(order(with(FOUR, "n3=5, 4=5, 1=-1"), 1)).containsExactly(4, 3, 2, 1);
    }

    @Test
    void earlierRevisionsGiveEveryGroupTheOrderOfTheNumbers() {
        assertThat(order(FOUR.withRevision(4), 23)).containsExactly(1, 2, 3, 4);
    }

    @Test
    void theGroupsOfAFailedMemberSpreadOverAllOthers() {
        assertThat(IntStream.range(0, 120)
                        .mapToObj(group -> order(FOUR, group).subList(0, 2))
                        .collect(groupingBy(firstTwo -> firstTwo, counting())))
                .hasSize(12)
                .allSatisfy((firstTwo, groups) -> assertThat(groups).isEqualTo(10));
    }

    @Test
    void aChangeThatNamesNoMemberOrOneTwiceIsRefused() {
        assertThat(ChangeRules.violation(FOUR, with(FOUR.next(), "n2=1,3=-7"))).isNull();
        assertThat(ChangeRules.violation(FOUR, with(FOUR.next(), "n5=1"))).contains("'n5'", "2 (n2)");
        assertThat(ChangeRules.violation(FOUR, with(FOUR.next(), "n2=1,2=3"))).contains("twice");
        for (String unreadable : List.of("1", "1=", "1=high", "1=2,", "1=2,1=3", "1=1234567", "=4")) {
            assertThat(ChangeRules.violation(FOUR, with(FOUR.next(), unreadable)))
                    .as(unreadable)
                    .contains("as in 1=10,2=5");
        }
    }

    @Test
    void aPriorityDoesNotKeepItsMemberFromBeingRemoved() {
        Configuration present = with(FOUR, "4=9,3=1");
        Configuration next = present.next().withoutMember(4);
        assertThat(ChangeRules.violation(present, next)).isNull();
        assertThat(order(next, 0)).containsExactly(3, 1, 2);
    }

    @Test
    void theSettingsWaitForTheUpgrade() {
        Configuration old = FOUR.withRevision(4);
        assertThat(ChangeRules.violation(old, with(old.next(), "1=1"))).contains("concordat upgrade");
        assertThat(ChangeRules.violation(old, old.next().withSetting(LeaderPriorities.MOVE_AFTER, "0s")))
                .contains("concordat upgrade");
    }
}
