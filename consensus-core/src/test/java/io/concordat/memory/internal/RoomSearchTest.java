package io.concordat.memory.internal;

import static io.concordat.memory.internal.MemorySetting.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.GroupLimits;
import io.concordat.config.Settings;
import io.concordat.memory.internal.legacy.RoomSearch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoomSearchTest {

    private Configuration cluster = Configuration.first(
            new Roster("raft", List.of(new ClusterMember(1, Bytes.wrap(new byte[32]), true, "", 0, 0, ""))),
            List.of(),
            List.of(group(0)),
            Settings.NONE,
            6);

    private static GroupDefinition group(int id) {
        return new GroupDefinition(id, "g" + id, List.of(), List.of("1"), 0);
    }

    /** As members with the default heap answer, whose fullest group holds so many MiB. */
    private static String refusal(Configuration next, long fullest) {
        long limit = GroupLimits.usual(next.settings()).state();
        int groups = next.groups().size();
        if (groups * limit + (groups - 1) * GroupLimits.OF_AN_EMPTY_GROUP > 256 * MIB) {
            return "more than jvm.heap";
        }
        return fullest * MIB > limit ? "would be limited to less" : "";
    }

    /** Creates groups one by one, and returns each new limit in MiB. */
    private List<Long> growTo(int groups, long fullest) {
        List<Long> limits = new ArrayList<>();
        for (int id = cluster.groups().size(); id < groups; id++) {
            RoomSearch search = new RoomSearch();
            Configuration added = cluster.withGroup(group(id));
            Configuration next = added.withSettings(search.limited(cluster, added));
            while (!refusal(next, fullest).isEmpty()) {
                if (!search.continuesAfter(refusal(next, fullest))) {
                    throw new IllegalStateException(search.obstacle());
                }
                next = added.withSettings(search.limited(cluster, added));
            }
            if (!next.equals(added)) {
                limits.add(GroupLimits.usual(next.settings()).state() / MIB);
            }
            cluster = next;
        }
        return limits;
    }

    @Test
    void groupsOfOldMembersDivideThePresentLimits() {
        assertThat(growTo(8, 0)).containsExactly(127L, 84L, 62L, 49L, 40L, 34L, 29L);
        assertThat(growTo(227, 0)).startsWith(25L).endsWith(1L);
        assertThatThrownBy(() -> growTo(228, 0)).hasMessageContaining("jvm.heap");
    }

    @ParameterizedTest
    @CsvSource({"64MiB", "128MiB", "200MiB", "256MiB"})
    void programsMayStillFillTheirGroupsAfterTheRoomWasDivided(String state) {
        cluster = cluster.withSetting(GroupLimits.STATE, state);

        assertThat(growTo(5, 0)).isNotEmpty();

        assertThat(GroupLimits.hasOwners(cluster)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"3, 81", "9, 28", "20, 12", "63, 4"})
    void aCreationSucceedsWheneverSomeLimitFitsTheHeapAndTheFullestGroup(long fullest, int mostGroups) {
        growTo(mostGroups, fullest);
        assertThatThrownBy(() -> growTo(mostGroups + 1, fullest)).hasMessageContaining("would be limited");
    }
}
